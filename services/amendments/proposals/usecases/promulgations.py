"""Manual and automatic publication of adopted amendments as new versions of the convention (Art. 26, 27, 31)."""

from dataclasses import dataclass, replace
from datetime import date, datetime

from services.amendments.convention import store as convention
from services.amendments.convention.domain.changes import BY_BALLOT
from services.amendments.convention.domain.rules import apply_rule_changes
from services.amendments.convention.domain.version import VersionHead, check_in_force_on
from services.amendments.convention.usecases import publish_amended_rules, publish_version
from services.amendments.proposals.domain.lifecycle import PROPOSAL, ProposalAction
from services.amendments.proposals.domain.precedence import (
    blocking_rival,
    effective_date_range,
    postpone_stage,
    postponed_step,
)
from services.amendments.proposals.domain.promulgation import Promulgation
from services.amendments.proposals.domain.proposal import Proposal
from services.amendments.proposals.domain.rebasing import Amendment, with_corrections
from services.amendments.proposals.errors import OtherProposalFirst
from services.amendments.proposals.store import proposals
from services.amendments.proposals.store.conflict_queries import rivals_of
from services.amendments.proposals.usecases.proposals import (
    end_proposal,
    is_overtaken,
    last_day,
    proposal_event_fields,
)
from shared.contracts.amendments import (
    ProposalPostponed,
    ProposalPromulgationDue,
    ProposalPromulgationOverdue,
)
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor, subject_of
from shared.kernel.document_numbers import Series
from shared.kernel.time_limits import civil_day, end_of
from shared.kernel.versions import ExpectedVersions
from shared.stores.document_numbers import claim_number
from shared.stores.rulebook.rulebooks import rulebook_in_force


@dataclass(frozen=True, slots=True)
class PromulgationPlan:
    """A publication that is possible ``today``, with the first and the last day on which it can take effect."""

    promulgation: Promulgation
    today: date
    earliest_on: date
    latest_on: date


async def promulgate(
    tx: Transaction,
    proposal_id: str,
    actor: Actor,
    in_force_on: date | None,
    expected: ExpectedVersions,
    document_number: str | None = None,
) -> Proposal:
    """Publish an adopted amendment at a secretary's request, before it would take effect automatically.

    ``in_force_on`` defaults to the earliest possible day. Raises ``NotAllowedNow``,
    ``ProposerPromulgates``, ``OtherProposalFirst``, ``BackDated`` or ``InForceTooLate``.
    """
    await convention.lock_convention(tx)
    proposal = await proposals.lock_proposal(tx, proposal_id)

    expected.check(proposal.version)
    plan = await plan_promulgation(tx, proposal, actor, tx.now)
    day = in_force_on or plan.earliest_on
    check_in_force_on(day, plan.earliest_on, plan.latest_on)

    if document_number:
        proposal.document_number = await claim_number(
            tx, Series.PROMULGATIONS, proposal.id, document_number
        )
    await _publish(tx, proposal, plan.promulgation, day)
    return proposal


async def plan_promulgation(
    db: Reader, proposal: Proposal, actor: Actor, now: datetime
) -> PromulgationPlan:
    """Check that ``actor`` can publish the amendment now, and work out the days on which it can take effect.

    Raises ``NotAllowedNow``, ``ProposerPromulgates`` or ``OtherProposalFirst``.
    """
    PROPOSAL.after(proposal.status_at(now), ProposalAction.PROMULGATION)  # raises NotAllowedNow
    involvement = await proposals.involvement_of(db, proposal.id, subject_of(actor))
    involvement.check_may_promulgate()
    if rival := blocking_rival(proposal, await rivals_of(db, proposal), now):
        raise OtherProposalFirst(proposal_id=rival.id)

    promulgation = await _load_promulgation(db, proposal)
    today = civil_day(now, db.zone)
    earliest, latest = effective_date_range(proposal, today, await rulebook_in_force(db))
    # ``first_day`` delays a date until the versions that the amendment builds on are in force.
    return PromulgationPlan(
        promulgation,
        today=today,
        earliest_on=promulgation.first_day(earliest),
        latest_on=promulgation.first_day(latest),
    )


async def take_effect(tx: Transaction, proposal: Proposal) -> bool:
    """Publish an adopted amendment after its publication deadline, unless a conflicting proposal takes precedence.

    ``proposal`` must be locked. Returns False if nothing was done.
    """
    if rival := await find_blocking_proposal(tx, proposal):
        return await postpone(tx, proposal, rival)
    if await is_overtaken(tx, proposal):
        await end_proposal(tx, proposal, ProposalAction.OVERTAKING)
        return True

    fields = {**proposal_event_fields(proposal), "due_on": proposal.promulgate_by}
    await tx.publish(ProposalPromulgationOverdue.model_validate(fields))
    await publish_automatically(tx, proposal)
    return True


