"""Deletion of personal data and all its copies: on request, after a retention period, and again after a restore.

A deletion on request needs the approval of two registrars.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from services.membership.personal_data.domain import (
    DEFERRED_DELETION_REASONS,
    ENTRUSTED_PART,
    GENERIC_FINDINGS,
    REQUEST,
    UNSEARCHABLE_FINDINGS,
    DataLocation,
    DeletionRequest,
    HeldData,
    RequestAction,
    has_retention_periods,
    is_past_retention_and_grace,
    response_deadline,
    without_unit,
)
from services.membership.personal_data.errors import AlreadyRequested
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
from services.membership.personal_data.store.held import find_held_data, find_permanent_data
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
    for start in range(0, len(places), MAX_LOCATIONS_PER_EVENT):
        await _erase_batch(tx, places[start : start + MAX_LOCATIONS_PER_EVENT])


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
        former_contacts=[
            member_id
            for member_id in ids_by_kind[PlaceKind.CONTACT]
            if member_id not in last_contact_ids
        ],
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


async def find_personal(
    db: Reader, subject: Subject | None, address: str | None
) -> list[PersonalDataFinding]:
    """Return all personal data that the membership service stores for an account or e-mail address."""
    places = await _findings_by_location(db, [(subject, address)])
    return [
        *places.values(),
        *await find_permanent_data(db, subject, address),
        *UNSEARCHABLE_FINDINGS,
    ]


async def findings_of(
    db: Reader, request: DeletionRequest, issuer: Issuer
) -> list[PersonalDataFinding]:
    """Return each record that holds the person's data today, with any reason to retain it.

    The person's audit log entries are not listed individually, but covered by a single generic finding.
    """
    identities = request.identities(issuer)
    permanent = [
        finding for identity in identities for finding in await find_permanent_data(db, *identity)
    ]
    places = await _findings_by_location(db, identities)
    return [
        *places.values(),
        *(finding for finding in permanent if finding.kind is not PlaceKind.ACT),
        *GENERIC_FINDINGS,
    ]


async def _response_findings(
    db: Reader, request: DeletionRequest, issuer: Issuer
) -> list[PersonalDataFinding]:
    """Return the findings to store as the response to a deletion request.

    Anyone can claim any e-mail address. If the person submitted the request, findings that match only the claimed
    address therefore do not reveal their unit.
    """
    findings = await findings_of(db, request, issuer)
    if not request.is_own or request.address is None:
        return findings

    account_findings = await findings_of(db, replace(request, address=None), issuer)
    address_findings = {
        (finding.kind, finding.kept_because): without_unit(finding)
        for finding in findings
        if finding not in account_findings
    }
    return [*address_findings.values(), *account_findings]


async def _findings_by_location(
    db: Reader, identities: Iterable[Identity]
) -> dict[DataLocation, PersonalDataFinding]:
    rulebook = await rulebook_in_force(db)
    today = await db.read_today()
    return {
        held.place: held.finding(rulebook, today)
        for identity in identities
        for held in await find_held_data(db, *identity)
    }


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

    async def delete(self, request_id: str) -> DeletionRequest:
        """Carry out a deletion request by erasing the person's data that does not have to be retained.

        The last contact details of a former member are erased later, once they are no longer needed.
        """
        tx = self.tx
        await lock_register(tx)
        request = await get_request(tx, request_id, self.by)
        REQUEST.after(request.status, RequestAction.DELETION)  # Raises if the request has ended.

        by_location = await _findings_by_location(tx, request.identities(self.issuer))
        findings = await _response_findings(tx, request, self.issuer)
        erasable = [place for place, finding in by_location.items() if finding.kept_because is None]
        deferred = [
            place
            for place, finding in by_location.items()
            if finding.kept_because in DEFERRED_DELETION_REASONS
        ]
        if erasable or deferred:
            to_approve = [by_location[place] for place in erasable + deferred]
            # This returns even if approval is pending. The route then rolls back, and runs this again once approved.
            await require_approval(tx, _approval_summary(request, to_approve))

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
    request: DeletionRequest, findings: list[PersonalDataFinding]
) -> ApprovalQuestion:
    """Build the summary of a deletion that a second registrar is asked to approve.

    The summary is stored permanently, so it lists only the locations of the data and does not name the person.
    """
    number = short_id(request.id)
    return ApprovalQuestion(
        title=Text(f"删除个人信息（请求{number}）", f"Delete personal data (request {number})"),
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
    once. Returns the number of locations erased.
    """
    dated = [deletion for deletion in listed if deletion.entered_at]
    recorded_at = await contacts_entered_at(tx, [deletion.id for deletion in dated])
    matching = [
        deletion
        for deletion in dated
        if recorded_at.get(_place_of(deletion)) == deletion.entered_at
    ]
    undated = [deletion for deletion in listed if not deletion.entered_at]

    # A promised deletion is a deferred one: the data stays for as long as it must be retained.
    missing = {_place_of(deletion) for deletion in undated if not deletion.is_promised}
    missing -= set(await list_deletions(tx))
    missing |= {_place_of(deletion) for deletion in matching if not deletion.is_promised}
    await erase_locations(tx, sorted(missing))

    deferred = [_place_of(deletion) for deletion in (*undated, *matching) if deletion.is_promised]
    await record_deletions(tx, deferred, waiting=True)
    return len(missing)


def _place_of(listed: ListedDeletion) -> DataLocation:
    return DataLocation(listed.kind, listed.id, listed.version)
