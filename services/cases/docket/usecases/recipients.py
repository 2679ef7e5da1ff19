"""Finds the officers and mediators who may be e-mailed about a matter, and avoids e-mailing them twice."""

from dataclasses import dataclass
from hashlib import sha256

from services.cases.docket.domain.lifecycle import HANDLERS, Capacity
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.procedures import DISPUTE
from services.cases.docket.store.alerts import is_notification_published
from services.cases.docket.store.matters import get_matter
from services.cases.docket.store.sign_ins import signed_in_with
from shared.contracts.base import Event
from shared.contracts.cases import AccountReminded, OfficerReminded
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Role, Subject, subject_of
from shared.kernel.addresses import is_mail_address
from shared.kernel.errors import NotFound
from shared.kernel.ids import ID_DIGITS
from shared.stores.officers.officers import find_officer_copy, known_officers


@dataclass(frozen=True, slots=True)
class Recipient:
    """An officer or mediator to be e-mailed. ``address`` is None if their account is no e-mail address."""

    subject: Subject
    address: str | None

    def reminder(self, turn_id: str) -> OfficerReminded | AccountReminded:
        if self.address:
            return OfficerReminded(turn_id=turn_id, email=self.address)
        return AccountReminded(turn_id=turn_id, issuer=self.subject.issuer, sub=self.subject.sub)

    def __str__(self) -> str:
        return self.address or str(self.subject)


async def addresses_of_staff(
    tx: Transaction, matter_id: str, *left_out: Subject | str | None
) -> set[str]:
    """Return the e-mail addresses of ``staff_of`` a matter."""
    return {person.address for person in await staff_of(tx, matter_id, *left_out) if person.address}


async def staff_of(
    tx: Transaction, matter_id: str, *left_out: Subject | str | None
) -> set[Recipient]:
    """Return the case officers, or in a dispute the mediators, who can see a matter.

    With an external identity provider, they are those who have signed in with the role, or have a part in the file. A
    dispute concerns all mediators only while it has none.
    """
    matter = await get_matter(tx, matter_id, None)
    file = await get_file_of(tx, matter)
    role = Role.MEDIATOR if matter.procedure is DISPUTE else Role.CASE_OFFICER

    people = {
        holder
        for capacity in HANDLERS
        for holder in matter.holders_of(capacity) + file.holders_of(capacity)
    }
    if role is Role.CASE_OFFICER or matter.holders_of(Capacity.MEDIATOR_POOL):
        people |= {str(officer.subject) for officer in await known_officers(tx)}
        people |= await signed_in_with(tx, role)

    recipients = set()
    for person in people - set(map(str, left_out)):
        officer = Actor(Subject.parse(person), frozenset({role}))
        if recipient := await _recipient_if_visible(tx, officer, matter_id):
            recipients.add(recipient)
    return recipients


async def get_file_of(tx: Transaction, matter: Matter) -> Matter:
    """Return the case to which a matter belongs, or else the matter itself."""
    return matter if matter.file_id == matter.id else await get_matter(tx, matter.file_id, None)


async def handler_as_actor(tx: Transaction, holder: str, role: Role) -> Actor:
    """Return an assigned person as a caller with ``role``, or as an external person if they were appointed as one."""
    subject = Subject.parse(holder)
    officer = await find_officer_copy(tx, subject)
    if officer and officer.only_case and role not in (officer.roles or ()):
        return Actor(subject, only_case=officer.only_case)
    return Actor(subject, frozenset({role}))


async def address_if_visible(tx: Transaction, person: Actor, matter_id: str) -> str | None:
    """Return an officer's e-mail address, or None if they have none, are known to lack the role or cannot see the
    matter.
    """
    recipient = await _recipient_if_visible(tx, person, matter_id)
    return recipient.address if recipient else None


async def _recipient_if_visible(tx: Transaction, person: Actor, matter_id: str) -> Recipient | None:
    subject = subject_of(person)
    officer = await find_officer_copy(tx, subject)
    if officer is None:
        if not any([str(subject) in await signed_in_with(tx, role) for role in person.roles]):
            return None
    elif officer.roles is not None and not person.roles.issubset(officer.roles):
        return None

    try:
        await get_matter(tx, matter_id, person)
    except NotFound:
        return None

    account = officer.account if officer else subject.sub
    return Recipient(subject, account if is_mail_address(account) else None)


def turn_id_for(*occasion: object) -> str:
    """Return the id of a notification, which is the same whenever the occasion is the same."""
    digest = sha256(" ".join(map(str, occasion)).encode()).hexdigest()
    return f"trn_{digest[:ID_DIGITS]}"


async def publish_once(tx: Transaction, event: Event) -> None:
    """Publish a notification, unless one with the same id has been published."""
    if not await is_notification_published(tx, event.aggregate_id):
        await tx.publish(event)
