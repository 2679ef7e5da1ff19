"""API errors for the member register, members' details and mandates."""

from collections.abc import Iterable
from typing import ClassVar

from shared.kernel.errors import Conflict, Forbidden, Invalid, NotFound
from shared.kernel.problem import FieldProblem
from shared.kernel.text import Text


class IdentifierNotValid(Invalid):
    """The identifier is not a valid unified social credit code. It must have 18 characters, the last of which is a
    check digit.

    ``reason`` is ``missing``, ``length``, ``characters`` or ``check digit``.
    """

    zh = "统一社会信用代码无效：须为18位，末位为校验码。"
    title = Text("统一社会信用代码有误", "Not a unified social credit code")
    places = ("/identifier",)
    reasons: ClassVar = {
        "missing": Text("请填写统一社会信用代码", "The identifier is missing"),
        "length": Text("统一社会信用代码须为18位", "The identifier must have 18 characters"),
        "characters": Text(
            "统一社会信用代码含有不允许的字符",
            "The identifier contains characters that are not allowed",
        ),
        "check digit": Text(
            "统一社会信用代码的校验位不符，请核对。如证照上确为此代码，可由会籍管理员确认",
            "The check digit does not match. Check for typing errors. If the certificate shows this code, a registrar can confirm it",
        ),
    }


class ParticularsNotValid(Invalid):
    """Some of the organization's details are not valid.

    ``errors`` lists the invalid fields and the problem with each.
    """

    zh = "部分登记信息填写有误，请核对所列各项。"
    title = Text("登记信息填写有误", "Some details are not valid")
    reasons: ClassVar = {
        "missing": Text("必填", "This is required"),
        "not an address": Text("请填写正确的电子邮箱", "Enter a valid e-mail address"),
        "not a telephone number": Text("请填写正确的电话号码", "Enter a valid telephone number"),
        "starts like a spreadsheet formula": Text(
            "不得以 = + - @ 开头", "This cannot begin with = + - or @"
        ),
        "longer than 200 characters": Text("最多200个字符", "Enter at most 200 characters"),
        "control characters": Text(
            "不得含有不可见的控制字符", "This contains an invisible control character"
        ),
        "too many combining marks": Text(
            "组合符号过多", "This has too many combining marks in a row"
        ),
    }

    def __init__(self, problems: Iterable[FieldProblem], within: str = "") -> None:
        self.problems = tuple(problems)
        super().__init__(
            errors=[
                {"pointer": f"{within}/{field}", "code": problem}
                for field, problem in self.problems
            ]
        )


class DayInTheFuture(Invalid):
    """The date must not be later than ``latest_on``."""

    zh = "日期不得晚于 ``latest_on``。"
    title = Text("日期不得晚于今天", "The date is in the future")
    places = ("?as_of",)


class ParticularsBackDated(Conflict):
    """New details cannot take effect before the member's first entry in the register. The earliest date is
    ``earliest_on``.
    """

    zh = "变更的生效日期不得早于首次登记日期（``earliest_on``）。"
    title = Text("不得早于首次登记", "The date is before the first entry in the register")


class NothingChanged(Conflict):
    """The register already shows these details."""

    zh = "所填信息与名册一致，无需变更。"
    title = Text("登记信息没有变化", "The details are unchanged")


class NotMember(Conflict):
    """The organization is not currently a member.

    ``ended_by`` and ``ended_on`` say how and when its membership ended (Art. 28).
    """

    zh = "该单位目前不是成员单位。"
    title = Text("该单位不是成员单位", "The organization is not a member")


class AlreadyMember(Conflict):
    """The organization is already a member. It can have only one membership at a time."""

    zh = "该单位已是成员单位，不能重复加入。"
    title = Text("该单位已是成员单位", "The organization is already a member")


class PeriodsWouldOverlap(Conflict):
    """A membership cannot begin before the previous one ended. The earliest date is ``earliest_on``."""

    zh = "重新加入的日期不得早于上次成员资格终止之日，最早为 ``earliest_on``。"
    title = Text(
        "该单位曾是成员，加入日期不得早于上次退出之日",
        "A former member cannot rejoin before the day on which it left",
    )


class WithdrawalDayTooEarly(Invalid):
    """The withdrawal cannot take effect before ``earliest_on`` (Art. 28)."""

    zh = "退出最早于 ``earliest_on`` 生效（第二十八条）。"
    title = Text("退出生效日期过早", "A withdrawal cannot take effect that early")
    places = ("/effective_on",)


