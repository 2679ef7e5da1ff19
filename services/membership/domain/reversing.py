"""An ending that was a mistake: when it can be reversed, and when the unit can do so itself."""

from datetime import date

from services.membership.domain.errors import EndingNotInEffect
from services.membership.domain.facts import EndingNotified, EndingStage, Fact
from services.membership.domain.member import Member
from services.membership.domain.period import AnnouncedEnding, Ending, EndingOutcome, Moment
from shared.kernel.errors import Conflict
from shared.kernel.text import Text


class DecidedInCase(Conflict):
    """The unit was expelled in a case. Only a decision in that case can annul this (Art. 23)."""

    zh = "该单位经案件决定除名，只能在该案中撤销（第二十三条）。"
    title = Text("除名只能在案件中撤销", "Only the case can annul an expulsion")
    who_can = Text("复核该案的人", "the officer who reviews the case")


class ExpelledMeanwhile(Conflict):
    """A case has expelled the unit, which had no effect only because the unit had left. So it must apply anew (Art. 23, 28)."""

    zh = "该单位已被案件决定除名，只因其已先行退出而未生效。如需恢复成员资格，须重新申请（第二十三条、第二十八条）。"
    title = Text("该单位其间已被除名", "The unit was expelled meanwhile")


def check_not_decided_in_case(ending: AnnouncedEnding) -> None:
    """Raises DecidedInCase for an expulsion."""
    if ending.kind is Ending.CANCELLED:
        raise DecidedInCase


def reversible(unit: Member, ending_id: str) -> AnnouncedEnding:
    """The ending with this id, if registrars can reverse it. Raises EndingNotInEffect, DecidedInCase or ExpelledMeanwhile."""
    ended = unit.periods[-1].ended
    if ended is None or ended.id != ending_id:
        raise EndingNotInEffect
    check_not_decided_in_case(ended)
    if Ending.CANCELLED in _overtaken(unit, ended):
        raise ExpelledMeanwhile
    return ended


def fresh_withdrawal(unit: Member, today: date) -> AnnouncedEnding | None:
    """The unit's own withdrawal, while it can take it back although it has left: until the end of that day.

    Not if it has overtaken another ending: by leaving for a minute, a unit could shake off its expulsion or its dissolution.
    """
    ended = unit.periods[-1].ended
    if ended is None or ended.kind is not Ending.WITHDRAWN or ended.is_by_registrar:
        return None
    return ended if ended.effective_on == today and not _overtaken(unit, ended) else None


def undo(unit: Member, ended: AnnouncedEnding, at: Moment) -> tuple[Fact, ...]:
    """The unit never ceased, and those concerned are told."""
    return (*unit.reinstate(at), EndingNotified(ended, EndingStage.REVERSED))


def _overtaken(unit: Member, ended: AnnouncedEnding) -> set[Ending]:
    """The kinds of the endings that have no effect because ``ended`` came first."""
    moot = (one for one in unit.settled if one.outcome is EndingOutcome.MOOT)
    return {one.ending.kind for one in moot if one.settled_at >= ended.effective_at}
