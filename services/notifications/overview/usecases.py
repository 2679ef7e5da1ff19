"""Follows days off and deletions of personal data, and forwards notices for former members (Art. 19, 22, 28).

An answer reaches a former member at its last contact address, and its successor in the inbox.
"""

from dataclasses import replace
from email.utils import parseaddr

from services.notifications.circulars.domain.circular import next_reminder
from services.notifications.circulars.store import circulars, reach
from services.notifications.circulars.store.blocking import notice_about
from services.notifications.circulars.usecases.circulars import ask_to_acknowledge
from services.notifications.mail.store import emails, last_contacts
from services.notifications.mail.usecases.email_queue import tell_of_unreached
from services.notifications.notices.domain.announcement import Announcement
from services.notifications.notices.store.notices import names_of
from services.notifications.notices.wording import (
    AFTER_EXIT_EMAIL,
    TEMPLATES,
    audience_of,
    email_parts,
)
from services.notifications.overview import store
from services.notifications.overview.store import circulars_ending_on, set_last_day
from services.notifications.petitions import store as petitions
from shared.contracts.amendments import DaysEntered
from shared.contracts.base import Event
from shared.contracts.cases import ResultPublished
from shared.contracts.membership import DataDeleted
from shared.contracts.notifications import (
    NotificationsActAdvanced,
    PetitionAdvanced,
    PetitionCorrected,
    PetitionersListed,
)
from shared.db.erasing import empty_events
from shared.db.pending import move_pending
from shared.db.personal import former_among, publish_if_new
from shared.db.rulebooks import rulebook_in_force, save_days_off
from shared.db.transaction import Transaction
from shared.kernel.actor import Issuer
from shared.kernel.ids import ID_DIGITS, new_id


async def with_successors(tx: Transaction, event: Event, news: Announcement) -> Announcement:
    """Address news of a petition also to the successors of its unit. The events of cases name them already."""
    if not isinstance(event, PetitionAdvanced | PetitionCorrected):
        return news
    units = (event.member_id, *await petitions.successors_in(tx, event.petition_id))
    return replace(news, audience=replace(news.audience, member_ids=units))


async def write_after_exit(
    tx: Transaction, event: Event, issuer: Issuer | None, sender: str
) -> None:
    """Send the notice about ``event`` to the last contact address of each unit that it concerns and that has left.

    The letter has the answer to a petition, because nobody may be left to sign in. Of a case, e-mail has only the title.
    """
    units = await last_contacts.left_among(tx, await _concerned(tx, event))
    if not units:
        return
    notice = await notice_about(tx, event.aggregate_id, event.type, tx.event_id)
    fields = {"title": notice.title, "contact": parseaddr(sender)[1], "answer": None}
    if isinstance(event, PetitionAdvanced | PetitionCorrected):
        petition = await petitions.get_petition(tx, id=event.petition_id)
        is_forwarded = isinstance(event, PetitionAdvanced) and event.department is not None
        fields |= {"petition": event.title, "answer": None if is_forwarded else petition.answer}
    names = await names_of(tx, units)
    due_at = (await rulebook_in_force(tx)).office_time(tx.now, tx.zone)
    addresses = await last_contacts.addresses_for(tx, notice.id, units, issuer)
    await tell_of_unreached(tx, [unit for unit in units if unit not in addresses])
    for unit, address in addresses.items():
        if address and not await emails.has_last_email(tx, notice.id, unit, address):
            texts = email_parts(AFTER_EXIT_EMAIL, tx.zone, fields | names[unit])
            whose = {"member_id": unit, "notice_id": notice.id}
            await emails.add_email(tx, new_id("ltr"), address, texts, notice.link, due_at, **whose)


async def _concerned(tx: Transaction, event: Event) -> list[str]:
    if isinstance(event, ResultPublished):
        return [event.member_id] if event.member_id else []
    if isinstance(event, PetitionAdvanced | PetitionCorrected):
        return [event.member_id, *await petitions.successors_in(tx, event.petition_id)]
    return list(audience_of(event, TEMPLATES[event.type].to).member_ids)


async def follow_days(tx: Transaction, event: DaysEntered) -> None:
    """Keep the days, and move running last days off them. Members that have not acknowledged a circular hear the new one."""
    moves = await save_days_off(tx, event)
    rulebook = await rulebook_in_force(tx)
    for id in await circulars_ending_on(tx, list(moves)):
        circular = await circulars.lock_circular(tx, id)
        awaited = await reach.get_awaited(tx, id)
        last_day = moves[awaited.due_on]
        await set_last_day(tx, awaited.notice_id, last_day)
        if circular.remind_on is not None:  # else nobody is to be reminded, as of a blocked text
            circular.remind_on = next_reminder(last_day, tx.today, rulebook)
            await circulars.save_circular(tx, circular)
            await ask_to_acknowledge(tx, circular, await reach.get_awaited(tx, id))
    await move_pending(tx, NotificationsActAdvanced, moves)


LIST_ID = f"fup_{'0' * ID_DIGITS}"


async def delete_copies(tx: Transaction, event: DataDeleted) -> None:
    """Remove what events, letters, notices and logs repeat of it. The hashes of notices stay in the public log."""
    await store.empty_names_of_returns(tx, event.returning_members)
    await empty_events(tx, event)
    await store.delete_contacts(tx, event.last_contacts)
    await store.empty_former_contacts(tx, [*event.former_contacts, *event.last_contacts])
    await store.empty_texts(tx, event.application_ids, event.representative_ids)


async def list_petitioners(tx: Transaction) -> int:
    """Announce the former units with an open petition, if they have changed. Their last addresses are still needed."""
    units = await former_among(tx, await store.units_with_open_petitions(tx))
    return await publish_if_new(tx, PetitionersListed(list_id=LIST_ID, units=units))
