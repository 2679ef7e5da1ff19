"""API errors about officers."""

from shared.kernel.errors import Conflict, Invalid
from shared.kernel.text import Text


class KeptInSettings(Conflict):
    """Only the operator can change this. The supervising authority's account is set in the server setting
    `GONGYUE_OFFICERS`. If you have your own sign-in service, accounts and roles are managed there. They cannot be
    changed in a trial. You can change the name here.
    """

    zh = "此项只能由运维人员变更：主管部门的账号在服务器的设置 `GONGYUE_OFFICERS` 中修改；使用自有登录服务的，账号和职务在该服务中修改。试用时不能变更。此处可以修改姓名。"
    title = Text("由运维人员确定", "Only the operator can change this")


class LastOfficer(Conflict):
    """No one would be left to appoint officers. Appoint another secretary or registrar first."""

    zh = "此后将无人可以任命官员。请先任命另一名秘书或登记员。"
    title = Text("最后一名秘书或登记员", "The last secretary or registrar")


class AccountTaken(Conflict):
    """A current or former officer already uses this account. Open that officer in the list, or use another account."""

    zh = "已有官员正在使用或曾经使用此账号。请在名单中打开该官员，或使用其他账号。"
    title = Text("账号已被使用", "The account is already in use")


class NoOffice(Invalid):
    """Select at least one role, or specify a case for an external person."""

    zh = "请至少选择一项职务，或为外部人员指定一个案件。"
    title = Text("未选择职务", "No role selected")
    places = ("/roles",)


class NotAnAddress(Invalid):
    """An officer's account must be an e-mail address, because people sign in here by e-mail."""

    zh = "此处以电子邮箱登录，官员的账号须为电子邮箱。"
    title = Text("须为电子邮箱", "Not an e-mail address")
    places = ("/account",)
