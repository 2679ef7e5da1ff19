"""The timer that issues scheduled circulars."""

import asyncio
import json
from datetime import datetime, timedelta
from typing import Any

from sqlalchemy import text

from deploy.demo.caller import path_of
from services.notifications.circulars.usecases.circulars import issue_due_circular
from shared.contracts.notifications import CircularNotSentToAll
from shared.kernel.ids import new_id
from shared.stores.roster.changes import apply_register_changes, rebuild_roster
from tests.support.notifications.circulars import to_members
from tests.support.notifications.office import NotificationsOffice

TIMER = "issue_due_circulars"


async def _schedule(
    office: NotificationsOffice, after: timedelta, **changes: Any
) -> dict[str, Any]:
    async with office.database.begin() as tx:
        issue_at = tx.now + after
    draft = await office.draft(**changes)
    scheduled: dict[str, Any] = await office.act(
        draft, "/scheduling", {"issue_at": issue_at.isoformat()}
    )
    return scheduled


async def _reload(office: NotificationsOffice, circular: dict[str, Any]) -> dict[str, Any]:
    read: dict[str, Any] = await office.secretary.get(path_of(circular))
    return read


async def test_a_scheduled_circular_is_issued_when_it_is_due(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    scheduled = await _schedule(office, timedelta(hours=2))
    assert await office.run_timer(TIMER) == 0
    await office.set_clock_offset(timedelta(hours=3))
    assert await office.run_timer(TIMER) == 1
    issued = await _reload(office, scheduled)
    assert (issued["status"], issued["issue_at"], issued["ordered_by"]) == (
        "issued",
        None,
        "secretary",
    )
    assert await office.numbers_in(unit) == [issued["number"]]
    assert await office.run_timer(TIMER) == 0


async def test_addressees_of_a_scheduled_circular_are_determined_when_it_is_issued(
    office: NotificationsOffice,
) -> None:
    leaves = await office.add_member()
    await _schedule(office, timedelta(hours=2))
    await office.end_membership(leaves)
    joins = await office.add_member()
    await office.set_clock_offset(timedelta(hours=3))
    await office.run_timer(TIMER)
    assert len(await office.inbox(joins)) == 1
    assert await office.inbox(leaves) == []


async def test_due_circulars_are_numbered_in_the_order_of_their_scheduled_times(
    office: NotificationsOffice,
) -> None:
    await office.add_member()
    later = await _schedule(office, timedelta(hours=2))
    sooner = await _schedule(office, timedelta(hours=1))
    await office.set_clock_offset(timedelta(hours=3))
    assert await office.run_timer(TIMER) == 2
    numbers = [(await _reload(office, circular))["number"] for circular in (sooner, later)]
    assert numbers == sorted(numbers)


async def test_five_concurrent_timers_issue_each_due_circular_once(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    for _ in range(5):
        await _schedule(office, timedelta(hours=1))
    await office.set_clock_offset(timedelta(hours=2))
    done = await asyncio.gather(*(office.run_timer(TIMER) for _ in range(5)))
    assert sum(done) + await office.run_timer(TIMER) == 5
    numbers = [int(number.rpartition("-")[2]) for number in await office.numbers_in(unit)]
    assert sorted(numbers) == [1, 2, 3, 4, 5]


async def test_circulars_locked_by_another_process_are_skipped(office: NotificationsOffice) -> None:
    await office.add_member()
    await _schedule(office, timedelta(hours=1))
    await _schedule(office, timedelta(hours=1))
    await office.set_clock_offset(timedelta(hours=2))
    async with office.database.begin() as first, office.database.begin() as second:
        assert await first.row(
            text("SELECT id FROM circulars WHERE status = 'scheduled' LIMIT 1 FOR UPDATE")
        )
        assert await issue_due_circular(second) == 1
        assert await issue_due_circular(second) == 0


async def assert_the_secretary_is_told_of_the_skipped_unit(
    office: NotificationsOffice, leaves: str
) -> None:
    body = await office.scalar(
        "SELECT body FROM outgoing_events WHERE type = :type", type=CircularNotSentToAll.type
    )
    units = json.loads(body)["data"]["units"]
    assert [unit["member_id"] for unit in units] == [leaves]


async def test_a_scheduled_circular_skips_addressees_that_are_no_longer_members(
    office: NotificationsOffice,
) -> None:
    stays, leaves = await office.add_member(), await office.add_member()
    await _schedule(office, timedelta(hours=1), audience=to_members(stays, leaves))
    await office.end_membership(leaves)

    await office.set_clock_offset(timedelta(hours=2))
    assert await office.run_timer(TIMER) == 1

    assert len(await office.inbox(stays)) == 1
    assert await office.inbox(leaves) == []
    await assert_the_secretary_is_told_of_the_skipped_unit(office, leaves)


async def test_an_unknown_addressee_id_does_not_block_scheduled_circulars(
    office: NotificationsOffice,
) -> None:
    """The unknown id is reported to the secretary in the same way as a former member."""
    unit, unknown = await office.add_member(), new_id("mem")
    await _schedule(office, timedelta(hours=1), audience=to_members(unknown, unit))
    await _schedule(office, timedelta(hours=1))
    await office.set_clock_offset(timedelta(hours=2))
    assert await office.run_timer(TIMER) == 2
    assert len(await office.inbox(unit)) == 2
    body = await office.scalar(
        "SELECT body FROM outgoing_events WHERE type = :type", type=CircularNotSentToAll.type
    )
    assert json.loads(body)["data"]["units"][0]["legal_name_zh"] == unknown


async def test_a_scheduled_circular_that_cannot_be_issued_keeps_its_addressees(
    office: NotificationsOffice,
) -> None:
    """The service was down until after the acknowledgement deadline, and one addressee left in the meantime."""
    stays, leaves = await office.add_member(), await office.add_member()
    async with office.database.begin() as tx:
        last_day = tx.today + timedelta(days=3)
    scheduled = await _schedule(
        office,
        timedelta(hours=1),
        audience=to_members(stays, leaves),
        acknowledge_by=last_day.isoformat(),
    )
    await office.end_membership(leaves)

    await office.set_clock_offset(timedelta(days=5))
    assert await office.run_timer(TIMER) == 1

    draft = await _reload(office, scheduled)
    assert (draft["status"], draft["scheduling_refused"]) == ("draft", "acknowledge_by_too_early")
    assert draft["audience"]["members"] == [stays, leaves]


async def test_a_scheduled_circular_to_units_that_left_becomes_a_draft_again(
    office: NotificationsOffice,
) -> None:
    stays, leaves = await office.add_member(), await office.add_member()
    scheduled = await _schedule(office, timedelta(hours=1), audience=to_members(leaves))
    await office.end_membership(leaves)
    await office.set_clock_offset(timedelta(hours=2))
    assert await office.run_timer(TIMER) == 1
    draft = await _reload(office, scheduled)
    assert (draft["status"], draft["scheduling_refused"]) == ("draft", "named_units_not_members")
    assert await office.inbox(stays) == []
    assert (await office.issue())["number"].endswith("-001"), "the refusal left no gap"


async def test_due_circulars_wait_while_the_roster_is_empty(office: NotificationsOffice) -> None:
    scheduled = await _schedule(office, timedelta(hours=1))
    await office.set_clock_offset(timedelta(hours=2))
    assert await office.run_timer(TIMER) == 0
    assert (await _reload(office, scheduled))["status"] == "scheduled"
    unit = await office.add_member()
    assert await office.run_timer(TIMER) == 1
    assert len(await office.inbox(unit)) == 1


async def assert_the_delay_left_no_gap_in_the_numbers(office: NotificationsOffice) -> None:
    assert await office.scalar("SELECT sum(last) FROM numbers") == 2, "one for each circular"


async def test_roster_rebuild_delays_circulars_and_reminders_without_wasting_numbers_or_blocking_inboxes(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    first = await office.issue(acknowledgement_required=True)
    scheduled = await _schedule(office, timedelta(hours=1))
    async with office.database.begin() as tx:
        await rebuild_roster(tx)

    await office.set_clock_offset(timedelta(days=60))  # the circular and a reminder are due
    assert await office.run_timer(TIMER) == 0
    assert await office.run_timer("remind_to_acknowledge") == 0
    assert await office.numbers_in(unit) == [first["number"]]

    async with office.database.begin() as tx:
        await apply_register_changes(tx, office.register.changes)
    assert await office.run_timer(TIMER) == 1
    assert await office.run_timer("remind_to_acknowledge") == 1
    assert (await _reload(office, scheduled))["status"] == "issued"
    await assert_the_delay_left_no_gap_in_the_numbers(office)


async def test_the_timer_reports_when_it_is_next_due(office: NotificationsOffice) -> None:
    (timer,) = (t for t in office.service.timers if t.name == TIMER)
    assert timer.next_due is not None
    async with office.database.begin() as tx:
        assert await timer.next_due(tx) is None
    await _schedule(office, timedelta(hours=5))
    sooner = await _schedule(office, timedelta(hours=2))
    async with office.database.begin() as tx:
        assert await timer.next_due(tx) == datetime.fromisoformat(sooner["issue_at"])
