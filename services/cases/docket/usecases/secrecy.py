"""Checks that texts written by officers do not reveal confidential unit names to their readers (Art. 22)."""

from collections.abc import Collection
from typing import Any

from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.secrecy import READ_BY_ALL_MEMBERS, check_names, hides_respondent
from services.cases.docket.domain.succession import successors_in
from services.cases.docket.store.matters import reporters_in
from services.cases.docket.store.roster import names_of
from services.cases.docket.store.senders import reported_in_file_of, senders_in
from shared.db.transaction import Transaction


async def check_secrecy(
    tx: Transaction, matter: Matter, action: Action, readers: Collection[Capacity], content: Any
) -> None:
    """Raise ``NamesSecretUnit`` if ``content`` names a reporter, a respondent's successor, or a confidential
    respondent.

    ``readers`` are the capacities that can see the new entry. A reporter may be named in an entry addressed to that
    reporter. If a case concerns an abusive report, members must not learn which unit was reported. The name and address
    of a person who reported by letter are never disclosed to others.
    """
    # A file is a case with its reports. The source is the matter that led to this one, and may be in another file.
    reporters = await reporters_in(tx, [matter.file_id], matter.source_id)
    reading_units = {
        participant.holder
        for participant in matter.participants
        if participant.is_unit and participant.capacity in readers
    }

    secret = reporters - reading_units
    if action in READ_BY_ALL_MEMBERS:
        # These units became respondents only because the accused unit merged into them.
        secret |= successors_in(matter)
    if hides_respondent(matter, action):
        secret |= {
            participant.holder
            for participant in matter.participants
            if participant.capacity is Capacity.RESPONDENT
        }
    if action in READ_BY_ALL_MEMBERS and matter.source_id:
        # In a case about an abusive report, the source is that report: hide the unit that it accused.
        secret |= await reported_in_file_of(tx, matter.source_id) - reading_units

    await check_unit_names(tx, secret, reading_units - secret, content)
    await _check_sender_details(tx, matter, content, secret_units=secret)


async def _check_sender_details(
    tx: Transaction, matter: Matter, content: Any, *, secret_units: Collection[str]
) -> None:
    """Raise ``NamesSecretUnit`` if ``content`` has the name or street of the postal sender of a related report."""
    senders = await senders_in(tx, matter.file_id, matter.source_id)
    own_sender = senders.pop(matter.id, None)
    secrets = {secret for sender in senders.values() for secret in sender.secrets}
    if not secrets:
        return

    unit_names = await names_of(tx, [unit for unit in matter.units if unit not in secret_units])
    known_names = set[str]().union(*unit_names.values())
    if own_sender:
        known_names |= own_sender.secrets
    check_names(content, secret=secrets, known=known_names)


async def check_unit_names(
    tx: Transaction, secret: Collection[str], known: Collection[str], content: Any
) -> None:
    """Raise ``NamesSecretUnit`` if ``content`` contains a name of one of the ``secret`` units.

    ``secret`` and ``known`` are unit ids; ``known`` lists the units that the readers already know.
    """
    if not secret:
        return

    names = await names_of(tx, [*secret, *known])
    check_names(
        content,
        secret=set().union(*(names[unit] for unit in secret)),
        known=set().union(*(names[unit] for unit in known)),
    )
