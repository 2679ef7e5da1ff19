"""API errors about conflicts of interest."""

from shared.kernel.errors import Forbidden
from shared.kernel.text import Text


class RepresentsUnit(Forbidden):
    """You are authorized to represent an organization involved in this matter, or were at some point after it was
    opened. Someone else must handle it (Art. 21, 22).
    """

    zh = "您现在是或在本事项开始后曾是相关单位的授权代表，应当回避，请由其他人员办理（第二十一条、第二十二条）。"
    title = Text("您是相关单位的授权代表", "You represent an organization involved in this matter")
