"""The order of precedence among conflicting proposals, and the range of effective dates that an officer can choose.

These rules ensure that no officer can decide which amendment becomes part of the convention.
"""

from collections.abc import Iterable, Mapping, Sequence
from datetime import date, datetime, timedelta
from typing import Literal
from zoneinfo import ZoneInfo

from services.amendments.convention.domain.changes import Base
from services.amendments.convention.errors import ChangesNotApplicable
from services.amendments.proposals.domain.lifecycle import ProposalStatus
from services.amendments.proposals.domain.proposal import Proposal
from services.amendments.proposals.domain.rebasing import Amendment
from shared.kernel.rulebook import Rulebook
from shared.kernel.time_limits import civil_day

IN_FORCE_TERM = "promulgation.in_force_term"
ADOPTED = ProposalStatus.ADOPTED
CLOSED = ProposalStatus.CLOSED
OPEN = ProposalStatus.OPEN


def rivals_among(
    proposal: Proposal, running: Sequence[Proposal], of: Mapping[str, Amendment], latest: Base
) -> list[Proposal]:
    """Return the proposals in ``running`` that conflict with ``proposal``.

    ``of`` maps proposal ids to their amendments. If no single proposal conflicts, an adopted proposal can still
    conflict with all higher-ranked adopted proposals combined. In that case, all of those are returned.
    """
    mine = of[proposal.id]
    rivals = [one for one in running if one.id != proposal.id and mine.collides(of[one.id], latest)]
    if rivals or proposal.status is not ADOPTED or not mine.fits(latest):
        return rivals
    adopted = sorted((one for one in running if one.status is ADOPTED), key=_rank)
    stronger = [one for one in adopted if _rank(one) < _rank(proposal)]
    if mine.fits_after((of[one.id] for one in stronger), latest):
        return []
    return stronger


def rivals_of_unsubmitted(
    draft: Amendment, running: Sequence[Proposal], of: Mapping[str, Amendment], latest: Base
) -> list[Proposal]:
    """Return the proposals in ``running`` that conflict with a draft. ``of`` maps their ids to their amendments.

    A draft that does not apply to the latest text has no conflicts. It must be updated before it can be submitted.
    """
    try:
        return [one for one in running if draft.collides(of[one.id], latest)]
    except ChangesNotApplicable:  # an import has changed which rules a ballot can set
        return []


def blocking_rival(
    proposal: Proposal, rivals: Iterable[Proposal], now: datetime
) -> Proposal | None:
    """Return the highest-ranked of ``rivals`` that ``proposal`` must wait for, or None.

    The rival must be resolved before ``proposal`` can be promulgated or its ballot can open.
    """
    return min((r for r in rivals if _must_wait_for(proposal, r, now)), key=_rank, default=None)


def _must_wait_for(proposal: Proposal, rival: Proposal, now: datetime) -> bool:
    """Check whether ``proposal`` must wait for the conflicting proposal ``rival``.

    Ballots that are open at the same time compete by number of votes. No ballot opens on a text that the members have
    already decided to change. A change adopted without votes yields to every other proposal.
    """
    status = rival.status_at(now)
    if proposal.status is not ADOPTED:
        is_decided = status is CLOSED or (status is ADOPTED and rival.votes > 0)
        return is_decided and proposal.status is ProposalStatus.NOTICE
    if status is ADOPTED:
        return _rank(rival) < _rank(proposal)
    return status in (OPEN, CLOSED) or not proposal.votes


def gives_way(entered: Proposal, rival: Proposal) -> bool:
    """Check whether a change recorded without a ballot (``entered``) must wait for the conflicting proposal ``rival``.

    Such a change cannot be recounted, so it never wins against or ends a called ballot. A misprint correction also
    waits for a proposal that is still gathering supporters. A meeting's decision does not, because one member could
    otherwise delay it indefinitely.
    """
    if rival.status is ProposalStatus.GATHERING:
        return bool(entered.entry and entered.entry.meeting is None)
    return not rival.awaits_objections


def _rank(proposal: Proposal) -> tuple[int, datetime, str]:
    """Return the sort key for conflicting proposals: most votes in favor first, then earliest submission."""
    return -proposal.votes, proposal.created_at, proposal.id


def postpone_stage(proposal: Proposal, until: datetime, now: datetime, zone: ZoneInfo) -> None:
    """Postpone the end of a proposal's current stage to ``until``, while it waits for another proposal."""
    proposal.due_at = until
    proposal.updated_at = now
    proposal.version += 1
    if proposal.status is ADOPTED:
        proposal.promulgate_by = civil_day(until - until.resolution, zone)
    else:
        proposal.roll = None  # Members can join and leave until the ballot opens.


def postponed_step(proposal: Proposal) -> Literal["ballot", "objections", "promulgation"]:
    """Return the name of the step that is delayed when the current stage of ``proposal`` is postponed."""
    if proposal.status is ADOPTED:
        return "promulgation"
    return "objections" if proposal.awaits_objections else "ballot"


def effective_date_range(proposal: Proposal, today: date, rulebook: Rulebook) -> tuple[date, date]:
    """Return the earliest and latest dates on which an adopted amendment can take effect.

    A date specified in the proposal is binding. Otherwise, if two-person approval is enabled, a single officer cannot
    delay the amendment beyond the date on which it would take effect automatically.
    """
    if decided := proposal.draft.in_force_on:
        return max(decided, today), max(decided, today)
    automatic = max(today, (proposal.promulgate_by or today) + timedelta(days=1))
    if rulebook.has_four_eyes:
        return today, automatic
    return today, max(automatic, rulebook.term(IN_FORCE_TERM).last_day(today))
