"""Who waits for whom among proposals that collide, and which first days an officer can choose. No officer decides what becomes law."""

from collections.abc import Iterable, Mapping, Sequence
from datetime import date, datetime, timedelta
from typing import Literal
from zoneinfo import ZoneInfo

from services.amendments.convention.domain.changes import Base
from services.amendments.proposals.domain.fitting import Amendment
from services.amendments.proposals.domain.lifecycle import ProposalStatus
from services.amendments.proposals.domain.proposal import Proposal
from shared.kernel.rulebook import Rulebook
from shared.kernel.terms import civil_day

IN_FORCE_TERM = "promulgation.in_force_term"
ADOPTED, CLOSED, OPEN = ProposalStatus.ADOPTED, ProposalStatus.CLOSED, ProposalStatus.OPEN


def rivals_among(
    proposal: Proposal, running: Sequence[Proposal], of: Mapping[str, Amendment], latest: Base
) -> list[Proposal]:
    """Those that collide with ``proposal``: each alone, or else the stronger adopted ones together. ``of``: the amendments by id."""
    mine = of[proposal.id]
    rivals = [one for one in running if one.id != proposal.id and mine.collides(of[one.id], latest)]
    if rivals or proposal.status is not ADOPTED or not mine.fits(latest):
        return rivals
    adopted = sorted((one for one in running if one.status is ADOPTED), key=_rank)
    stronger = [one for one in adopted if _rank(one) < _rank(proposal)]
    if mine.fits_after((of[one.id] for one in stronger), latest):
        return []
    return stronger


def first_of(proposal: Proposal, rivals: Iterable[Proposal], now: datetime) -> Proposal | None:
    """The strongest of ``rivals`` that must have its result before ``proposal`` can be promulgated or its ballot can open."""
    return min((r for r in rivals if _waits(proposal, r, now)), key=_rank, default=None)


def _waits(proposal: Proposal, rival: Proposal, now: datetime) -> bool:
    """Ballots that are open together compete. No ballot opens on a text that the members have decided to change.

    What is adopted without votes gives way to each proposal.
    """
    status = rival.status_at(now)
    if proposal.status is not ADOPTED:
        is_decided = status is CLOSED or (status is ADOPTED and rival.votes > 0)
        return is_decided and proposal.status is ProposalStatus.NOTICE
    if status is ADOPTED:
        return _rank(rival) < _rank(proposal)
    return status in (OPEN, CLOSED) or not proposal.votes


def gives_way(entered: Proposal, rival: Proposal) -> bool:
    """Whether a change without a ballot waits for ``rival``. Nobody can recount it, so it never beats or ends a called ballot.

    A misprint also waits for a proposal that seeks supporters. A meeting does not, or one member could hold it up for ever.
    """
    if rival.status is ProposalStatus.GATHERING:
        return bool(entered.entry and entered.entry.meeting is None)
    return not rival.awaits_objections


def _rank(proposal: Proposal) -> tuple[int, datetime, str]:
    """More votes come first, and then what was proposed first."""
    return -proposal.votes, proposal.created_at, proposal.id


def wait(proposal: Proposal, until: datetime, now: datetime, zone: ZoneInfo) -> None:
    """Move the end of the present stage, because ``proposal`` waits for another one."""
    proposal.due_at, proposal.updated_at = until, now
    proposal.version += 1
    if proposal.status is ADOPTED:
        proposal.promulgate_by = civil_day(until - until.resolution, zone)
    else:
        proposal.roll = None  # units can join and leave until the ballot opens


def what_waits(proposal: Proposal) -> Literal["ballot", "objections", "promulgation"]:
    """What members had expected at the end of the present stage."""
    if proposal.status is ADOPTED:
        return "promulgation"
    return "objections" if proposal.awaits_objections else "ballot"


def first_days(proposal: Proposal, today: date, rulebook: Rulebook) -> tuple[date, date]:
    """The earliest and the latest day on which an adopted amendment can come into force.

    A day that the proposal names is binding. Otherwise, the two-person rule keeps one officer from delaying the amendment
    beyond the day on which it would take effect automatically.
    """
    if decided := proposal.draft.in_force_on:
        return max(decided, today), max(decided, today)
    automatic = max(today, (proposal.promulgate_by or today) + timedelta(days=1))
    if rulebook.has_four_eyes:
        return today, automatic
    return today, max(automatic, rulebook.term(IN_FORCE_TERM).last_day(today))
