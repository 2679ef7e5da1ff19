"""The refusals about officers."""

from shared.kernel.errors import Conflict, Invalid
from shared.kernel.text import Text


class KeptInSettings(Conflict):
    """Only the operator can change this: the supervising authority in the server's setting `GONGYUE_OFFICERS`, and accounts and
    roles at your own sign-in service, if you have one. In a trial they are fixed. You can change the name here.
    """

    zh = "此项只能由运维人员变更：主管部门的账号在服务器的设置 `GONGYUE_OFFICERS` 中修改；使用自有登录服务的，账号和职务在该服务中修改。试用时不能变更。此处可以修改姓名。"
    title = Text("由运维人员确定", "The operator decides this")


class LastOfficer(Conflict):
    """Nobody could appoint officers any more. First appoint another secretary or registrar."""

    zh = "此后将无人可以任命官员。请先任命另一名秘书或登记员。"
    title = Text("最后一名秘书或登记员", "The last secretary or registrar")


class AccountTaken(Conflict):
    """An officer signs in with this account, or once did. Open this officer in the list, or use another account."""

    zh = "已有官员正在使用或曾经使用此账号。请在名单中打开该官员，或使用其他账号。"
    title = Text("账号已被使用", "The account is taken")


class NoOffice(Invalid):
    """Choose at least one role, or name one case for a person from outside."""

    zh = "请至少选择一项职务，或为外部人员指定一个案件。"
    title = Text("未选择职务", "No role is chosen")
    places = ("/roles",)


class NotAnAddress(Invalid):
    """People sign in here by e-mail, so the account of an officer must be an e-mail address."""

    zh = "此处以电子邮箱登录，官员的账号须为电子邮箱。"
    title = Text("须为电子邮箱", "Not an e-mail address")
    places = ("/account",)
