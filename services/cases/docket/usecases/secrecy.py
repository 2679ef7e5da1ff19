"""Checks that the texts and files of officers do not reveal confidential names to their readers (Art. 22)."""

from collections.abc import Collection, Sequence
from typing import Any

from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.reporters import Complaint
from services.cases.docket.domain.secrecy import (
    READ_BY_ALL_MEMBERS,
    check_contact_details,
    check_names,
    hides_respondent,
)
from services.cases.docket.domain.succession import successors_in
from services.cases.docket.errors import NamesSecretUnit
from services.cases.docket.store.complaints import (
    complaints_behind,
    copies_of_authors_files,
    units_behind,
)
from services.cases.docket.store.documents import Exhibit
from services.cases.docket.store.roster import names_of
from shared.db.transaction import Transaction


async def check_secrecy(
    tx: Transaction,
    matter: Matter,
    action: Action,
    readers: Collection[Capacity],
    content: Any,
    confirmed: Collection[str] | None = None,
) -> None:
    """Raise ``NamesSecretUnit`` if ``content`` names a reporter, a respondent's successor, or a confidential
    respondent.

    ``readers`` are the capacities that can see the new entry. A reporter may be named in an entry addressed to that
    reporter. If a case concerns an abusive report, members must not learn which unit was reported. For ``confirmed``, see
    ``check_contact_details``.
    """
    reporters, reported = await units_behind(tx, matter)
    reading_units = _reading_units(matter, readers)

    secret = reporters - reading_units
    if action in READ_BY_ALL_MEMBERS:
        # These units became respondents only because the accused unit merged into them.
        secret |= successors_in(matter)
        # In a case about an abusive report, hide the unit that the report accused.
        secret |= reported - reading_units
    if hides_respondent(matter, action):
        secret |= {
            participant.holder
            for participant in matter.participants
            if participant.capacity is Capacity.RESPONDENT
        }

    await check_unit_names(tx, secret, reading_units - secret, content)
    await check_personal_details(
        tx, matter, readers, content, secret_units=secret, confirmed=confirmed
    )


async def check_personal_details(
    tx: Transaction,
    matter: Matter,
    readers: Collection[Capacity],
    content: Any,
    *,
    secret_units: Collection[str],
    confirmed: Collection[str] | None = None,
) -> None:
    """Raise ``NamesSecretUnit`` if ``content`` has the account of a related report's author, its sender's name or
    street, or a contact detail from it.
    """
    own, others = await _own_and_other_complaints(tx, matter, readers)

    if secrets := {secret for complaint in others for secret in complaint.secrets}:
        known_names = {secret for complaint in own for secret in complaint.secrets}
        if any(
            complaint.sender for complaint in others
        ):  # only a name can be part of a unit's name
            units = [unit for unit in matter.units if unit not in secret_units]
            known_names.update(*(await names_of(tx, units)).values())
        check_names(content, secret=secrets, known=known_names)

    details = {detail for complaint in others for detail in complaint.contact_details}
    details.difference_update(*(complaint.contact_details for complaint in own))
    if details:
        check_contact_details(content, details, confirmed)


async def check_files_passed_on(
    tx: Transaction,
    matter: Matter,
    readers: Collection[Capacity],
    exhibits: Sequence[Exhibit],
    confirmed: Collection[str] | None,
) -> None:
    """Raise ``NamesSecretUnit`` for a copy of a reporter's file whose id is not ``confirmed``.

    The properties of a file can name its author, whatever its title is.
    """
    ids = [exhibit.document_id for exhibit in exhibits]
    unconfirmed = set(ids).difference(confirmed or ())
    if not unconfirmed:
        return

    _own, others = await _own_and_other_complaints(tx, matter, readers)
    if not others:
        return

    report_ids = [complaint.report_id for complaint in others]
    if copies := await copies_of_authors_files(tx, unconfirmed, report_ids):
        pointers = [f"/documents/{index}/id" for index, id in enumerate(ids) if id in copies]
        raise NamesSecretUnit(
            names=[], reason="complainant_file", unconfirmed=sorted(copies), pointers=pointers
        )


async def _own_and_other_complaints(
    tx: Transaction, matter: Matter, readers: Collection[Capacity]
) -> tuple[list[Complaint], list[Complaint]]:
    """Return the related reports that the readers of an entry wrote themselves, and the other related reports."""
    reading_units = _reading_units(matter, readers)

    own, others = list[Complaint](), list[Complaint]()
    for complaint in await complaints_behind(tx, matter):
        is_own = complaint.report_id == matter.id or reading_units.intersection(complaint.authors)
        (own if is_own else others).append(complaint)
    return own, others


def _reading_units(matter: Matter, readers: Collection[Capacity]) -> set[str]:
    return {
        participant.holder
        for participant in matter.participants
        if participant.is_unit and participant.capacity in readers
    }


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
