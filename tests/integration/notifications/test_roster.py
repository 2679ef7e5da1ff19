"""The roster (the local copy of the member register) does not depend on the order in which changes arrive."""

import json
import random
from collections.abc import AsyncIterator, Sequence
from datetime import UTC, date, datetime, timedelta
from typing import Any

import pytest
import pytest_asyncio
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from sqlalchemy import select, text

from shared.contracts.base import RegisterChange, envelope
from shared.contracts.membership import BulletinPublished, Ending
from shared.db.database import Database
from shared.kernel.actor import Scope, Subject
from shared.kernel.chain import EMPTY_HEAD
from shared.kernel.ids import new_id
from shared.stores.roster.changes import apply_register_changes
from shared.stores.roster.roster import (
    Watermark,
    metadata,
    roster_arrivals,
    roster_mandates,
    roster_particulars,
    roster_periods,
    watermark,
)
from tests.support.membership.register import SECTORS, FakeRegister, tampered
from tests.support.messaging.event_pipeline import consume_events
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice
from tests.support.postgres import TestPostgres, shared_tables
from tests.support.suite import ISSUER

pytestmark = pytest.mark.slow

START = datetime(2026, 3, 10, 4, 0, tzinfo=UTC)
MEMBERS, CHANGES = 5, 30
HISTORY = (roster_periods, roster_particulars, roster_mandates)


def rebuilding_watermark(change: RegisterChange) -> Watermark:
    """Return the watermark of a roster that is being rebuilt and meanwhile serves its state as of ``change``."""
    return Watermark(
        change.register_version, change.register_head, is_whole=False, is_rebuilding=True
    )


def make_history(choices: Sequence[tuple[int, int]]) -> list[RegisterChange]:
    """A register history of up to five members.

    Each choice is the index of a member and a number that selects one of the changes possible for that member.
    """
    register = FakeRegister(START)
    units = [new_id("mem") for _ in range(MEMBERS)]
    state: dict[str, str] = dict.fromkeys(units, "stranger")
    mandates: dict[str, list[str]] = {unit: [] for unit in units}
    for member, choice in choices:
        unit = units[member]
        possible = {
            "stranger": ["accede"],
            "member": ["end", "change", "appoint", *["remove"] * bool(mandates[unit])],
            "former": ["accede", "reinstate"],
        }[state[unit]]
        match possible[choice % len(possible)]:
            case "accede":
                register.accede(unit, SECTORS[choice % len(SECTORS)])
                mandates[unit] = []
            case "reinstate":
                register.reinstate(unit, SECTORS[choice % len(SECTORS)])
            case "end":
                register.end(unit, list(Ending)[choice % len(Ending)])
            case "change":
                register.change_particulars(unit, *SECTORS[: 1 + choice % 3])
            case "appoint":
                subject = Subject(ISSUER, f"subject {choice % 3}")
                mandates[unit].append(register.appoint(unit, subject, Scope.CIRCULARS))
            case "remove":
                register.remove(unit, mandates[unit].pop())
        state[unit] = {"end": "former"}.get(possible[choice % len(possible)], "member")
        register.now += timedelta(hours=1)
    return register.changes


@st.composite
def deliveries(draw: st.DrawFn) -> tuple[list[RegisterChange], list[list[RegisterChange]]]:
    """A register history, and the batches in which it arrives: in random order, each change up to four times."""
    history = make_history(
        draw(
            st.lists(
                st.tuples(st.integers(0, MEMBERS - 1), st.integers(0, 20)),
                min_size=1,
                max_size=CHANGES,
            )
        )
    )
    copies = [change for change in history for _ in range(draw(st.integers(1, 4)))]
    permuted = draw(st.permutations(copies))
    batches: list[list[RegisterChange]] = [[]]
    for change in permuted:
        batches[-1].append(change)
        if draw(st.booleans()):
            batches.append([])
    return history, [batch for batch in batches if batch]


async def _apply_changes(database: Database, batch: Sequence[RegisterChange]) -> Watermark:
    async with database.begin() as tx:
        await apply_register_changes(tx, batch)
        return await watermark(tx)


async def _content(database: Database) -> dict[str, list[tuple[Any, ...]]]:
    async with database.begin() as tx:
        known = await watermark(tx)
        content: dict[str, list[tuple[Any, ...]]] = {"state": [(known.version, known.head)]}
        for table in (*HISTORY, roster_arrivals):
            content[table.name] = sorted(map(tuple, await tx.rows(select(table))), key=repr)
    return content


async def _emptied(database: Database) -> Database:
    async with database.begin() as tx:
        await tx.run(text(f"TRUNCATE {', '.join(metadata.tables)}"))
    return database


