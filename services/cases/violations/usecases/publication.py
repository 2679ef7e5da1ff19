"""Use cases that publish the result of a violation case, and its later editions (Art. 22)."""

from dataclasses import asdict, replace
from typing import Any

from services.cases.docket.domain.acts import (
    Addendum,
    Publication,
    ResultText,
)
from services.cases.docket.domain.lifecycle import (
    Action,
    Capacity,
    CaseStatus,
)
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.outcome import outcome_of
from services.cases.docket.store.matters import (
    get_matter,
    text_of,
)
from services.cases.docket.store.visibility import is_from_outside
from services.cases.docket.usecases.alerts import notify_officers
from services.cases.docket.usecases.docket import (
    EntryContent,
    capacities_of,
    enter,
)
from services.cases.results.domain.editions import (
    AWAITING_APPROVAL_TEXT,
    ResultEdition,
    WithdrawnMeasure,
    approved_result_text,
    last_ruling,
    own_text_needs_approval,
    withdrawn_measure,
)
from services.cases.results.errors import NobodyCleared
from services.cases.results.store import add_result, editions_in, find_unannounced_result, result_of
from services.cases.results.usecases import answer_reports
from shared.contracts.cases import ResultPublished, TextApplied
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor
from shared.kernel.document_numbers import DocumentNumber
from shared.kernel.errors import NotFound
from shared.kernel.time_limits import civil_day
from shared.kernel.versions import ExpectedVersions
from shared.stores.rulebook.rulebooks import rulebook_in_force


async def tell_of_results(tx: Transaction) -> int:
    """Publish a ``TextApplied`` event for the latest case result, unless it already has one. Return the number of
    events.

    This also runs as a timer, because a stored result can lack its event.
    """
    name = await find_unannounced_result(tx)
    return len(await tx.publish(TextApplied(name=name))) if name else 0


async def needs_second_officer(db: Reader, case_id: str, actor: Actor) -> bool:
    """Check whether the caller's own text of a case's result would await approval. Raises ``NotFound`` for others than
    officers.
    """
    matter = await get_matter(db, case_id, actor)
    if not (Capacity.ORGAN in capacities_of(matter, actor) or is_from_outside(actor, case_id)):
        raise NotFound

    has_four_eyes = (await rulebook_in_force(db)).has_four_eyes
    return own_text_needs_approval(matter, actor.subject, has_four_eyes=has_four_eyes)


async def publish_result(
    tx: Transaction,
    case_id: str,
    actor: Actor,
    content: EntryContent[Publication],
    expected: ExpectedVersions,
    *,
    names_cleared_member: bool = False,
) -> Matter:
    """Publish the result of a violation case to all members, and answer every report in its file.

    A text that needs a second officer's approval is stored only in the docket. Until it is approved, members see only
    the provisions and the measure.

    The event for the respondent precedes the event for all members, so that the respondent is notified first. Raises
    ``NobodyCleared``.
    """
    if names_cleared_member:
        content = replace(content, more={"names_cleared_member": True})
    matter = await enter(
        tx,
        matter_id=case_id,
        action=Action.PUBLICATION,
        actor=actor,
        content=content,
        expected=expected,
    )

    outcome = outcome_of(matter)
    approved_text = await _approved_text(tx, matter)
    document_number = content.document_number
    if document_number:
        document_number = DocumentNumber.parse(document_number).text
    await _publish_edition(
        tx,
        matter,
        measure=outcome.measure,
        member_id=outcome.member_id,
        provisions=outcome.provisions,
        **_text_columns_of(approved_text or AWAITING_APPROVAL_TEXT),
        days=(tx.today - civil_day(matter.created_at, tx.zone)).days,
        missed_deadlines=outcome.missed_deadlines,
        document_number=document_number,
        cleared_member_id=await _cleared_member(tx, matter) if names_cleared_member else None,
    )

    await answer_reports(tx, case_id)
    if approved_text is None:
        await _ask_for_confirmation(tx, matter)
    return matter


async def add_addendum(
    tx: Transaction,
    case_id: str,
    actor: Actor,
    corrected: Addendum,
    expected: ExpectedVersions,
    *,
    names_cleared_member: bool | None = None,
    confirmed_disclosures: list[str] | None = None,
) -> Matter:
    """Correct a published case result by adding a new edition with the same document number.

    Earlier editions are retained. A new text waits for a second officer's approval, but the name of a cleared member is
    added or removed at once. Raises ``NobodyCleared``.
    """
    choice = {} if names_cleared_member is None else {"names_cleared_member": names_cleared_member}
    content = EntryContent(
        payload=corrected, more=choice, confirmed_disclosures=confirmed_disclosures
    )
    matter = await enter(tx, case_id, Action.ADDENDUM, actor, content, expected)

    published = await result_of(tx, case_id)
    approved_text = await _approved_text(tx, matter)
    if approved_text and _is_placeholder(published, matter):
        approved_text = await _with_declared_redactions(tx, matter, approved_text)
    text_columns = _text_columns_of(approved_text or corrected)
    has_new_text = any(getattr(published, name) != value for name, value in text_columns.items())

    revised = published
    if has_new_text and approved_text:
        revised = replace(published, **text_columns, blocked_at=None)
    elif has_new_text:
        await _ask_for_confirmation(tx, matter)

    cleared = await _cleared_member(tx, matter) if names_cleared_member else None
    if names_cleared_member is not None and not revised.blocked_at:
        revised = replace(revised, cleared_member_id=cleared)

    if revised != published:
        await _publish_revision(tx, matter, revised)
    return matter


