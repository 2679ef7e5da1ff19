"""Deletes personal data with all copies: on request, at the end of a retention period, and again after a restore.

A request needs two registrars.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from services.membership.personal_data import store
from services.membership.personal_data.domain import (
    ELSEWHERE,
    ENTRUSTED_PART,
    PROMISED,
    REQUEST,
    UNSEARCHED,
    DeletionRequest,
    Held,
    Place,
    RequestAction,
    has_terms,
    is_outdated_after_grace,
    last_day,
    without_unit,
)
from services.membership.personal_data.errors import AlreadyRequested
from services.membership.personal_data.store import (
    find_held,
    find_record,
    get_request,
    list_deletions,
    note_deletions,
    open_requests,
    running_requests,
    save_request,
)
from services.membership.register.usecases import lock_register
from shared.contracts.membership import DataDeleted, DeletionAnswered, DeletionRequested
from shared.db.erasing import empty_events
from shared.db.pending import require_approval
from shared.db.rulebooks import rulebook_in_force, rulebooks_since
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor, Issuer, Role, Subject, subject_of
from shared.kernel.ids import new_id, short_id
from shared.kernel.pending import Change, Question
from shared.kernel.personal import GRACE, Finding, ListedDeletion, PlaceKind
from shared.kernel.terms import civil_day
from shared.kernel.text import Text

PLACES_IN_AN_EVENT = 500


async def find_deletable(db: Reader) -> list[Held]:
    """All personal data that the record does not need."""
    rulebook, today = await rulebook_in_force(db), await db.read_today()
    held = await find_held(db)
    return [one for one in held if one.finding(rulebook, today).kept_because is None]


async def delete_places(tx: Transaction, places: Sequence[Place]) -> None:
    """Empty ``places``, whether or not they must be kept. Those that are empty already, or do not exist, do no harm."""
    await lock_register(tx)
    for start in range(0, len(places), PLACES_IN_AN_EVENT):
        await _delete(tx, places[start : start + PLACES_IN_AN_EVENT])


async def _delete(tx: Transaction, places: Sequence[Place]) -> None:
    ids = {kind: sorted({p.id for p in places if p.kind is kind}) for kind in PlaceKind}
    contacts = [place for place in places if place.kind is PlaceKind.CONTACT]
    applications = [place for place in places if place.kind is PlaceKind.APPLICATION]
    values, last = await store.empty_contacts(tx, contacts)
    values |= await store.empty_applications(tx, applications)
    values |= await store.empty_mandates(tx, ids[PlaceKind.MANDATE])
    values |= await store.empty_invitations(tx, ids[PlaceKind.INVITATION])
    await store.empty_copies(tx, [place.id for place in places], values)
    await store.note_deletions(tx, places)
    deleted = DataDeleted(
        deletion_id=new_id("del"),
        application_ids=sorted({p.id for p in applications if p.version != ENTRUSTED_PART}),
        representative_ids=ids[PlaceKind.MANDATE],
        former_contacts=[id for id in ids[PlaceKind.CONTACT] if id not in last],
        last_contacts=sorted(last),
        returning_members=await store.members_applied_for(tx, applications),
    )
    await empty_events(tx, deleted)
    await tx.publish(deleted)


async def delete_as_promised(tx: Transaction) -> int:
    """Delete what a person has asked for, once it need not be kept. Returns the number of places."""
    promised = set(await store.list_deletions(tx, waiting=True))
    if not promised:
        return 0
    await lock_register(tx)
    due = [held.place for held in await find_deletable(tx) if held.place in promised]
    await delete_places(tx, due)
    return len(due)


Identity = tuple[Subject | None, str | None]


async def find_personal(db: Reader, subject: Subject | None, address: str | None) -> list[Finding]:
    """All that membership has about a person."""
    places = await _places(db, [(subject, address)])
    return [
        *places.values(),
        *await find_record(db, subject, address),
        *UNSEARCHED,
    ]


async def findings_of(db: Reader, request: DeletionRequest, issuer: Issuer) -> list[Finding]:
    """What an answer would say today. It has the person's acts in one line."""
    identities = request.identities(issuer)
    record = [one for identity in identities for one in await find_record(db, *identity)]
    places = await _places(db, identities)
    return [*places.values(), *(one for one in record if one.kind is not PlaceKind.ACT), *ELSEWHERE]


async def _answer_to(db: Reader, request: DeletionRequest, issuer: Issuer) -> list[Finding]:
    """The findings for the answer. Anybody can name any address, so what only that address finds does not show its unit."""
    findings = await findings_of(db, request, issuer)
    if not request.is_own or request.address is None:
        return findings
    own = await findings_of(db, replace(request, address=None), issuer)
    others = {(one.kind, one.kept_because): without_unit(one) for one in findings if one not in own}
    return [*others.values(), *own]


async def _places(db: Reader, identities: Iterable[Identity]) -> dict[Place, Finding]:
    rulebook, today = await rulebook_in_force(db), await db.read_today()
    return {
        held.place: held.finding(rulebook, today)
        for identity in identities
        for held in await find_held(db, *identity)
    }