@pytest_asyncio.fixture(loop_scope="session")
async def two_databases(postgres: TestPostgres) -> AsyncIterator[tuple[Database, Database]]:
    """Two databases, one for changes in order and one for changes in the order of delivery."""
    async with shared_tables(postgres) as first, shared_tables(postgres) as second:
        yield first, second


@settings(max_examples=25, suppress_health_check=list(HealthCheck))
@given(deliveries())
async def test_the_roster_does_not_depend_on_order_repetition_or_batches(
    two_databases: tuple[Database, Database],
    delivery: tuple[list[RegisterChange], list[list[RegisterChange]]],
) -> None:
    in_order, as_delivered = [await _emptied(database) for database in two_databases]
    history, batches = delivery
    await _apply_changes(in_order, history)

    arrived: set[int] = set()
    for batch in batches:
        known = await _apply_changes(as_delivered, batch)
        arrived |= {change.register_version for change in batch}
        assert known.version == _contiguous(arrived), (
            "the watermark must be the last version before a gap"
        )

    content = await _content(as_delivered)
    assert content == await _content(in_order)
    assert content["state"] == [(len(history), history[-1].register_head)]
    assert content["roster_arrivals"] == [], "no change is left waiting"


def _contiguous(versions: set[int]) -> int:
    return next(count for count in range(len(versions) + 1) if count + 1 not in versions)


async def test_changes_after_a_gap_are_not_applied_yet(
    two_databases: tuple[Database, Database],
) -> None:
    database, _ = two_databases
    register = FakeRegister(START)
    for _ in range(3):
        register.accede()
    first, second, third = register.changes
    assert await _apply_changes(database, [third]) == Watermark(0, EMPTY_HEAD)
    assert await _apply_changes(database, [first]) == Watermark(1, first.register_head)
    content = await _content(database)
    assert len(content["roster_periods"]) == 1
    assert await _apply_changes(database, [second]) == Watermark(3, third.register_head)


async def test_a_change_that_breaks_the_hash_chain_rebuilds_the_roster(
    two_databases: tuple[Database, Database],
) -> None:
    """Until the whole register has arrived again, the roster keeps its last verified state."""
    database, _ = two_databases
    register = FakeRegister(START)
    unit = register.accede()
    register.change_particulars(unit, name="甲")
    register.change_particulars(unit, name="乙")
    first, second, third = register.changes
    await _apply_changes(database, [first])
    await _apply_changes(database, [third])
    before = await _content(database)

    assert await _apply_changes(database, [tampered(second)]) == rebuilding_watermark(first)
    assert await _apply_changes(database, [third]) == rebuilding_watermark(first)
    content = await _content(database)
    assert [content[table.name] for table in HISTORY] == [before[table.name] for table in HISTORY]

    assert await _apply_changes(database, register.changes) == Watermark(3, third.register_head)
    assert (await _content(database))["roster_arrivals"] == [], "no change is left waiting"


async def test_the_hash_chain_reveals_an_omitted_change(
    two_databases: tuple[Database, Database],
) -> None:
    """To hide a change, the later ones must be renumbered, and then their chain heads no longer match."""
    database, _ = two_databases
    register = FakeRegister(START)
    for _ in range(3):
        register.accede()
    first, _, third = register.changes
    renumbered = third.model_copy(update={"register_version": 2})
    await _apply_changes(database, [first])
    assert await _apply_changes(database, [renumbered]) == rebuilding_watermark(first)


async def test_the_roster_records_the_accession_date(
    two_databases: tuple[Database, Database],
) -> None:
    database, _ = two_databases
    register = FakeRegister(START)
    register.accede()
    await _apply_changes(database, register.changes)
    async with database.begin() as tx:
        assert await tx.value(select(roster_periods.c.opened_on)) == date(2026, 3, 10)


async def test_correcting_the_accession_date_creates_no_second_membership(
    two_databases: tuple[Database, Database],
) -> None:
    """The correction may arrive in the same batch as the accession, or later."""
    register = FakeRegister(START)
    unit = register.accede()
    register.correct(unit, date(2005, 3, 9))
    together, apart = two_databases
    await _apply_changes(together, register.changes)
    for change in register.changes:
        await _apply_changes(apart, [change])
    for database in two_databases:
        async with database.begin() as tx:
            (period,) = await tx.rows(select(roster_periods))
        assert (period.opened_on, period.left_version) == (date(2005, 3, 9), None)


async def test_a_new_service_requests_the_whole_register_once(office: NotificationsOffice) -> None:
    assert await office.run_timer("request_missing_register") == 1
    assert await _replay_requests(office) == [(1, "membership", "notifications")]
    assert await office.run_timer("request_missing_register") == 0


async def assert_a_recent_gap_is_not_requested(office: NotificationsOffice) -> None:
    await _backdate(office, seconds=59)
    assert await office.run_timer("request_missing_register") == 0


