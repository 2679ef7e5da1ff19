"""Use cases that decide or discontinue a violation case, and read the outcome that is in force (Art. 23)."""

from dataclasses import dataclass, replace
from datetime import date

from services.cases.docket.domain.acts import (
    Decision,
    Discontinuance,
    ServedAllegations,
)
from services.cases.docket.domain.current_decision import CaseStanding
from services.cases.docket.domain.deadlines import replay_deadlines
from services.cases.docket.domain.expulsion import (
    awaits_delivery,
    cancellation_date,
    membership_ended_on,
    with_default_date,
)
from services.cases.docket.domain.lifecycle import (
    ORGAN_DEADLINES,
    Action,
    Capacity,
    ReportStatus,
)
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.procedures import REPORT
from services.cases.docket.store.matters import (
    get_matter,
    join_file,
    lock_matter,
    matters_in_file,
)
from services.cases.docket.store.visibility import is_from_outside
from services.cases.docket.usecases.docket import (
    EntryContent,
    act,
    add_system_entry,
    capacities_of,
    enter,
    rulebook_of,
)
from services.cases.docket.usecases.expulsions import publish_cancellation, publish_stay
from services.cases.violations.usecases.officers import check_not_accuser
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor
from shared.kernel.errors import NotFound
from shared.kernel.versions import ExpectedVersions


async def discontinue(
    tx: Transaction,
    case_id: str,
    actor: Actor,
    content: EntryContent[Discontinuance],
    expected: ExpectedVersions,
) -> Matter:
    """End a violation case without a decision.

    If the allegations have been served, a result must still be published. Otherwise, no one outside the association
    learns of the case, and its reports are screened again because they have not been examined.
    """
    matter = await enter(
        tx,
        matter_id=case_id,
        action=Action.DISCONTINUANCE,
        actor=actor,
        content=content,
        expected=expected,
    )
    if matter.last(ServedAllegations):
        return matter

    matter = await add_system_entry(tx, matter, Action.CLOSURE)
    for report_id in await matters_in_file(tx, case_id, REPORT):
        report = await lock_matter(tx, report_id)
        if report.status in (ReportStatus.OPENED, ReportStatus.JOINED):
            report = await add_system_entry(tx, report, Action.RETURNING)
            # Move the report out of the case's file, into its own.
            await join_file(tx, report, report.id)
    return matter


@dataclass(frozen=True, slots=True)
class DatedStanding:
    """The findings and the sanction in force in a case, with the dates that go with them.

    ``due_on`` is the deadline that one docket entry set for the respondent. ``ended_on`` is the day on which the
    cancellation ended the membership. ``awaits_delivery`` means that it is on hold until the ruling has reached the
    respondent.
    """

    standing: CaseStanding
    due_on: date | None
    ended_on: date | None
    awaits_delivery: bool


async def read_standing(
    db: Reader, case_id: str, actor: Actor, entry: int | None = None
) -> DatedStanding:
    """Return the findings and sanction in force in a violation case, now or after docket entry number ``entry``.

    Raises ``NotFound`` unless the caller can read all of the case's rulings.
    """
    matter = await get_matter(db, case_id, actor)
    is_officer_or_respondent = capacities_of(matter, actor) & {Capacity.ORGAN, Capacity.RESPONDENT}
    if not (is_officer_or_respondent or is_from_outside(actor, case_id)):
        raise NotFound

    rulebook = await rulebook_of(db, matter)
    due_on = None
    ended_on = None
    if entry is None:
        ended_on = membership_ended_on(matter, rulebook, await db.read_today(), db.zone)
    else:
        matter, changed_deadlines = replay_deadlines(matter, entry, rulebook, db.zone)
        respondent_due_dates = (
            deadline.due_on
            for deadline in changed_deadlines
            if deadline.is_running and deadline.rule not in ORGAN_DEADLINES
        )
        due_on = max(respondent_due_dates, default=None)

    effective_on = cancellation_date(matter, rulebook, db.zone)
    return DatedStanding(
        standing=replace(matter.standing, effective_on=effective_on),
        due_on=due_on,
        ended_on=ended_on,
        awaits_delivery=awaits_delivery(matter, rulebook, db.zone),
    )


async def decide(
    tx: Transaction,
    case_id: str,
    actor: Actor,
    content: EntryContent[Decision],
    expected: ExpectedVersions,
) -> Matter:
    """Record the decision in a violation case, and notify the membership service if it cancels a membership."""
    matter = await lock_matter(tx, case_id, actor)
    expected.check(matter.version)

    decision = with_default_date(matter, content.payload, await rulebook_of(tx, matter), tx.today)
    matter = await act(tx, matter, Action.DECISION, actor, replace(content, payload=decision))
    # A case that was merged under a release up to 0.5.0 can still have such a decider.
    await check_not_accuser(tx, matter, actor)
    await publish_cancellation_if_imposed(tx, matter)
    return matter


async def publish_cancellation_if_imposed(tx: Transaction, matter: Matter) -> None:
    """Publish an event for the membership service if the latest docket entry cancels a membership.

    That service then reports back that the membership ended, or that it had already ended.
    """
    standing = matter.standing
    if standing.measure == "cancellation" and standing.imposed_in == matter.version:
        rulebook = await rulebook_of(tx, matter)
        await publish_cancellation(tx, matter, cancellation_date(matter, rulebook, tx.zone))
        # The register can stay or annul only a cancellation that it knows.
        if awaits_delivery(matter, rulebook, tx.zone):
            await publish_stay(tx, matter)