async def move_requests(tx: Transaction) -> None:
    """Count the working days again after days were entered. A last day never moves back."""
    rulebook = await rulebook_in_force(tx)
    for request in await running_requests(tx):
        due_on = last_day(civil_day(request.created_at, tx.zone), rulebook)
        if due_on > request.due_on:
            request.due_on, request.version = due_on, request.version + 1
            await save_request(tx, request)


@dataclass(frozen=True, slots=True)
class Requesting:
    """What the caller ``by`` does about requests."""

    tx: Transaction
    by: Actor
    issuer: Issuer

    async def submit(self, subject: Subject | None, address: str | None) -> DeletionRequest:
        """Enter a request, and tell the registrars. Raises AlreadyRequested."""
        tx, own = self.tx, subject_of(self.by)
        if subject == own:
            await store.lock_requests_of(tx, own)
            if await open_requests(tx, Actor(own)):
                raise AlreadyRequested
        rulebook = await rulebook_in_force(tx)
        request = DeletionRequest(
            id=new_id("drq"),
            entered_by=own,
            subject=subject,
            address=address and address.lower(),
            created_at=tx.now,
            due_on=last_day(tx.today, rulebook),
        )
        await save_request(tx, request)
        await tx.publish(DeletionRequested(request_id=request.id, due_on=request.due_on))
        return request

    async def delete(self, request_id: str) -> DeletionRequest:
        """Delete what the record does not need. The last contact of a former unit follows when it is not needed either."""
        tx = self.tx
        await lock_register(tx)
        request = await get_request(tx, request_id, self.by)
        REQUEST.after(request.status, RequestAction.DELETION)
        found = await _places(tx, request.identities(self.issuer))
        findings = await _answer_to(tx, request, self.issuer)
        now = [place for place in found if found[place].kept_because is None]
        later = [place for place in found if found[place].kept_because in PROMISED]
        if now or later:
            await require_approval(tx, _question(request, [found[p] for p in now + later]))
        await delete_places(tx, now)
        await store.note_deletions(tx, later, waiting=True)
        return await self._end(request, RequestAction.DELETION, findings)

    async def close(self, request_id: str, reasons: str) -> DeletionRequest:
        """End a request without a deletion: the person takes it back, or a registrar refuses it."""
        request = await get_request(self.tx, request_id, self.by)
        request.reasons = reasons
        return await self._end(request, RequestAction.CLOSING, [])

    async def _end(
        self, request: DeletionRequest, action: RequestAction, findings: list[Finding]
    ) -> DeletionRequest:
        named = {request.address, request.subject and request.subject.sub}
        request.end(action, self.tx.now, findings)
        await save_request(self.tx, request)
        await store.empty_answers(self.tx, [request.id], {one for one in named if one})
        email = request.subject and self.issuer.address_of(request.subject)
        if email and request.subject != self.by.subject:
            await self.tx.publish(DeletionAnswered(request_id=request.id, email=email))
        return request


def _question(request: DeletionRequest, findings: list[Finding]) -> Question:
    """It is kept for good, so it names places and no person."""
    number = short_id(request.id)
    return Question(
        title=Text(f"删除个人信息（请求{number}）", f"Delete personal data (request {number})"),
        changes=tuple(
            Change(f"place.{one.kind}", Text(one.unit_zh or "", one.unit_en or ""), None)
            for one in findings
        ),
        roles=frozenset({Role.REGISTRAR}),
    )


async def delete_outdated(tx: Transaction) -> int:
    """Delete some of what is older than its term, unless the record needs it. The timer comes again for the rest."""
    rulebooks = await rulebooks_since(tx, tx.now - GRACE)
    if not all(map(has_terms, rulebooks)):
        return 0  # nothing can be outdated, so the register need not be locked
    await lock_register(tx)  # so that nothing comes into use again meanwhile
    held = await find_deletable(tx)
    outdated = (one for one in held if is_outdated_after_grace(one, rulebooks, tx.today))
    due = [one.place for one in outdated][:PLACES_IN_AN_EVENT]
    await delete_places(tx, due)
    return len(due)


async def repeat_deletions(tx: Transaction, listed: Sequence[ListedDeletion]) -> int:
    """Carry out the deletions that a restored database does not know, also of what is still in use there. Promises are renewed.

    A line with ``entered_at`` applies only to the contact that was entered then. Any other line is carried out once.
    """
    exact = [one for one in listed if one.entered_at]
    present = await store.contacts_entered_at(tx, [one.id for one in exact])
    matching = [one for one in exact if present.get(_place_of(one)) == one.entered_at]
    others = [one for one in listed if not one.entered_at]
    missing = {_place_of(one) for one in others if not one.is_promised}
    missing -= set(await list_deletions(tx))
    missing |= {_place_of(one) for one in matching if not one.is_promised}
    await delete_places(tx, sorted(missing))
    promised = [_place_of(one) for one in (*others, *matching) if one.is_promised]
    await note_deletions(tx, promised, waiting=True)
    return len(missing)


def _place_of(listed: ListedDeletion) -> Place:
    return Place(listed.kind, listed.id, listed.version)
