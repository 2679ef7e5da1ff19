"""API errors for members' details."""

from shared.kernel.errors import Conflict, Forbidden
from shared.kernel.text import Text


class SecondRegistrarNeeded(Forbidden):
    """The registrar who issued an access code or made an entry cannot also approve it."""

    zh = "签发启用码或作出登记的登记人员不能自己复核。"
    title = Text("须由另一名登记人员同意", "Another registrar must approve this")
    who_can = Text("另一名登记员", "another registrar")


class NameTaken(Conflict):
    """The unit with the identifier ``identifier`` has this name. If these are two different units, confirm the name.

    To confirm, send the request again with ``name_confirmed``. Names are compared without regard to case, character
    width, spaces, punctuation, or traditional versus simplified characters.
    """

    zh = (
        "统一社会信用代码为 ``identifier`` 的单位已使用此名称。如确为两家不同的单位，请确认该名称。"
    )
    title = Text("另一单位已使用此名称", "Another unit has this name")
