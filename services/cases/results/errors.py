"""API errors about published case results."""

from shared.kernel.errors import Conflict
from shared.kernel.text import Text


class NothingToBlock(Conflict):
    """This edition of the result does not exist, or its text has already been withdrawn."""

    zh = "该案件通报没有这一版，或者其正文已撤回。"
    title = Text("没有可以撤回的正文", "There is no text to withdraw")
