"""What a bulletin says wrongly about a member, given the register as it is now. No erratum says why a member had left."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Literal

from services.membership.bulletins.domain.editions import ONE_DAY, Movement, MovementKind
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import Particulars, particulars_row_on
from shared.kernel.text import Text, chinese_date


@dataclass(frozen=True, slots=True)
class Misstatement:
    """Something false in a listed change: that the member left, the day on which it joined, or a name.

    ``joined_on`` is the right day of joining, and ``name`` is the name that the registrars have rejected.
    """

    kind: Literal["leaving", "start", "name"]
    movement: Movement
    joined_on: date | None = None
    name: str = ""


def misstatements_in(
    movement: Movement, member: Member, rejected_names: Collection[str]
) -> Iterator[Misstatement]:
    """Yield what is false in a listed change. Those of an annulled entry have their own errata, and are skipped."""
    annulled = (period for period in member.periods if period.entered_by_mistake)
    if any(
        period.opened_version <= movement.register_version <= (period.ended_version or 0)
        for period in annulled
    ):
        return

    if movement.kind is MovementKind.CEASED and not _has_left_on(member, movement.on):
        yield Misstatement("leaving", movement)

    joined_on = _start_of_membership(member, movement.on)
    if movement.kind is MovementKind.JOINED and joined_on not in (None, movement.on):
        yield Misstatement("start", movement, joined_on=joined_on)

    for name in _replaced_names(movement, member):
        if name in rejected_names:
            yield Misstatement("name", movement, name=name)


def _has_left_on(member: Member, day: date) -> bool:
    return any(period.ended and period.ended.effective_on == day for period in member.memberships)


def _start_of_membership(member: Member, day: date) -> date | None:
    """Return the first day of the membership that began on ``day``, or else of the first that had not ended by then."""
    if any(period.opened_on == day for period in member.memberships):
        return day

    starts = (
        period.opened_on
        for period in member.memberships
        if period.ended is None or period.ended.effective_on >= day
    )
    return next(starts, None)


def _replaced_names(movement: Movement, member: Member) -> list[str]:
    """Return the names in a listed change that the register does not have for its day, or for the day before."""
    on_the_day = _names_on(member, movement.on)
    before = _names_on(member, movement.on - ONE_DAY)
    listed_and_registered = (
        (movement.legal_name_zh, on_the_day.legal_name_zh),
        (movement.legal_name_en, on_the_day.legal_name_en),
        (movement.former_name_zh, before.legal_name_zh),
        (movement.former_name_en, before.legal_name_en),
    )
    return [listed for listed, now in listed_and_registered if listed and listed != now]


def _names_on(member: Member, day: date) -> Particulars:
    return particulars_row_on(day, member.particulars).particulars


def erratum_text(
    member: Member, before: Sequence[Misstatement], after: Sequence[Misstatement]
) -> Text | None:
    """Return the erratum to one edition after a change of the register, or None if the change has made nothing false.

    ``before`` and ``after`` are the edition's misstatements about the member. Those in ``before`` have been corrected
    already. A day of joining that is right again makes its earlier erratum false.
    """
    sentences = [_correction(member, wrong) for wrong in after if wrong not in before]

    still_wrong = {wrong.movement for wrong in after if wrong.kind == "start"}
    sentences += [
        _confirmation(member, wrong.movement)
        for wrong in before
        if wrong.kind == "start" and wrong.movement not in still_wrong
    ]

    distinct = list(dict.fromkeys(sentences))
    if not distinct:
        return None
    return Text("".join(text.zh for text in distinct), " ".join(text.en for text in distinct))


def _correction(member: Member, wrong: Misstatement) -> Text:
    day = wrong.movement.on
    joined_on = wrong.joined_on or day
    names = _names_on(member, joined_on)
    zh = names.legal_name_zh
    en = names.legal_name_en

    if wrong.kind == "name":
        en = en.removesuffix(".")  # a final "Ltd." shares the sentence's full stop
        return Text(
            f"原公告所载名称“{wrong.name}”未获认可，不是{zh}的名称。",
            f"“{wrong.name}” was not accepted, and was never the name of {en}.",
        )
    if wrong.kind == "start":
        return Text(
            f"{zh}的加入日期应为{chinese_date(joined_on)}，原载为{chinese_date(day)}。",
            f"{en} joined on {joined_on}, not on {day}.",
        )
    if member.is_member and member.latest_period.opened_on <= day:
        return Text(
            f"原公告载明{zh}的成员资格于{chinese_date(day)}终止，现予更正：其成员资格从未终止。",
            f"{en} did not leave on {day}. It has been a member all along.",
        )
    return Text(
        f"原公告载明{zh}的成员资格于{chinese_date(day)}终止，现予更正：其成员资格未于该日终止。",
        f"{en} did not leave on {day}.",
    )


def _confirmation(member: Member, movement: Movement) -> Text:
    names = _names_on(member, movement.on)
    return Text(
        f"{names.legal_name_zh}的加入日期确为{chinese_date(movement.on)}，以原公告为准。",
        f"{names.legal_name_en} did join on {movement.on}, as first published.",
    )
