"""Checks that the texts of officers do not reveal a unit to readers who must not learn of it (Art. 22)."""

from collections.abc import Collection
from typing import Any

from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.secrecy import READ_BY_ALL_MEMBERS, check_names, hides_respondent
from services.cases.docket.domain.succession import buyers_in
from services.cases.docket.store.matters import reporters_in
from services.cases.docket.store.roster import names_of
from services.cases.docket.store.senders import reported_in_file_of, senders_in
from shared.db.transaction import Transaction


async def check_secrecy(
    tx: Transaction, matter: Matter, action: Action, readers: Collection[Capacity], content: Any
) -> None:
    """Raise NamesSecretUnit if ``content`` names a reporter, the buyer of a respondent, or a respondent that must stay unknown.

    ``readers``: of the new entry. A reporter may be named to itself. If a case is about the abuse of a report, members do not
    learn whom it was about. Nobody learns the name or the address of somebody who reported by letter.
    """
    reporters = await reporters_in(tx, [matter.file_id], matter.source_id)
    known = {p.holder for p in matter.participants if p.is_unit and p.capacity in readers}
    secret = reporters - known
    if action in READ_BY_ALL_MEMBERS:
        secret |= buyers_in(matter)
    if hides_respondent(matter, action):
        secret |= {p.holder for p in matter.participants if p.capacity is Capacity.RESPONDENT}
    if action in READ_BY_ALL_MEMBERS and matter.source_id:
        secret |= await reported_in_file_of(tx, matter.source_id) - known
    await refuse_names(tx, secret, known - secret, content)
    senders = await senders_in(tx, matter.file_id, matter.source_id)
    own = senders.pop(matter.id, None)
    if hidden := {word for sender in senders.values() for word in sender.secrets}:
        names = await names_of(tx, [unit for unit in matter.units if unit not in secret])
        check_names(content, hidden, set(own.secrets if own else ()).union(*names.values()))


async def refuse_names(
    tx: Transaction, secret: Collection[str], known: Collection[str], content: Any
) -> None:
    """Raise NamesSecretUnit if ``content`` names a unit of ``secret``. ``known``: units that its readers know."""
    if secret:
        names = await names_of(tx, [*secret, *known])
        check_names(
            content,
            set().union(*(names[unit] for unit in secret)),
            set().union(*(names[unit] for unit in known)),
        )
