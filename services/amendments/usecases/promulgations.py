"""Promulgates adopted amendments as new versions of the convention (Art. 26, 27, 31)."""

from datetime import date

from services.amendments.domain.changes import changed_provisions
from services.amendments.domain.lifecycle import PROPOSAL, ProposalAction
from services.amendments.domain.proposal import Proposal
from services.amendments.domain.version import Version, check_in_force_on
from services.amendments.store import convention, proposals
from services.amendments.usecases.convention import publish_version
from services.amendments.usecases.house_rules import publish_amended_rules
from services.amendments.usecases.proposals import end_proposal, is_overtaken
from shared.db.rulebooks import rulebook_in_force
from shared.db.work import Work
from shared.kernel.actor import Actor, subject_of
from shared.kernel.terms import civil_day
from shared.kernel.versions import Expected

IN_FORCE_TERM = "promulgation.in_force_term"


async def promulgate(
    work: Work, proposal_id: str, actor: Actor, in_force_on: date | None, expected: Expected
) -> Proposal:
    """Publish an adopted amendment as the next version of the convention. ``in_force_on`` is today by default.

    The changes are applied to the latest version, so several amendments with the same base version can be promulgated one
    after another. If they insert provisions under the same number, the later one gets the next number. This ends all other
    proposals that change the same provisions or rules. Raises NotAllowedNow, ProposerPromulgates, BackDated and
    InForceTooLate.
    """
    await convention.lock_convention(work)
    proposal = await proposals.lock_proposal(work, proposal_id)
    expected.check(proposal.version)
    PROPOSAL.after(proposal.status_at(work.now), ProposalAction.PROMULGATION)
    (await proposals.involvement_of(work, proposal_id, subject_of(actor))).check_may_promulgate()
    day = in_force_on or work.today
    latest = await convention.get_latest_version(work)
    check_in_force_on(
        day,
        latest=latest.in_force_on,
        today=work.today,
        latest_on=(await rulebook_in_force(work)).term(IN_FORCE_TERM).last_day(work.today),
    )
    base = await convention.get_base(work)
    text, rulebook = base.with_changes(base.numbered(proposal.draft))
    if rulebook is not base.rulebook:
        await publish_amended_rules(work, rulebook, day)
    entries = rulebook.entries
    changed_rules = [key for key in entries if entries[key] != base.rulebook.entries.get(key)]
    version = Version(
        number=latest.number + 1,
        text=text,
        rulebook_version=rulebook.version,
        valid_on=civil_day(proposal.closed_at or work.now, work.zone),
        in_force_on=day,
        promulgated_at=work.now,
        source=proposal.id,
        changed=(*changed_provisions(latest.text, text), *changed_rules),
    )
    await publish_version(work, version, "amendment")
    proposal.promulgate(version.number, work.now)
    await proposals.save_proposal(work, proposal)
    for other_id in await proposals.ids_reachable(work, but=proposal.id):
        other = await proposals.lock_proposal(work, other_id)
        if other.status_at(work.now) is other.status and await is_overtaken(work, other):
            await end_proposal(work, other, ProposalAction.OVERTAKING)
    return proposal
