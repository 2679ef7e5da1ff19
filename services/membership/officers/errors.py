"""API errors about officers."""

from shared.kernel.errors import Conflict, Invalid
from shared.kernel.text import Text


class KeptInSettings(Conflict):
    """Only the system administrator can change this. The supervising authority's account is set in the server setting
    `GONGYUE_OFFICERS`. If you have your own sign-in service, accounts and roles are managed there. They cannot be
    changed in a trial. You can change the name here.
    """

    zh = "此项只能由系统管理员变更：主管部门的账号在服务器设置 `GONGYUE_OFFICERS` 中修改；使用自有登录服务的，账号和职务在该服务中修改。试用环境中不能变更。此处只能修改姓名。"
    title = Text("须由系统管理员变更", "Only the system administrator can change this")


class LastOfficer(Conflict):
    """No one would be left to appoint staff. Appoint another secretary or registrar first."""

    zh = "变更后将无人可以任命工作人员。请先任命另一名秘书处工作人员或会籍管理员。"
    title = Text(
        "须至少保留一名秘书处工作人员或会籍管理员", "At least one secretary or registrar is needed"
    )


class AccountTaken(Conflict):
    """A current or former staff member already uses this account. Find that person in the list, or use another account."""

    zh = "该账号已由现任或已离任的工作人员使用。请在名单中找到该人员，或改用其他账号。"
    title = Text("账号已被使用", "The account is already in use")


class NoOffice(Invalid):
    """Select at least one role, or specify a case for an external person."""

    zh = "请至少选择一项职务；外部人员请指定一起案件。"
    title = Text("未选择职务", "No role selected")
    places = ("/roles",)


class NotAnAddress(Invalid):
    """A staff member's account must be an e-mail address, because people sign in here by e-mail."""

    zh = "本系统使用邮箱登录，工作人员的账号须为电子邮箱。"
    title = Text("须为电子邮箱", "Not an e-mail address")
    places = ("/account",)