def _is_placeholder(edition: ResultEdition, case: Matter) -> bool:
    """Check whether an edition still waits for its text: it is not blocked, and no officer submitted what it says."""
    submissions = (entry.payload for entry in case.entries if isinstance(entry.payload, Addendum))
    is_submitted = any(submitted.text.zh == edition.text_zh for submitted in submissions)
    return not (is_submitted or edition.blocked_at)


async def _with_declared_redactions(tx: Transaction, case: Matter, approved: Addendum) -> Addendum:
    """Add the redactions of the publication that awaited approval to the text that was approved in its place.

    The ruling's bare reasons get none: they need no approval, so one officer could publish any redaction with them.
    """
    reasons = await text_of(tx, case.id, last_ruling(case).number)
    if approved == Addendum(ResultText(reasons)):
        return approved
    return Publication(
        approved.text, approved.summary, case.all(Publication)[-1].payload.redactions
    )


async def _withdrawn_measure(tx: Transaction, case: Matter) -> WithdrawnMeasure | None:
    """Return what the case's next edition withdraws, or None unless it clears a member that an earlier one named."""
    if outcome_of(case).member_id:
        return None
    return withdrawn_measure(await editions_in(tx, case.id))


async def _cleared_member(tx: Transaction, case: Matter) -> str:
    """Return the member that the case's next edition clears. Raises ``NobodyCleared`` if that withdraws nothing."""
    if await _withdrawn_measure(tx, case) is None:
        raise NobodyCleared
    return case.accused


async def publish_late_measure(tx: Transaction, matter: Matter) -> None:
    """Publish a new edition of a case result if its membership cancellation, at first moot, takes effect after all.

    A cancellation is moot if the unit had already left, in which case the result was published without a measure.
    """
    if matter.status != CaseStatus.PUBLISHED or not outcome_of(matter).measure:
        return

    published = await result_of(tx, matter.id)
    if not published.measure:
        await _publish_revision(tx, matter, published)


async def _publish_revision(tx: Transaction, matter: Matter, revised: ResultEdition) -> None:
    """Publish a copy of an edition, with the measure that is in force now."""
    columns = asdict(revised) | {"measure": outcome_of(matter).measure}
    for derived in ("number", "edition", "verdict", "issued_measure"):
        del columns[derived]
    await _publish_edition(tx, matter, **columns)


async def _approved_text(tx: Transaction, matter: Matter) -> Addendum | None:
    """Return the result text that may be published, or None while it awaits a second officer's approval."""
    reasons = await text_of(tx, matter.id, last_ruling(matter).number)
    has_four_eyes = (await rulebook_in_force(tx)).has_four_eyes
    return approved_result_text(matter, reasons, has_four_eyes=has_four_eyes)


async def _ask_for_confirmation(tx: Transaction, matter: Matter) -> None:
    """Ask the case officers to approve a result's text. Any other officer may do so; the ruling's author is asked
    directly.
    """
    author = last_ruling(matter).subject
    asked_directly = [author] if author else []
    await notify_officers(tx, "result_text_waits", [matter.id], *asked_directly)


def _text_columns_of(submitted: Addendum) -> dict[str, Any]:
    columns: dict[str, Any] = {
        "text_zh": submitted.text.zh,
        "text_en": submitted.text.en,
        "summary_zh": submitted.summary.zh if submitted.summary else None,
        "summary_en": submitted.summary.en if submitted.summary else None,
    }
    if isinstance(submitted, Publication):
        columns["redactions"] = [asdict(redaction) for redaction in submitted.redactions]
    return columns


async def _publish_edition(tx: Transaction, matter: Matter, **columns: Any) -> int:
    """Store and announce a new edition of the case's result, and return the result's number."""
    columns |= {"published_at": tx.now, "withdrawn_measure": await _withdrawn_measure(tx, matter)}
    number, edition = await add_result(tx, matter.id, columns)

    await tx.publish(
        ResultPublished(
            matter_id=matter.id,
            number=number,
            edition=edition,
            measure=columns["measure"],
            member_id=columns["member_id"],
            provisions=list(columns["provisions"]),
            published_at=tx.now,
        )
    )
    await tell_of_results(tx)
    return number
