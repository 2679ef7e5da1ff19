"""API errors about conflicts of interest."""

from shared.kernel.errors import Forbidden
from shared.kernel.text import Text


class RepresentsUnit(Forbidden):
    """You are authorized to represent an organization involved in this matter, or were at some point after it was
    opened. Someone else must handle it (Art. 21, 22).
    """

    zh = "您持有本事项所涉单位的授权，或在本事项开始后曾经持有，须由他人办理（第二十一条、第二十二条）。"
    title = Text("您是有关单位的代表", "You represent an organization involved in this matter")