async def assert_an_old_gap_is_requested_once(
    office: NotificationsOffice, first_missing: int
) -> None:
    await _backdate(office, seconds=61)
    assert await office.run_timer("request_missing_register") == 1
    assert (await _replay_requests(office))[-1] == (first_missing, "membership", "notifications")
    assert await office.run_timer("request_missing_register") == 0, "the gap was requested just now"


async def assert_a_closed_gap_is_not_requested(office: NotificationsOffice) -> None:
    await office.sync_roster()
    await _backdate(office, seconds=61)
    assert await office.run_timer("request_missing_register") == 0


async def test_a_gap_is_requested_only_after_it_has_been_open_for_a_minute(
    office: NotificationsOffice,
) -> None:
    await office.run_timer("request_missing_register")  # a new service's first request
    for _ in range(4):
        office.register.accede()
    first, second, _, fourth = office.register.changes
    for change in (first, second, fourth):
        await _apply_changes(office.database, [change])

    await assert_a_recent_gap_is_not_requested(office)
    await assert_an_old_gap_is_requested_once(office, first_missing=3)
    await assert_a_closed_gap_is_not_requested(office)


async def test_a_reset_roster_requests_the_whole_register_at_once(
    office: NotificationsOffice,
) -> None:
    office.register.accede()
    await office.sync_roster()
    office.register.accede()
    await _apply_changes(office.database, [tampered(office.register.changes[-1])])
    assert await office.run_timer("request_missing_register") == 1
    assert (await _replay_requests(office))[-1] == (1, "membership", "notifications")


async def test_register_events_in_random_order_build_the_same_roster(
    office: NotificationsOffice, two_databases: tuple[Database, Database]
) -> None:
    """The service's own handlers process the events, and each event arrives twice."""
    history = make_history([(i % MEMBERS, 7 * i) for i in range(CHANGES)])
    announced = office.register.to_envelopes(history) * 2
    random.Random(19).shuffle(announced)
    for start in range(0, len(announced), 7):
        await consume_events(office.database, office.service.handlers, announced[start : start + 7])
    in_order, _ = two_databases
    await _apply_changes(in_order, history)
    assert await _content(office.database) == await _content(in_order)


async def _replay_requests(office: NotificationsOffice) -> list[tuple[int, str, str]]:
    async with office.database.begin() as tx:
        rows = await tx.rows(
            text("SELECT body FROM outgoing_events WHERE type LIKE '%replay%' ORDER BY position")
        )
        asked = [json.loads(row.body)["data"] for row in rows]
    return [(data["register_from"], data["publisher"], data["asker"]) for data in asked]


async def _backdate(office: NotificationsOffice, *, seconds: int) -> None:
    """Backdate the arrival and replay request timestamps. They use the real clock, which the test clock does not
    affect.
    """
    async with office.database.begin() as tx:
        for column in ("roster_arrivals SET received_at", "incoming_aggregates SET asked_at"):
            await tx.run(
                text(f"UPDATE {column} = clock_timestamp() - make_interval(secs => {seconds})")
            )


async def test_a_reinstatement_in_the_batch_of_the_accession_reopens_the_membership(
    office: NotificationsOffice,
) -> None:
    unit = office.register.accede()
    office.register.end(unit)
    office.register.reinstate(unit)

    await _apply_changes(office.database, office.register.changes)

    async with office.database.read() as db:
        periods = await db.rows(select(roster_periods).order_by(roster_periods.c.entered_version))
    assert [(row.entered_version, row.left_version) for row in periods] == [(1, 2), (3, None)]


async def test_in_a_batch_each_members_previous_particulars_end_at_its_own_change(
    office: NotificationsOffice,
) -> None:
    first, second = office.register.accede(), office.register.accede()
    await _apply_changes(office.database, office.register.changes)
    office.register.change_particulars(first, name="甲")
    office.register.change_particulars(second, name="乙")

    await _apply_changes(office.database, office.register.changes[2:])

    async with office.database.read() as db:
        rows = await db.rows(
            select(roster_particulars).order_by(roster_particulars.c.entered_version)
        )
    assert [(row.member_id, row.entered_version, row.until_version) for row in rows] == [
        (first, 1, 3),
        (second, 2, 4),
        (first, 3, None),
        (second, 4, None),
    ]


async def test_a_bulletin_with_another_hash_does_not_make_a_repeated_change_a_fork(
    office: NotificationsOffice,
) -> None:
    """A bulletin can name a version that the register has since lost and reused."""
    register = office.register
    register.accede()
    bulletin = example_event(BulletinPublished, register_version=1, register_head="f" * 64)
    received = [
        *register.to_envelopes(register.changes),
        envelope(bulletin, id=new_id("evt"), sequence=1, time=register.now),
    ]
    await consume_events(office.database, office.service.handlers, received)

    await _apply_changes(office.database, register.changes)

    assert await office.scalar("SELECT differs_from FROM roster_state") is None
