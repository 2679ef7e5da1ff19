"""Deletion of personal data and all its copies: on request, after a retention period, and again after a restore.

A deletion on request needs the approval of two registrars.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from services.membership.personal_data.domain.contacts import answer_lines
from services.membership.personal_data.domain.held import (
    DEFERRED_DELETION_REASONS,
    EMAIL,
    ENTRUSTED_PART,
    DataLocation,
    HeldData,
    has_retention_periods,
    is_past_retention_and_grace,
)
from services.membership.personal_data.domain.people import FoundData
from services.membership.personal_data.domain.requests import (
    GENERIC_FINDINGS,
    REQUEST,
    UNKNOWN_PERSON_FINDING,
    UNSEARCHABLE_FINDINGS,
    DeletionRequest,
    RequestAction,
    response_deadline,
    without_unit,
)
from services.membership.personal_data.errors import (
    AlreadyRequested,
    PersonNotChosen,
    PersonNotListed,
)
from services.membership.personal_data.store.contacts import find_contact_versions
from services.membership.personal_data.store.erasure import (
    contacts_entered_at,
    erase_applications,
    erase_contacts,
    erase_copies,
    erase_invitations,
    erase_mandate_names,
    erase_stored_responses,
    list_deletions,
    members_applied_for,
    record_deletions,
)
from services.membership.personal_data.store.held import (
    find_held_data,
    find_permanent_data,
    find_records,
)
from services.membership.personal_data.store.requests import (
    get_request,
    lock_requests_of,
    lock_running_requests,
    open_requests,
    save_request,
)
from services.membership.register.usecases import lock_register
from shared.contracts.membership_deletions import DataDeleted, DeletionAnswered, DeletionRequested
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor, Issuer, Role, Subject, subject_of
from shared.kernel.ids import new_id, short_id
from shared.kernel.pending import ApprovalQuestion, RequestedChange
from shared.kernel.personal import (
    RETENTION_GRACE_PERIOD,
    ListedDeletion,
    PersonalDataFinding,
    PlaceKind,
)
from shared.kernel.text import Text
from shared.kernel.time_limits import civil_day
from shared.stores.approvals.pending import require_approval
from shared.stores.personal_data.erasing import redact_events
from shared.stores.rulebook.rulebooks import rulebook_in_force, rulebooks_since

MAX_LOCATIONS_PER_EVENT = 500


async def find_deletable(db: Reader) -> list[HeldData]:
    """Return all stored personal data that does not have to be retained."""
    rulebook = await rulebook_in_force(db)
    today = await db.read_today()
    held_data = await find_held_data(db)
    return [held for held in held_data if held.finding(rulebook, today).kept_because is None]


async def erase_locations(tx: Transaction, places: Sequence[DataLocation]) -> None:
    """Erase the personal data at the given locations, without checking whether it must be retained.

    Locations that are already erased or do not exist are harmless.
    """
    await lock_register(tx)
    parts = [part for place in places for part in place.parts]
    for start in range(0, len(parts), MAX_LOCATIONS_PER_EVENT):
        await _erase_batch(tx, parts[start : start + MAX_LOCATIONS_PER_EVENT])


async def _erase_batch(tx: Transaction, places: Sequence[DataLocation]) -> None:
    """Erase the data at ``places`` and its copies, add them to the deletion list, and tell the other services."""
    ids_by_kind = {
        kind: sorted({place.id for place in places if place.kind is kind}) for kind in PlaceKind
    }
    contacts = [place for place in places if place.kind is PlaceKind.CONTACT]
    applications = [place for place in places if place.kind is PlaceKind.APPLICATION]

    erased_values, last_contact_ids = await erase_contacts(tx, contacts)
    erased_values |= await erase_applications(tx, applications)
    erased_values |= await erase_mandate_names(tx, ids_by_kind[PlaceKind.MANDATE])
    erased_values |= await erase_invitations(tx, ids_by_kind[PlaceKind.INVITATION])
    await erase_copies(tx, [place.id for place in places], erased_values)
    await record_deletions(tx, places)

    event = DataDeleted(
        deletion_id=new_id("del"),
        # For an application, ``version`` says which part of it is erased.
        application_ids=sorted(
            {place.id for place in applications if place.version != ENTRUSTED_PART}
        ),
        representative_ids=ids_by_kind[PlaceKind.MANDATE],
        former_contacts=sorted(
            {place.id for place in contacts if place.field == EMAIL} - last_contact_ids
        ),
        last_contacts=sorted(last_contact_ids),
        returning_members=await members_applied_for(tx, applications),
    )
    await redact_events(tx, event)
    await tx.publish(event)


async def delete_as_promised(tx: Transaction) -> int:
    """Carry out the deferred deletions whose data no longer has to be retained.

    These deletions were requested earlier by the people concerned. Returns the number of locations erased.
    """
    deferred = set(await list_deletions(tx, waiting=True))
    if not deferred:
        return 0

    await lock_register(tx)
    due = [held.place for held in await find_deletable(tx) if held.place in deferred]
    await erase_locations(tx, due)
    return len(due)


Identity = tuple[Subject | None, str | None]


async def _search(
    db: Reader, identities: Sequence[Identity], chosen: Sequence[str] | None = None
) -> FoundData:
    records = {
        held.place: held for identity in identities for held in await find_records(db, *identity)
    }
    addresses = {address for _, address in identities if address}
    member_ids = {held.member_id for held in records.values() if held.member_id}
    versions = await find_contact_versions(db, addresses, member_ids)
    return FoundData(addresses, list(records.values()), versions, chosen)


async def search_for(db: Reader, request: DeletionRequest, issuer: Issuer) -> FoundData:
    """Return what is stored under the account and the address of a request."""
    return await _search(db, request.identities(issuer), request.people)


async def find_personal(
    db: Reader, subject: Subject | None, address: str | None
) -> list[PersonalDataFinding]:
    """Return all personal data that the membership service stores for an account or e-mail address.

    The names and phone numbers at a shared mailbox are left out, because any of its users can sign in with it.
    """
    identities = [(subject, address)]
    found = await _search(db, identities)
    return [*await _findings(db, identities, found), *UNSEARCHABLE_FINDINGS]


async def findings_of(
    db: Reader, request: DeletionRequest, issuer: Issuer, found: FoundData
) -> list[PersonalDataFinding]:
    """Return each record that holds the person's data today, with any reason to retain it.

    The person's audit log entries are not listed individually, but covered by a single generic finding.
    """
    findings = await _findings(db, request.identities(issuer), found)
    return [
        *(finding for finding in findings if finding.kind is not PlaceKind.ACT),
        *GENERIC_FINDINGS,
    ]


async def _findings(
    db: Reader, identities: Sequence[Identity], found: FoundData
) -> list[PersonalDataFinding]:
    permanent = [
        finding
        for identity in identities
        for finding in await find_permanent_data(db, *identity)
        if not found.names_another(finding)
    ]
    listed = {(finding.kind, finding.path, finding.values.get("name")) for finding in permanent}
    other_roles = [
        role
        for role in found.other_roles()
        if (role.kind, role.path, role.values["name"]) not in listed
    ]

    return [
        *answer_lines(await _findings_by_location(db, found)),
        *([UNKNOWN_PERSON_FINDING] if found.awaits_choice else []),
        *other_roles,
        *permanent,
    ]


async def _response_findings(
    db: Reader, request: DeletionRequest, issuer: Issuer, found: FoundData
) -> list[PersonalDataFinding]:
    """Return the findings to store as the response to a deletion request.

    Anyone can claim any e-mail address. If the person submitted the request, findings that match only the claimed
    address therefore do not reveal their unit.
    """
    findings = await findings_of(db, request, issuer, found)
    if not request.is_own or request.address is None:
        return findings

    by_account = replace(request, address=None)
    account_findings = await findings_of(
        db, by_account, issuer, await search_for(db, by_account, issuer)
    )
    address_findings = {
        (finding.kind, finding.kept_because, finding.fields): without_unit(finding)
        for finding in findings
        if finding not in account_findings
    }
    return [
        *address_findings.values(),
        *(finding for finding in findings if finding in account_findings),
    ]


async def _findings_by_location(
    db: Reader, found: FoundData
) -> dict[DataLocation, PersonalDataFinding]:
    rulebook = await rulebook_in_force(db)
    today = await db.read_today()
    return {held.place: held.finding(rulebook, today) for held in found.own_data()}


async def postpone_request_deadlines(tx: Transaction) -> None:
    """Recalculate the deadlines of open deletion requests after the calendar of non-working days has changed.

    A deadline is never moved to an earlier date.
    """
    rulebook = await rulebook_in_force(tx)
    for request in await lock_running_requests(tx):
        due_on = response_deadline(civil_day(request.created_at, tx.zone), rulebook)
        if due_on > request.due_on:
            request.due_on = due_on
            request.version += 1
            await save_request(tx, request)


@dataclass(frozen=True, slots=True)
class DeletionRequestActions:
    """The operations on personal data deletion requests, performed by the caller ``by``."""

    tx: Transaction
    by: Actor
    issuer: Issuer

    async def submit(self, subject: Subject | None, address: str | None) -> DeletionRequest:
        """Create a deletion request and notify the registrars.

        Raises ``AlreadyRequested`` if the caller requests the deletion of their own data and already has an open
        request.
        """
        tx = self.tx
        caller = subject_of(self.by)
        if subject == caller:
            await lock_requests_of(tx, caller)
            # Query without the caller's roles, so that a registrar also finds only their own requests.
            if await open_requests(tx, Actor(caller)):
                raise AlreadyRequested

        rulebook = await rulebook_in_force(tx)
        request = DeletionRequest(
            id=new_id("drq"),
            entered_by=caller,
            subject=subject,
            address=None if address is None else address.lower(),
            created_at=tx.now,
            due_on=response_deadline(tx.today, rulebook),
        )

        await save_request(tx, request)
        await tx.publish(DeletionRequested(request_id=request.id, due_on=request.due_on))
        return request

    async def choose_people(self, request_id: str, ids: Sequence[str]) -> DeletionRequest:
        """Record which of the contact persons at a shared mailbox the request concerns. Raises ``PersonNotListed``."""
        request = await get_request(self.tx, request_id, self.by)
        REQUEST.after(request.status, RequestAction.PERSON)  # Raises if the request has ended.

        found = await search_for(self.tx, request, self.issuer)
        if not set(ids) <= {id for person in found.people for id in person.ids}:
            raise PersonNotListed

        request.people = list(ids)
        request.version += 1
        await save_request(self.tx, request)
        return request

    async def delete(self, request_id: str) -> DeletionRequest:
        """Carry out a deletion request by erasing the person's data that does not have to be retained.

        The last contact details of a former member are erased later, once they are no longer needed. Raises
        ``PersonNotChosen``.
        """
        tx = self.tx
        await lock_register(tx)
        request = await get_request(tx, request_id, self.by)
        REQUEST.after(request.status, RequestAction.DELETION)  # Raises if the request has ended.

        found = await search_for(tx, request, self.issuer)
        if found.awaits_choice:
            raise PersonNotChosen

        by_location = await _findings_by_location(tx, found)
        findings = await _response_findings(tx, request, self.issuer, found)
        erasable = [place for place, finding in by_location.items() if finding.kept_because is None]
        deferred = [
            place
            for place, finding in by_location.items()
            if finding.kept_because in DEFERRED_DELETION_REASONS
        ]
        if erasable or deferred:
            to_approve = answer_lines({place: by_location[place] for place in erasable + deferred})
            # This returns even if approval is pending. The route then rolls back, and runs this again once approved.
            await require_approval(tx, _approval_summary(request, found, to_approve))

        await erase_locations(tx, erasable)
        await record_deletions(tx, deferred, waiting=True)
        return await self._end(request, RequestAction.DELETION, findings)

    async def close(self, request_id: str, reasons: str) -> DeletionRequest:
        """Close a deletion request without deleting data, because the person withdraws it or a registrar refuses it."""
        request = await get_request(self.tx, request_id, self.by)
        request.reasons = reasons
        return await self._end(request, RequestAction.CLOSING, [])

    async def _end(
        self, request: DeletionRequest, action: RequestAction, findings: list[PersonalDataFinding]
    ) -> DeletionRequest:
        """End a request, and remove the person's account and address from the stored responses about it.

        A person who submitted their own request is e-mailed if someone else ends it.
        """
        account = request.subject.sub if request.subject else None
        personal_values = {value for value in (request.address, account) if value}

        request.end(action, self.tx.now, findings)
        await save_request(self.tx, request)
        await erase_stored_responses(self.tx, [request.id], personal_values)

        email = self.issuer.email_of(request.subject) if request.subject else None
        if email and request.subject != self.by.subject:
            await self.tx.publish(DeletionAnswered(request_id=request.id, email=email))
        return request


def _approval_summary(
    request: DeletionRequest, found: FoundData, findings: list[PersonalDataFinding]
) -> ApprovalQuestion:
    """Build the summary of a deletion that a second registrar is asked to approve.

    The summary is stored permanently, so it lists only the locations of the data and does not name the person. The
    people chosen at a shared mailbox are given by number, so that an approval does not cover another choice.
    """
    number = short_id(request.id)
    chosen = [
        str(position)
        for position, person in enumerate(found.people, start=1)
        if found.is_chosen(person)
    ]
    person_zh = f"，第{'、'.join(chosen)}位联系人" if chosen else ""
    person_en = f", contact person {', '.join(chosen)}" if chosen else ""

    return ApprovalQuestion(
        title=Text(
            f"删除个人信息（请求{number}{person_zh}）",
            f"Delete personal data (request {number}{person_en})",
        ),
        changes=tuple(
            RequestedChange(
                f"place.{finding.kind}", Text(finding.unit_zh or "", finding.unit_en or ""), None
            )
            for finding in findings
        ),
        roles=frozenset({Role.REGISTRAR}),
    )


async def delete_outdated(tx: Transaction) -> int:
    """Erase one batch of personal data whose retention period has expired, and return the number of locations erased.

    Data that must still be retained for another reason is skipped. Later runs of the timer erase the remaining batches.
    """
    rulebooks = await rulebooks_since(tx, tx.now - RETENTION_GRACE_PERIOD)
    if not all(map(has_retention_periods, rulebooks)):
        return 0  # Nothing can have expired, so avoid locking the register.

    await lock_register(tx)  # Prevent the data from coming back into use during the deletion.
    deletable = await find_deletable(tx)
    outdated = (
        held for held in deletable if is_past_retention_and_grace(held, rulebooks, tx.today)
    )
    due = [held.place for held in outdated][:MAX_LOCATIONS_PER_EVENT]
    await erase_locations(tx, due)
    return len(due)


async def repeat_deletions(tx: Transaction, listed: Sequence[ListedDeletion]) -> int:
    """Reapply the personal data deletions that are missing from a database restored from a backup.

    Data is erased even if it is still in use in the restored database, and deferred deletions are recorded again. An
    entry with ``entered_at`` applies only to the contact details recorded at that time. Any other entry is applied only
    once. Returns the number of records erased.
    """
    recorded_at = await contacts_entered_at(
        tx, [deletion.id for deletion in listed if deletion.entered_at]
    )
    already_deleted = set(await list_deletions(tx))

    missing = set()
    deferred = set()
    for deletion in listed:
        for place in DataLocation(
            deletion.kind, deletion.id, deletion.version, deletion.field
        ).parts:
            if deletion.entered_at and recorded_at.get(place) != deletion.entered_at:
                continue
            if deletion.is_promised:  # The data stays for as long as it must be retained.
                deferred.add(place)
            elif deletion.entered_at or place not in already_deleted:
                missing.add(place)

    await erase_locations(tx, sorted(missing))
    await record_deletions(tx, sorted(deferred), waiting=True)
    return len({place.record for place in missing})
