"""What falls due in the proposals that a caller can see."""

from services.amendments.domain.capacity import Standing
from services.amendments.domain.proposal import Proposal
from services.amendments.domain.provision import binding_text
from services.amendments.store.convention import get_rulebook
from services.amendments.store.queries import caller, proposals_shown
from shared.db.rows import from_row
from shared.db.work import Reading
from shared.kernel.actor import Actor
from shared.kernel.agenda import WAITING, Due, Span
from shared.kernel.rulebook import Rulebook


async def coming(reading: Reading, actor: Actor, span: Span) -> list[Due]:
    """The stages of all proposals. There are never many. A notice term is followed by the voting period."""
    decided = actor.member_id is None and not actor.roles
    rows = await reading.rows(proposals_shown(decided=decided, has_term=True), **caller(actor))
    found, rulebooks = [], dict[int, Rulebook]()
    for row in rows:
        proposal = from_row(Proposal, row)
        if proposal.due_at is None and not span.overdue:  # its promulgation is late
            continue
        late = WAITING if span.overdue else None
        version = proposal.rule.basis.rulebook_version
        if version not in rulebooks:
            rulebooks[version] = await get_rulebook(reading, version)
        rulebook = rulebooks[version]
        withheld = from_row(Standing, row).withheld_from(actor, proposal, proposal.status)
        found += [
            Due(
                path=f"proposals/{proposal.id}",
                title_zh=binding_text(proposal.draft.title),
                title_en=proposal.draft.title.get("en"),
                basis=rulebook.basis(ahead.stage.term),
                ends_at=ahead.ends_at,
                binds=(ahead.stage.binds,) if ahead.stage.binds else (),
                is_mine=ahead.binds(actor, is_open_to_it=row.open_to_me),
                then=ahead.stage.then or (late if ahead.ends_at <= row.now else None),
                reminders=ahead.reminders,
                withheld=withheld if ahead.has_begun else {},
                waits_for=None if ahead.has_begun else "opening",
            )
            for ahead in proposal.unattended(rulebook, reading.zone)
        ]
    return found
