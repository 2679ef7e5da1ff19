"""Reads and advances the date of the cases service, and suspends a case's deadlines."""

from datetime import date, timedelta
from typing import Any

from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import Case

SUSPENSION_REASON = "等待法院判决。"


async def day_in(office: CaseOffice, days: int) -> date:
    """Return the date ``days`` days after the service's current day."""
    async with office.database.begin() as tx:
        return tx.today + timedelta(days=days)


async def iso_day_in(office: CaseOffice, days: int) -> str:
    async with office.database.begin() as tx:
        return str(tx.today + timedelta(days=days))


async def suspend(case: Case, days: int, by: int = 1, expect: int = 200) -> Any:
    """Suspend the case for ``days`` days, as the officer number ``by``."""
    until = await iso_day_in(case.office, days)
    body = {"deadline": "violation.waiting", "until": until, "text": SUSPENSION_REASON}
    return await case.as_officer(by, "extension", body, expect)


async def advance_days(office: CaseOffice, days: int) -> None:
    """Advance the test clock, and run the timer for deadlines."""
    await office.open_papers()
    await office.execute("UPDATE test_clock SET advance = advance + :span", span=timedelta(days))
    await office.run_timer("run_deadlines")
