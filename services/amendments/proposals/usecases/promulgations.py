"""Promulgates adopted amendments as new versions of the convention, with or without an officer (Art. 26, 27, 31)."""

from datetime import date

from services.amendments.convention import store as convention
from services.amendments.convention.domain.changes import BY_BALLOT
from services.amendments.convention.domain.rules import rulebook_with
from services.amendments.convention.domain.version import VersionHead, check_in_force_on
from services.amendments.convention.usecases import publish_amended_rules, publish_version
from services.amendments.proposals.domain.fitting import Amendment
from services.amendments.proposals.domain.lifecycle import PROPOSAL, ProposalAction
from services.amendments.proposals.domain.promulgation import Promulgation
from services.amendments.proposals.domain.proposal import Proposal
from services.amendments.proposals.domain.rivalry import first_days, first_of, wait, what_waits
from services.amendments.proposals.errors import OtherProposalFirst
from services.amendments.proposals.store import proposals
from services.amendments.proposals.store.rivals import rivals_of
from services.amendments.proposals.usecases.proposals import (
    end_proposal,
    is_overtaken,
    last_day,
    title_of,
)
from shared.contracts.amendments import (
    ProposalPostponed,
    ProposalPromulgationDue,
    ProposalPromulgationOverdue,
)
from shared.db.rulebooks import rulebook_in_force
from shared.db.transaction import Work
from shared.kernel.actor import Actor, subject_of
from shared.kernel.terms import civil_day
from shared.kernel.versions import Expected


async def promulgate(
    work: Work, proposal_id: str, actor: Actor, in_force_on: date | None, expected: Expected
) -> Proposal:
    """Publish an adopted amendment before it takes effect by itself.

    ``in_force_on`` is by default the day that the members decided, or today. Raises NotAllowedNow, ProposerPromulgates,
    OtherProposalFirst, BackDated and InForceTooLate.
    """
    await convention.lock_convention(work)
    proposal = await proposals.lock_proposal(work, proposal_id)
    expected.check(proposal.version)
    PROPOSAL.after(proposal.status_at(work.now), ProposalAction.PROMULGATION)
    (await proposals.involvement_of(work, proposal_id, subject_of(actor))).check_may_promulgate()
    if other := await waited_for(work, proposal):
        raise OtherProposalFirst(proposal_id=other.id)
    promulgation = await _promulgation(work, proposal)
    first, last = first_days(proposal, work.today, await rulebook_in_force(work))
    day = in_force_on or first
    check_in_force_on(day, promulgation.first_day(first), promulgation.first_day(last))
    await _publish(work, proposal, promulgation, day)
    return proposal


async def take_effect(work: Work, proposal: Proposal) -> bool:
    """Publish a locked amendment whose last day is over, unless another one comes first. Returns False if nothing was done."""
    if other := await waited_for(work, proposal):
        return await postpone(work, proposal, other)
    if await is_overtaken(work, proposal):
        await end_proposal(work, proposal, ProposalAction.OVERTAKING)
        return True
    late = {**title_of(proposal), "due_on": proposal.promulgate_by}
    await work.announce(ProposalPromulgationOverdue.model_validate(late))
    await publish_by_itself(work, proposal)
    return True


async def publish_by_itself(work: Work, proposal: Proposal) -> None:
    """Publish a locked amendment that waits for no other one. It begins on its first possible day."""
    promulgation = await _promulgation(work, proposal)
    first, _ = first_days(proposal, work.today, await rulebook_in_force(work))
    await _publish(work, proposal, promulgation, promulgation.first_day(first))


async def renew_term(work: Work, proposal: Proposal) -> None:
    """Give a new term to a locked amendment that an earlier release left unpublished, so that it surprises nobody."""
    rulebook = await convention.get_rulebook(work, proposal.rule.basis.rulebook_version)
    proposal.await_promulgation(rulebook, work.now, work.now, work.zone)
    proposal.version += 1
    await proposals.save_proposal(work, proposal)
    await remind_secretary(work, proposal)


async def remind_secretary(work: Work, proposal: Proposal) -> None:
    """Ask for the promulgation of an adopted amendment, if it can be promulgated."""
    if not await waited_for(work, proposal):
        due = {**title_of(proposal), "due_on": proposal.promulgate_by}
        await work.announce(ProposalPromulgationDue.model_validate(due))


async def waited_for(work: Work, proposal: Proposal) -> Proposal | None:
    """The proposal that must have its result before ``proposal`` can go on, or None."""
    return first_of(proposal, await rivals_of(work, proposal), work.now)


async def postpone(work: Work, proposal: Proposal, other: Proposal) -> bool:
    """Let the stage of a locked proposal end with that of ``other``, and tell the members. Returns False if that is due itself."""
    if other.due_at is None or other.due_at <= work.now:
        return False
    wait(proposal, other.due_at, work.now, work.zone)
    await proposals.save_proposal(work, proposal)
    names = title_of(other)
    await work.announce(
        ProposalPostponed(
            **title_of(proposal),
            waits=what_waits(proposal),
            other_title_zh=names["title_zh"],
            other_title_en=names["title_en"],
            due_on=last_day(work, other.due_at),
        )
    )
    return True


async def _promulgation(work: Work, proposal: Proposal) -> Promulgation:
    versions = await convention.all_versions(work)
    origin = next(version for version in versions if version.number == proposal.base_version)
    return Promulgation(
        Amendment(proposal.draft, origin.text), await convention.get_base(work), versions
    )


async def _publish(work: Work, proposal: Proposal, promulgation: Promulgation, day: date) -> None:
    """Publish the versions with the amendment, and end the proposals that collide with it."""
    latest = promulgation.latest
    rulebook = rulebook_with(latest.rulebook, proposal.draft.rule_changes, BY_BALLOT)
    if rulebook is not latest.rulebook:
        await publish_amended_rules(work, rulebook, day)
    head = VersionHead(
        number=latest.number + 1,
        rulebook_version=rulebook.version,
        valid_on=civil_day(proposal.closed_at or work.now, work.zone),
        in_force_on=day,
        promulgated_at=work.now,
        source=proposal.id,
    )
    made, replaced = promulgation.made(head)
    for version in made:
        await publish_version(work, version, "amendment")
    for version in replaced:
        await convention.save_version(work, version)
        await convention.set_reminder(work, version.number, None)
        await proposals.name_version(work, version.source, version.replaced_by)
    proposal.promulgate(head.number, work.now)
    await proposals.save_proposal(work, proposal)
    for other_id in await proposals.ids_reachable(work, but=proposal.id):
        other = await proposals.lock_proposal(work, other_id)
        if other.status_at(work.now) is other.status and await is_overtaken(work, other):
            await end_proposal(work, other, ProposalAction.OVERTAKING)
