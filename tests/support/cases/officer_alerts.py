"""Lists the alerts, e-mails and reminders that the cases service publishes for officers."""

from datetime import date, timedelta

from deploy.trial.clock import ClockedService, TestClock
from shared.contracts.cases import OfficerAddressed, OfficersAlerted
from tests.support.cases.office import CaseOffice

MEDIATOR_MISSING = "cases.work.mediator_missing.v1"


async def alerted_stages(office: CaseOffice) -> list[str]:
    """Return the stage of each ``OfficersAlerted`` event."""
    return [event["stage"] for event in await office.published_events(OfficersAlerted.type)]


async def officer_emails(office: CaseOffice) -> list[tuple[str, str, str]]:
    """Return the address, stage and matter path of each ``OfficerAddressed`` event."""
    events = await office.published_events(OfficerAddressed.type)
    return [(e["email"], e["stage"], f"/v1/{e['kind']}/{e['matter_id']}") for e in events]


class ClockWithoutRelay(TestClock):
    """A test clock for a service without a relay, whose events stay in the outbox."""

    async def settle(self) -> None:
        """Do nothing, because no events are delivered."""


async def advance_and_list_reminders(
    office: CaseOffice, days: int, role: str = "case_officer"
) -> list[int]:
    """Advance the clock by ``days`` in one step. Return the days on which ``role`` was reminded, as offsets after
    today.
    """
    await office.open_papers()
    clock = ClockWithoutRelay([ClockedService(office.service, office.database)])
    async with office.database.begin() as tx:
        now, today = tx.now, tx.today
    await clock.advance_to(now + timedelta(days=days))
    events = await office.published_events(
        MEDIATOR_MISSING if role == "secretary" else "cases.work.waits.v1"
    )
    mornings = (event["morning"].removeprefix(f"{role}_") for event in events)
    after = ((date.fromisoformat(day) - today).days for day in mornings if len(day) == 10)
    return sorted(day for day in after if day > 0)
