"""API errors about clearances."""

from shared.kernel.errors import Conflict, NotFound
from shared.kernel.text import Text


class HasResult(Conflict):
    """A no-violation certificate cannot be issued, because a published case result finds that this organization
    violated the convention.
    """

    zh = "已有案件通报认定该单位违反公约，不能出具无违反公约记录证明。"
    title = Text("该单位有违反公约的记录", "This organization has a violation on record")


class ClearanceUnknown(NotFound):
    """There is no no-violation certificate with this id."""

    zh = "没有此标识的无违反公约记录证明。"
    title = Text("查无此证明", "No such certificate")
