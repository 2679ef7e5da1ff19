"""API errors about published case results."""

from shared.kernel.errors import Conflict
from shared.kernel.text import Text


class NothingToBlock(Conflict):
    """This edition of the result does not exist, or its text has already been withdrawn."""

    zh = "该案件通报没有这一版，或者其正文已撤回。"
    title = Text("没有可以撤回的正文", "There is no text to withdraw")


class NobodyCleared(Conflict):
    """Only a result that clears a member whom an earlier edition named can name that member."""

    zh = "只有此前的版本曾点名通报、现已认定不构成违反公约的，才能写明该单位的名称。"
    title = Text("该通报不涉及撤销点名通报", "This result clears no member that was named")
