"""The order of precedence among conflicting proposals, and the range of effective dates that an officer can choose.

These rules ensure that no officer can decide which amendment becomes part of the convention.
"""

from collections.abc import Iterable, Mapping, Sequence
from datetime import date, datetime, timedelta
from typing import Literal
from zoneinfo import ZoneInfo

from services.amendments.convention.domain.changes import BaseVersion
from services.amendments.convention.domain.version import Version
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
    proposal: Proposal,
    running: Sequence[Proposal],
    amendments: Mapping[str, Amendment],
    latest: BaseVersion,
) -> list[Proposal]:
    """Return the ``running`` proposals that conflict with ``proposal`` on the convention's ``latest`` text.

    ``amendments`` maps proposal ids to their amendments. If no single proposal conflicts, an adopted proposal can still
    conflict with all higher-ranked adopted proposals combined. In that case, all of those are returned.
    """
    amendment = amendments[proposal.id]
    rivals = [
        other
        for other in running
        if other.id != proposal.id and amendment.collides(amendments[other.id], latest)
    ]
    if rivals or proposal.status is not ADOPTED or not amendment.fits(latest):
        return rivals

    # More votes in favor rank higher, then earlier submission.
    adopted = sorted((other for other in running if other.status is ADOPTED), key=_rank)
    higher_ranked = [other for other in adopted if _rank(other) < _rank(proposal)]
    if amendment.fits_after((amendments[other.id] for other in higher_ranked), latest):
        return []
    return higher_ranked


def rivals_of_unsubmitted(
    draft: Amendment,
    running: Sequence[Proposal],
    amendments: Mapping[str, Amendment],
    latest: BaseVersion,
) -> list[Proposal]:
    """Return the proposals in ``running`` that conflict with a draft. ``amendments`` is keyed by proposal id.

    A draft that does not apply to the latest text has no conflicts. It must be updated before it can be submitted.
    """
    try:
        return [proposal for proposal in running if draft.collides(amendments[proposal.id], latest)]
    except ChangesNotApplicable:  # an import has changed which rules a ballot can set
        return []


def blocking_rival(
    proposal: Proposal, rivals: Iterable[Proposal], now: datetime
) -> Proposal | None:
    """Return the highest-ranked of ``rivals`` that ``proposal`` must wait for, or None.

    The rival must be resolved before ``proposal`` can be promulgated or its ballot can open.
    """
    blocking = (rival for rival in rivals if _must_wait_for(proposal, rival, now))
    return min(blocking, key=_rank, default=None)


def _must_wait_for(proposal: Proposal, rival: Proposal, now: datetime) -> bool:
    """Check whether ``proposal`` must wait for the conflicting proposal ``rival``.

    Ballots that are open at the same time compete by number of votes. No ballot opens on a text that the members have
    already decided to change. A change adopted without votes yields to every other proposal.
    """
    rival_status = rival.status_at(now)
    if proposal.status is not ADOPTED:
        is_decided = rival_status is CLOSED or (rival_status is ADOPTED and rival.votes > 0)
        return is_decided and proposal.status is ProposalStatus.NOTICE

    if rival_status is ADOPTED:
        return _rank(rival) < _rank(proposal)
    return rival_status in (OPEN, CLOSED) or not proposal.votes


def gives_way(entered: Proposal, rival: Proposal) -> bool:
    """Check whether a change recorded without a ballot (``entered``) must wait for the conflicting proposal ``rival``.

    Such a change cannot be recounted, so it never wins against or ends a called ballot. A misprint correction also
    waits for a proposal that is still gathering supporters. A meeting's decision does not, because one member could
    otherwise delay it indefinitely.
    """
    is_misprint = entered.entry is not None and entered.entry.meeting is None
    if rival.status is ProposalStatus.GATHERING:
        return is_misprint
    return not rival.awaits_objections


def find_overtaking_source(
    proposal: Proposal, versions: Sequence[Version], rulebook: Rulebook
) -> str | None:
    """Return the id of the first amendment after whose publication ``proposal`` could not be applied, or None.

    ``versions`` are all versions, oldest first. One publication consists of an amendment's own version and the
    scheduled versions that were published again after it.
    """
    known = [version for version in versions if version.number <= proposal.base_version]
    amendment = Amendment(proposal.draft, known[-1].text)
    rule_keys = {rule.key for rule in proposal.draft.rule_changes}

    sources = {version.source for version in known}
    publications: list[list[Version]] = []
    for version in versions[len(known) :]:
        if version.source not in sources or not publications:
            sources.add(version.source)
            publications.append([])
        publications[-1].append(version)

    for publication in publications:
        own = publication[0]
        latest = BaseVersion(publication[-1].number, publication[-1].text, rulebook)
        if rule_keys.intersection(own.changed) or not amendment.fits(latest):
            return own.source
    return None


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
    if proposal.draft.in_force_on:
        fixed_day = max(proposal.draft.in_force_on, today)
        return fixed_day, fixed_day

    automatic_day = max(today, (proposal.promulgate_by or today) + timedelta(days=1))
    if rulebook.has_four_eyes:
        return today, automatic_day
    return today, max(automatic_day, rulebook.term(IN_FORCE_TERM).last_day(today))