class NoWithdrawalPending(Conflict):
    """The member has no pending withdrawal to cancel."""

    zh = "该单位没有尚未生效的退出声明，无需撤回。"
    title = Text("没有待生效的退出声明", "No withdrawal is pending")


class NoMergerPending(Conflict):
    """The member has no pending merger to cancel."""

    zh = "该单位没有尚未生效的合并登记，无需撤回。"
    title = Text("没有待生效的合并", "No merger is pending")


class NoDissolutionPending(Conflict):
    """The member has no pending dissolution to cancel."""

    zh = "该单位没有尚未生效的注销登记，无需撤回。"
    title = Text("没有待生效的注销", "No dissolution is pending")


class CaseEndedNoPeriod(Conflict):
    """This case did not end a membership, so there is nothing to annul."""

    zh = "该案件未导致成员资格终止，无需撤销。"
    title = Text("该案未导致成员资格终止", "This case did not end a membership")


class LeftAgainSince(Conflict):
    """The organization rejoined after the cancellation and has since left again, so annulling the cancellation would
    not restore its membership.
    """

    zh = "该单位被取消成员资格后曾重新加入并再次退出，撤销原决定也不能恢复其成员资格。"
    title = Text("该单位其后已再次退出", "The organization has since rejoined and left again")


class ReadmissionDayMissing(Invalid):
    """A readmission must state the date from which the organization is a member again (Art. 23)."""

    zh = "重新接纳的，须写明恢复成员资格的日期（第二十三条）。"
    title = Text("请填写恢复成员资格的日期", "The readmission date is missing")


class ScopesNotOfKind(Invalid):
    """These permissions do not match this kind of representative.

    A legal representative must have exactly the scope ``all``, a machine exactly ``circulars``, and an entrusted
    representative at least one scope.
    """

    zh = "所选权限不适用于此类授权代表。"
    title = Text("权限与代表类型不符", "The permissions do not match the kind of representative")
    places = ("/scopes",)


class MandateTermNotValid(Invalid):
    """An authorization must end after it begins, and it must not have ended already."""

    zh = "授权的到期时间须晚于生效时间，且不得早于当前时间。"
    title = Text("授权期限有误", "The authorization's start or end date is not valid")
    places = ("/valid_until", "/entrusted")


class SubjectHasMandate(Conflict):
    """A person or system can hold only one authorization from a member at a time. To change its permissions or its last
    day, edit the existing authorization.
    """

    zh = "同一人员或系统在同一成员单位只能有一项有效授权。如需变更权限或续期，请修改现有授权。"
    title = Text("该人员或系统已获授权", "This person or system already represents the member")


class LastFullMandate(Conflict):
    """Removing this authorization would leave no representative with full permissions. Appoint a successor first."""

    zh = "解除后将没有拥有全部权限的代表，请先指定继任者。"
    title = Text("请先指定继任者", "Appoint a successor first")
    who_can = Text("拥有全部权限的继任者", "a successor with full permissions")


class NotTheLegalRepresentative(Forbidden):
    """Only the legal representative can end or hand over this authorization. If there is none, or that person can no
    longer act, ask the association for an access code.
    """

    zh = (
        "只有法定代表人本人可以终止或移交此授权。没有法定代表人或其无法办理的，请向协会申请启用码。"
    )
    title = Text("仅限法定代表人本人办理", "Only the legal representative may do this")
    who_can = Text(
        "法定代表人本人，或两名会籍管理员", "the legal representative, or two registrars"
    )


class AccountNotAnAddress(Invalid):
    """People sign in here with their e-mail address, so a person's account must be an e-mail address."""

    zh = "本系统使用电子邮箱登录，个人的账号须填写电子邮箱。"
    title = Text("账号须为电子邮箱", "The account must be an e-mail address")
    places = ("/subject", "/legal_representative_subject", "/entrusted")


class MandateUnknown(NotFound):
    """The member has no such authorization in its current membership."""

    zh = "该单位本次加入以来没有此项授权。"
    title = Text("没有该授权", "No such authorization")


class MandateOver(Conflict):
    """The authorization has already ended or been removed."""

    zh = "该授权已到期或已解除。"
    title = Text("该授权已终止", "The authorization has ended")


class NameCorrectionScheduled(Invalid):
    """A correction of a name cannot take effect on a future date. If a scheduled name is misspelled, enter the right
    name for the same date as an ordinary change.
    """

    zh = "名称更正的生效日期不得晚于今天。尚未生效的新名称有误的，请按普通变更填写正确名称和原定生效日期。"
    title = Text("名称更正不能延后生效", "A correction of a name cannot be scheduled")
    places = ("/valid_from",)
