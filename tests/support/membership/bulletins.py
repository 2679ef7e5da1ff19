"""Advances the clock to the next monthly bulletin, and reads its editions."""

from datetime import date

from shared.kernel.time_limits import start_of
from tests.support.membership.office import DAY, Json, MembershipOffice
from tests.support.postgres import ZONE


def next_month(day: date) -> date:
    """Return the first day of the next month."""
    return (day.replace(day=1) + 32 * DAY).replace(day=1)


async def advance_to_next_month(office: MembershipOffice) -> date:
    """Advance the test clock to the start of the next month and return that date."""
    first = next_month(await office.today())
    await office.clock.advance_to(start_of(first, ZONE))
    return first


async def bulletin_edition(office: MembershipOffice, number: int) -> Json:
    """Fetch a bulletin edition as an anonymous caller."""
    shown: Json = await office.public.get(f"/v1/bulletins/{number}")
    return shown
