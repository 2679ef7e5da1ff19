"""API errors for members' details."""

from shared.kernel.errors import Conflict, Forbidden
from shared.kernel.text import Text


class SecondRegistrarNeeded(Forbidden):
    """The registrar who issued an access code or made an entry cannot also approve it."""

    zh = "签发启用码或办理登记的会籍管理员不能自行审批。"
    title = Text("须由另一名会籍管理员审批", "Another registrar must approve this")
    who_can = Text("另一名会籍管理员", "another registrar")


class NameTaken(Conflict):
    """The organization with the identifier ``identifier`` has this name. If these are two different organizations,
    confirm the name.

    To confirm, send the request again with ``name_confirmed``. Names are compared without regard to case, character
    width, spaces, punctuation, or traditional versus simplified characters.
    """

    zh = (
        "统一社会信用代码为 ``identifier`` 的单位已使用此名称。如确为两家不同的单位，请确认该名称。"
    )
    title = Text("另一单位已使用此名称", "Another organization has this name")


class NoSuccession(Conflict):
    """The register names the person who has the legal representative's access, so there is nothing to confirm."""

    zh = "名录中的法定代表人与现有权限的持有人一致，无需确认。"
    title = Text("无需确认法定代表人", "There is no new name to confirm")


class NotListedAsLeft(Conflict):
    """No imported list says that this member has left, or its termination has been recorded since."""

    zh = "没有名单显示该单位已退出，或此后已登记其成员资格终止。"
    title = Text("没有待核实的退出", "There is no departure to check")


class NoScheduledChange(Conflict):
    """No change of the member's details is scheduled for that day. It may have taken effect or been cancelled."""

    zh = "该日没有预定的信息变更，可能已经生效或已被取消。"
    title = Text("没有可以取消的变更", "No change is scheduled for that day")
