"""API errors about published case results."""

from shared.kernel.errors import Conflict
from shared.kernel.text import Text


class NothingToBlock(Conflict):
    """This edition of the result does not exist, or its text is already blocked."""

    zh = "该处理结果没有这一版，或者其文字已被屏蔽。"
    title = Text("没有可屏蔽的文字", "There is no text to block")
