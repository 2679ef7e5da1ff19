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
from shared.db.pending import ask_second
from shared.db.rulebooks import rulebook_in_force, rulebooks_since
from shared.db.transaction import Reading, Work
from shared.kernel.actor import Actor, Issuer, Role, Subject, subject_of
from shared.kernel.ids import new_id, short_id
from shared.kernel.pending import Change, Question
from shared.kernel.personal import GRACE, Finding, ListedDeletion, PlaceKind
from shared.kernel.terms import civil_day
from shared.kernel.text import Text

PLACES_IN_AN_EVENT = 500


async def find_deletable(reading: Reading) -> list[Held]:
    """All personal data that the record does not need."""
    rulebook, today = await rulebook_in_force(reading), await reading.read_today()
    held = await find_held(reading)
    return [one for one in held if one.finding(rulebook, today).kept_because is None]


async def delete_places(work: Work, places: Sequence[Place]) -> None:
    """Empty ``places``, whether or not they must be kept. Those that are empty already, or do not exist, do no harm."""
    await lock_register(work)
    for start in range(0, len(places), PLACES_IN_AN_EVENT):
        await _delete(work, places[start : start + PLACES_IN_AN_EVENT])


async def _delete(work: Work, places: Sequence[Place]) -> None:
    ids = {kind: sorted({p.id for p in places if p.kind is kind}) for kind in PlaceKind}
    contacts = [place for place in places if place.kind is PlaceKind.CONTACT]
    applications = [place for place in places if place.kind is PlaceKind.APPLICATION]
    values, last = await store.empty_contacts(work, contacts)
    values |= await store.empty_applications(work, applications)
    values |= await store.empty_mandates(work, ids[PlaceKind.MANDATE])
    values |= await store.empty_invitations(work, ids[PlaceKind.INVITATION])
    await store.empty_copies(work, [place.id for place in places], values)
    await store.note_deletions(work, places)
    deleted = DataDeleted(
        deletion_id=new_id("del"),
        application_ids=sorted({p.id for p in applications if p.version != ENTRUSTED_PART}),
        representative_ids=ids[PlaceKind.MANDATE],
        former_contacts=[id for id in ids[PlaceKind.CONTACT] if id not in last],
        last_contacts=sorted(last),
        returning_members=await store.members_applied_for(work, applications),
    )
    await empty_events(work, deleted)
    await work.announce(deleted)


async def delete_as_promised(work: Work) -> int:
    """Delete what a person has asked for, once it need not be kept. Returns the number of places."""
    promised = set(await store.list_deletions(work, waiting=True))
    if not promised:
        return 0
    await lock_register(work)
    due = [held.place for held in await find_deletable(work) if held.place in promised]
    await delete_places(work, due)
    return len(due)


Identity = tuple[Subject | None, str | None]


async def find_personal(
    reading: Reading, subject: Subject | None, address: str | None
) -> list[Finding]:
    """All that membership has about a person."""
    places = await _places(reading, [(subject, address)])
    return [
        *places.values(),
        *await find_record(reading, subject, address),
        *UNSEARCHED,
    ]


async def findings_of(reading: Reading, request: DeletionRequest, issuer: Issuer) -> list[Finding]:
    """What an answer would say today. It has the person's acts in one line."""
    identities = request.identities(issuer)
    record = [one for identity in identities for one in await find_record(reading, *identity)]
    places = await _places(reading, identities)
    return [*places.values(), *(one for one in record if one.kind is not PlaceKind.ACT), *ELSEWHERE]


async def _answer_to(reading: Reading, request: DeletionRequest, issuer: Issuer) -> list[Finding]:
    """The findings for the answer. Anybody can name any address, so what only that address finds does not show its unit."""
    findings = await findings_of(reading, request, issuer)
    if not request.is_own or request.address is None:
        return findings
    own = await findings_of(reading, replace(request, address=None), issuer)
    others = {(one.kind, one.kept_because): without_unit(one) for one in findings if one not in own}
    return [*others.values(), *own]


async def _places(reading: Reading, identities: Iterable[Identity]) -> dict[Place, Finding]:
    rulebook, today = await rulebook_in_force(reading), await reading.read_today()
    return {
        held.place: held.finding(rulebook, today)
        for identity in identities
        for held in await find_held(reading, *identity)
    }


