"""API errors for the member register, members' details and mandates."""

from collections.abc import Iterable
from typing import ClassVar, NamedTuple

from shared.kernel.errors import Conflict, Forbidden, Invalid, NotFound
from shared.kernel.text import Text


class Problem(NamedTuple):
    """A validation error in one field, or in a whole row if ``field`` is None. The message never includes the input."""

    field: str | None
    problem: str

    def __str__(self) -> str:
        return f"{self.field}: {self.problem}" if self.field else self.problem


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
            "统一社会信用代码的校验码不符，请核对。如证照上确为此代码，可由登记员确认",
            "The check digit does not match. Check for typing errors. If the certificate shows this code, a registrar can confirm it",
        ),
    }


class ParticularsNotValid(Invalid):
    """Some of the unit's details are not valid.

    ``errors`` lists the invalid fields and the problem with each.
    """

    zh = "部分登记事项填写有误，详见 errors。"
    title = Text("登记事项填写有误", "Some details are not valid")
    reasons: ClassVar = {
        "missing": Text("必填", "This is required"),
        "not an address": Text("须为电子邮件地址", "This must be an email address"),
        "not a telephone number": Text("须为电话号码", "This must be a telephone number"),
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

    def __init__(self, problems: Iterable[Problem], within: str = "") -> None:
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
    title = Text("日期尚未到来", "The date is in the future")
    places = ("?as_of",)


class ParticularsBackDated(Conflict):
    """New details cannot take effect before the unit's first entry in the register. The earliest date is
    ``earliest_on``.
    """

    zh = "新的登记事项不得早于首次登记生效，最早为 ``earliest_on``。"
    title = Text("不得早于首次登记", "The date is before the first entry in the register")


class NothingChanged(Conflict):
    """The register already shows these details."""

    zh = "登记册所载事项与此相同。"
    title = Text("登记事项没有变化", "The details are unchanged")


class NotMember(Conflict):
    """The unit is not currently a member.

    ``ended_by`` and ``ended_on`` say how and when its membership ended (Art. 28).
    """

    zh = "该单位目前不是成员。"
    title = Text("该单位现非成员", "The unit is not a member now")


class AlreadyMember(Conflict):
    """The unit is a member already. It can have only one membership at a time."""

    zh = "该单位已经是成员，同一时间只能有一个成员资格。"
    title = Text("该单位已是成员", "The unit is a member already")


class PeriodsWouldOverlap(Conflict):
    """A membership cannot begin before the previous one ended. The earliest date is ``earliest_on``."""

    zh = "新的成员资格不得早于前一成员资格终止之日，最早为 ``earliest_on``。"
    title = Text("成员期间不得重叠", "Membership periods cannot overlap")


class WithdrawalDayTooEarly(Invalid):
    """The withdrawal cannot take effect before ``earliest_on`` (Art. 28)."""

    zh = "退出最早于 ``earliest_on`` 生效（第二十八条）。"
    title = Text("退出不得溯及既往", "A withdrawal cannot take effect that early")
    places = ("/effective_on",)


class NoWithdrawalPending(Conflict):
    """The unit has no pending withdrawal that could be retracted."""

    zh = "该单位没有可以撤回的待生效退出通知。"
    title = Text("没有待生效的退出通知", "No withdrawal is pending")


class NoMergerPending(Conflict):
    """The unit has no pending merger that could be retracted."""

    zh = "该单位没有可以撤回的待生效合并。"
    title = Text("没有待生效的合并", "No merger is pending")


class NoDissolutionPending(Conflict):
    """The unit has no pending dissolution that could be retracted."""

    zh = "该单位没有可以撤回的待生效终止。"
    title = Text("没有待生效的终止", "No dissolution is pending")


class CaseEndedNoPeriod(Conflict):
    """This case did not end a membership, so there is nothing to annul."""

    zh = "该案件没有终止成员资格，因此无可撤销。"
    title = Text("该案未导致成员资格终止", "This case did not end a membership")


class LeftAgainSince(Conflict):
    """The unit rejoined after the cancellation and has since left again, so annulling the cancellation would not
    restore its membership.
    """

    zh = "该单位除名后曾重新加入并再次退出，撤销除名不会恢复任何资格。"
    title = Text("该单位其后已再次退出", "The unit has since rejoined and left again")


class ReadmissionDayMissing(Invalid):
    """A readmission must state the date from which the unit is a member again (Art. 23)."""

    zh = "重新接纳须写明该单位恢复成员资格之日（第二十三条）。"
    title = Text("须载明重新接纳之日", "The readmission date is missing")


class ScopesNotOfKind(Invalid):
    """These permissions do not match this kind of representative.

    A legal representative must have exactly the scope ``all``, a machine exactly ``circulars``, and an entrusted
    representative at least one scope.
    """

    zh = "授权范围与授权种类不符。"
    title = Text(
        "授权范围与授权种类不符", "The permissions do not match the kind of representative"
    )
    places = ("/scopes",)


class MandateTermNotValid(Invalid):
    """A mandate must end after it begins, and it must not have ended already."""

    zh = "授权的终止时间须晚于开始时间，且不得已经过去。"
    title = Text("授权期限有误", "The mandate's start or end date is not valid")
    places = ("/valid_until", "/entrusted")


class SubjectHasMandate(Conflict):
    """A person or system can hold only one mandate from a member at a time. To extend an expiring mandate, appoint its
    holder again, starting when it expires. To change a mandate, remove it first.
    """

    zh = "同一人或系统同一时间只能持有一成员单位的一项授权。如需延续将到期的授权，请再次任命，并将生效日期填为现有授权的到期时间。如需变更授权，请先解除现有授权。"
    title = Text("该人已持有本单位授权", "This person or system represents the member already")


class LastFullMandate(Conflict):
    """Removing this mandate would leave no representative who can act in all matters. Appoint a successor first."""

    zh = "解除后将没有代表具有全部授权。请先任命继任者。"
    title = Text("须先任命继任者", "Appoint a successor first")
    who_can = Text("具有全部授权的继任者", "a successor who can act in all matters")


class NotTheLegalRepresentative(Forbidden):
    """Only the legal representative can end or hand over this mandate.

    If that person can no longer act, ask the registrar for an access code.
    """

    zh = "只有法定代表人本人可以终止或移交此授权。"
    title = Text("仅限法定代表人本人办理", "Only the legal representative may do this")
    who_can = Text("法定代表人本人，或者两名登记员", "the legal representative, or two registrars")


class MandateUnknown(NotFound):
    """The unit has no such mandate in its current membership."""

    zh = "该单位在当前成员期间没有此授权。"
    title = Text("没有该授权", "No such mandate")


class MandateOver(Conflict):
    """The mandate has already ended or been removed."""

    zh = "该授权已经终止或被解除。"
    title = Text("该授权已终止", "The mandate has ended")