async def publish_automatically(tx: Transaction, proposal: Proposal) -> None:
    """Publish an adopted amendment with its earliest possible effective date.

    ``proposal`` must be locked and must not be waiting for another proposal.
    """
    promulgation = await _load_promulgation(tx, proposal)
    earliest, _ = effective_date_range(proposal, tx.today, await rulebook_in_force(tx))
    await _publish(tx, proposal, promulgation, promulgation.first_day(earliest))


async def restart_publication_period(tx: Transaction, proposal: Proposal) -> None:
    """Start a new publication period for an adopted amendment that an earlier release left unpublished.

    This keeps the amendment from taking effect without warning. ``proposal`` must be locked.
    """
    rulebook = await convention.get_rulebook(tx, proposal.rule.basis.rulebook_version)
    proposal.await_promulgation(rulebook, since=tx.now, now=tx.now, zone=tx.zone)
    proposal.version += 1
    await proposals.save_proposal(tx, proposal)
    await remind_secretary(tx, proposal)


async def remind_secretary(tx: Transaction, proposal: Proposal) -> None:
    """Remind the secretary to publish an adopted amendment, unless it is waiting for a conflicting proposal."""
    if not await find_blocking_proposal(tx, proposal):
        fields = {**proposal_event_fields(proposal), "due_on": proposal.promulgate_by}
        await tx.publish(ProposalPromulgationDue.model_validate(fields))


async def find_blocking_proposal(tx: Transaction, proposal: Proposal) -> Proposal | None:
    """Return the conflicting proposal that must be resolved before ``proposal`` can proceed, or None."""
    return blocking_rival(proposal, await rivals_of(tx, proposal), tx.now)


async def postpone(tx: Transaction, proposal: Proposal, other: Proposal) -> bool:
    """Postpone the deadline of the locked ``proposal`` to that of ``other``, and notify the members.

    Returns False, and changes nothing, if ``other`` has no deadline in the future. While ``other`` is held, the deadline
    moves one day at a time, without notices.
    """
    if other.is_held:
        postpone_stage(proposal, end_of(tx.today, tx.zone), tx.now, tx.zone)
        await proposals.save_proposal(tx, proposal)
        return True

    if other.due_at is None or other.due_at <= tx.now:
        return False

    postpone_stage(proposal, other.due_at, tx.now, tx.zone)
    await proposals.save_proposal(tx, proposal)

    other_fields = proposal_event_fields(other)
    await tx.publish(
        ProposalPostponed(
            **proposal_event_fields(proposal),
            waits=postponed_step(proposal),
            other_title_zh=other_fields["title_zh"],
            other_title_en=other_fields["title_en"],
            due_on=last_day(tx, other.due_at),
        )
    )
    return True


async def _load_promulgation(db: Reader, proposal: Proposal) -> Promulgation:
    versions = await convention.all_versions(db)
    origin = next(version for version in versions if version.number == proposal.base_version)
    return Promulgation(
        Amendment(proposal.draft, origin.text), await convention.get_base(db), versions
    )


async def _with_later_corrections(
    db: Reader, promulgation: Promulgation, submitted_at: datetime
) -> Promulgation:
    """Merge the translations that were corrected since the submission. The proposal itself stays as it was voted on."""
    amendment = promulgation.amendment
    corrections = await convention.translations_after(db, submitted_at)
    draft = with_corrections(amendment.draft, amendment.origin, corrections)
    return replace(promulgation, amendment=replace(amendment, draft=draft))


async def _publish(
    tx: Transaction, proposal: Proposal, promulgation: Promulgation, day: date
) -> None:
    """Publish the amended convention, in force from ``day``, and end conflicting proposals.

    Published versions that take effect after ``day`` are replaced by copies that contain the amendment.
    """
    latest = promulgation.latest
    rulebook = apply_rule_changes(latest.rulebook, proposal.draft.rule_changes, BY_BALLOT)
    if rulebook is not latest.rulebook:
        await publish_amended_rules(tx, rulebook, day)

    head = VersionHead(
        number=latest.number + 1,
        rulebook_version=rulebook.version,
        valid_on=civil_day(proposal.closed_at or tx.now, tx.zone),
        in_force_on=day,
        promulgated_at=tx.now,
        source=proposal.id,
    )
    promulgation = await _with_later_corrections(tx, promulgation, proposal.created_at)
    new_versions, replaced = promulgation.build_versions(head)
    for version in new_versions:
        await publish_version(tx, version, "amendment", is_repeat=version.source != proposal.id)
    for version in replaced:
        await convention.save_version(tx, version)
        await convention.set_reminder(tx, version.number, None)
        await proposals.set_convention_version(tx, version.source, version.replaced_by)

    proposal.promulgate(head.number, tx.now)
    await proposals.save_proposal(tx, proposal)

    for other_id in await proposals.ids_overtakable(tx, but=proposal.id):
        other = await proposals.lock_proposal(tx, other_id)
        has_lapsed_or_closed = other.status_at(tx.now) is not other.status
        if not has_lapsed_or_closed and await is_overtaken(tx, other):
            await end_proposal(tx, other, ProposalAction.OVERTAKING)