async def move_requests(work: Work) -> None:
    """Count the working days again after days were entered. A last day never moves back."""
    rulebook = await rulebook_in_force(work)
    for request in await running_requests(work):
        due_on = last_day(civil_day(request.created_at, work.zone), rulebook)
        if due_on > request.due_on:
            request.due_on, request.version = due_on, request.version + 1
            await save_request(work, request)


@dataclass(frozen=True, slots=True)
class Requesting:
    """What the caller ``by`` does about requests."""

    work: Work
    by: Actor
    issuer: Issuer

    async def submit(self, subject: Subject | None, address: str | None) -> DeletionRequest:
        """Enter a request, and tell the registrars. Raises AlreadyRequested."""
        work, own = self.work, subject_of(self.by)
        if subject == own:
            await store.lock_requests_of(work, own)
            if await open_requests(work, Actor(own)):
                raise AlreadyRequested
        rulebook = await rulebook_in_force(work)
        request = DeletionRequest(
            id=new_id("drq"),
            entered_by=own,
            subject=subject,
            address=address and address.lower(),
            created_at=work.now,
            due_on=last_day(work.today, rulebook),
        )
        await save_request(work, request)
        await work.announce(DeletionRequested(request_id=request.id, due_on=request.due_on))
        return request

    async def delete(self, request_id: str) -> DeletionRequest:
        """Delete what the record does not need. The last contact of a former unit follows when it is not needed either."""
        work = self.work
        await lock_register(work)
        request = await get_request(work, request_id, self.by)
        REQUEST.after(request.status, RequestAction.DELETION)
        found = await _places(work, request.identities(self.issuer))
        findings = await _answer_to(work, request, self.issuer)
        now = [place for place in found if found[place].kept_because is None]
        later = [place for place in found if found[place].kept_because in PROMISED]
        if now or later:
            await ask_second(work, _question(request, [found[p] for p in now + later]))
        await delete_places(work, now)
        await store.note_deletions(work, later, waiting=True)
        return await self._end(request, RequestAction.DELETION, findings)

    async def close(self, request_id: str, reasons: str) -> DeletionRequest:
        """End a request without a deletion: the person takes it back, or a registrar refuses it."""
        request = await get_request(self.work, request_id, self.by)
        request.reasons = reasons
        return await self._end(request, RequestAction.CLOSING, [])

    async def _end(
        self, request: DeletionRequest, action: RequestAction, findings: list[Finding]
    ) -> DeletionRequest:
        named = {request.address, request.subject and request.subject.sub}
        request.end(action, self.work.now, findings)
        await save_request(self.work, request)
        await store.empty_answers(self.work, [request.id], {one for one in named if one})
        email = request.subject and self.issuer.address_of(request.subject)
        if email and request.subject != self.by.subject:
            await self.work.announce(DeletionAnswered(request_id=request.id, email=email))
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


async def delete_outdated(work: Work) -> int:
    """Delete some of what is older than its term, unless the record needs it. The timer comes again for the rest."""
    rulebooks = await rulebooks_since(work, work.now - GRACE)
    if not all(map(has_terms, rulebooks)):
        return 0  # nothing can be outdated, so the register need not be locked
    await lock_register(work)  # so that nothing comes into use again meanwhile
    held = await find_deletable(work)
    outdated = (one for one in held if is_outdated_after_grace(one, rulebooks, work.today))
    due = [one.place for one in outdated][:PLACES_IN_AN_EVENT]
    await delete_places(work, due)
    return len(due)


async def repeat_deletions(work: Work, listed: Sequence[ListedDeletion]) -> int:
    """Carry out the deletions that a restored database does not know, also of what is still in use there. Promises are renewed.

    A line with ``entered_at`` applies only to the contact that was entered then. Any other line is carried out once.
    """
    exact = [one for one in listed if one.entered_at]
    present = await store.contacts_entered_at(work, [one.id for one in exact])
    matching = [one for one in exact if present.get(_place_of(one)) == one.entered_at]
    others = [one for one in listed if not one.entered_at]
    missing = {_place_of(one) for one in others if not one.is_promised}
    missing -= set(await list_deletions(work))
    missing |= {_place_of(one) for one in matching if not one.is_promised}
    await delete_places(work, sorted(missing))
    promised = [_place_of(one) for one in (*others, *matching) if one.is_promised]
    await note_deletions(work, promised, waiting=True)
    return len(missing)


def _place_of(listed: ListedDeletion) -> Place:
    return Place(listed.kind, listed.id, listed.version)
