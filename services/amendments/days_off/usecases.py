"""Use cases for the holiday calendar: recording dates, postponing affected deadlines, and the December reminder."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date

from services.amendments.convention import store as convention
from services.amendments.days_off.domain import calendar
from services.amendments.days_off.domain.parser import DayTexts, ParserWarning, parse_days
from services.amendments.founding import store as founding_store
from services.amendments.proposals.domain.lifecycle import ProposalStatus
from services.amendments.proposals.domain.proposal import DAY_OFF, Proposal
from services.amendments.proposals.store import proposals
from services.amendments.proposals.usecases.ballots import lock_proposal_and_votes
from services.amendments.proposals.usecases.proposals import last_day, proposal_event_fields
from shared.contracts.amendments import (
    AmendmentsActAdvanced,
    DaysAnnounced,
    DaysDue,
    DaysEntered,
    ProposalExtended,
    ProposalLastDayMoved,
    ProposalPromulgationDue,
)
from shared.contracts.base import Event
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from shared.kernel.pending import ApprovalQuestion
from shared.kernel.text import Text
from shared.kernel.time_limits import CalendarOverrides, morning_of
from shared.stores.approvals.pending import postpone_pending, require_approval
from shared.stores.rulebook.rulebooks import (
    newest_days,
    newest_rulebook,
    rulebook_in_force,
    save_days_off,
)


@dataclass(frozen=True, slots=True)
class CalendarChange:
    """The recorded days before and after a request, and the parser's warnings about its texts."""

    before: CalendarOverrides
    after: CalendarOverrides
    warnings: list[ParserWarning]


async def record_days_off(tx: Transaction, texts: DayTexts, *, dry_run: bool) -> CalendarChange:
    """Record or remove holidays and working days, and postpone the affected deadlines. ``dry_run`` changes nothing.

    A second officer must approve, because calendar changes can extend any deadline. Raises the errors of
    ``parse_days`` and ``apply_day_entries``.
    """
    _, stored = await newest_days(tx)
    # Parse before locking, so that a long text does not hold up other changes.
    parsed = parse_days(texts, stored)

    locked_convention = await convention.lock_convention(tx)
    version, before = await newest_days(tx)
    after = calendar.apply_day_entries(before, parsed.entries, tx.today)
    change = CalendarChange(before, after, parsed.warnings)
    if dry_run or after == before:
        return change

    question = ApprovalQuestion(
        title=Text("录入节假日安排", "Update public holidays"),
        changes=calendar.changes_for_approval(before, after),
        roles=frozenset({Role.SECRETARY, Role.REGISTRAR}),
        slow_if_alone=True,
    )
    # This returns even if approval is pending. The route then rolls back, and reruns the request once it is approved.
    await require_approval(tx, question)

    event = DaysEntered(
        rulebook_id=locked_convention.rulebook_id,
        version=version + 1,
        days_off=sorted(after.off),
        working_days=sorted(after.working),
        changed=sorted(calendar.changed_days(before, after)),
    )
    moves = await save_days_off(tx, event)

    await tx.publish(event)
    # Deadlines depend on the calendar only if the rulebook observes a country's public holidays.
    if (await rulebook_in_force(tx)).countries:
        await _notify_everyone(tx, before, after)
        await _postpone_deadlines(tx, moves)
    return change


async def _notify_everyone(
    tx: Transaction, before: CalendarOverrides, after: CalendarOverrides
) -> None:
    changes = calendar.describe_day_changes(before, after)
    zh = "\n".join(f"{label.zh}：{days.zh}" for label, days in changes)
    en = "\n".join(f"{label.en}: {days.en}" for label, days in changes)
    await tx.publish(
        *(
            DaysAnnounced(change_id=new_id("chg"), role=role, days_zh=zh, days_en=en)
            for role in (None, "any")
        )
    )


async def _postpone_deadlines(tx: Transaction, moves: Mapping[date, date]) -> None:
    """Move the deadlines of proposals, the founding and approval requests. ``moves`` maps old dates to new ones."""
    for proposal_id in await proposals.ids_ending_on(tx, list(moves)):
        proposal = (await lock_proposal_and_votes(tx, proposal_id)).proposal
        if proposal.postpone_deadline(moves, tx.now, tx.zone):
            await proposals.save_proposal(tx, proposal)
            await tx.publish(_deadline_moved_event(tx, proposal))

    if await founding_store.find_founding(tx):
        founding = await founding_store.lock_founding(tx)
        if not founding.published_on and founding.publish_by and founding.publish_by in moves:
            founding.publish_by = moves[founding.publish_by]
            founding.version += 1
            await founding_store.save_founding(tx, founding)

    await postpone_pending(tx, AmendmentsActAdvanced, moves)


def _deadline_moved_event(tx: Transaction, proposal: Proposal) -> Event:
    """Return the event that announces the proposal's new deadline. Its type depends on the proposal's status."""
    due_on = last_day(tx, proposal.due_at) if proposal.due_at else None
    if proposal.status is ProposalStatus.OPEN:
        extension = {"closes_at": proposal.due_at, "reason": DAY_OFF}
        return ProposalExtended.model_validate(proposal_event_fields(proposal) | extension)
    if proposal.status is ProposalStatus.ADOPTED:
        return ProposalPromulgationDue.model_validate(
            {**proposal_event_fields(proposal), "due_on": due_on}
        )
    stage = {"stage": proposal.status.value, "due_on": due_on}
    return ProposalLastDayMoved.model_validate(proposal_event_fields(proposal) | stage)


async def keep_holidays_off(tx: Transaction) -> None:
    """Record the secretary's decision not to turn on ``holidays.CN``. Does nothing if the rule is on."""
    await convention.lock_convention(tx)
    if not (await newest_rulebook(tx)).countries:
        await convention.save_holidays_kept_off(tx)


async def needs_decision_on_holidays(db: Reader) -> bool:
    """Check whether the secretary has yet to turn on ``holidays.CN``, or to keep it off. A scheduled change counts."""
    return await convention.can_decide_on_holidays(db) and not (await newest_rulebook(db)).countries


async def remind_of_days(tx: Transaction) -> int:
    """Remind the secretary, once per year, that the year's holidays have not been recorded.

    The reminder is sent only if deadlines depend on holidays. Returns 1 if it was sent, otherwise 0.
    """
    rulebook = await rulebook_in_force(tx)
    year = calendar.missing_year(tx.today, rulebook.days) if rulebook.countries else None
    occasion = f"days_{year}"
    if year is None or tx.now < morning_of(date(year - 1, calendar.DECEMBER, 1), tx.zone):
        return 0

    await convention.lock_convention(tx)
    if await convention.was_announced(tx, occasion):
        return 0

    await tx.publish(DaysDue(occasion=occasion, year=year))
    return 1
