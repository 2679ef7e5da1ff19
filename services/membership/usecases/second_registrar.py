"""What corrections, ended mandates, endings and claim codes share: the registrars hear of them, and who has an interest cannot agree."""

from services.membership.domain.member import Member
from services.membership.domain.particulars import row_of
from services.membership.domain.period import Ending
from services.membership.store import waiting
from shared.contracts.membership_pending import Entered, EntryWaits
from shared.db.work import Work
from shared.kernel.actor import Subject
from shared.kernel.ids import new_id
from shared.kernel.pending import OfficerIsConcerned


async def check_no_interest(work: Work, registrar: Subject, *units: str | None) -> None:
    """Raises OfficerIsConcerned if the second registrar holds a mandate of one of the ``units``."""
    if not (await waiting.interests_of(work, registrar)).isdisjoint(units):
        raise OfficerIsConcerned


async def tell_second(work: Work, what: Entered, path: str, unit: Member | None) -> None:
    """Give the registrars a notice that something waits at ``path``. ``unit``: None if it concerns several."""
    names = row_of(work.today, unit.particulars).particulars if unit else None
    await work.announce(
        EntryWaits(
            entry_id=new_id("ent"),
            what=what,
            path=path,
            legal_name_zh=names.legal_name_zh if names else None,
            legal_name_en=names.legal_name_en if names else None,
        )
    )


async def tell_of_ending(work: Work, unit: Member, kind: Ending) -> None:
    """Give the registrars a notice if the ending of this kind, which one has just entered, waits for its confirmation."""
    for ending in unit.waiting(kind):
        if ending.is_unconfirmed:
            await tell_second(work, "ending", f"endings/{ending.id}", unit)


async def tell_of_codes(work: Work, batch_id: str, unit: Member | None = None) -> None:
    """Give the registrars a notice if these claim codes wait for their release."""
    if await waiting.units_of_unreleased(work, batch_id):
        await tell_second(work, "claim_codes", f"claim-codes/{batch_id}", unit)
