"""Imports that are written in several batches: atomicity, concurrent changes and killed processes."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager

import pytest

from deploy.demo.caller import if_match
from services.membership.imports.usecases.imports import IMPORT_BATCH_SIZE
from shared.contracts.base import RegisterChange
from shared.contracts.membership import MemberAcceded, MemberParticularsChanged
from shared.kernel.chain import EMPTY_HEAD, next_head
from tests.support.checks.statements import recorded_statements
from tests.support.eventually import eventually
from tests.support.membership.member_lists import (
    export_members,
    member_list_csv,
    problems_by_line,
    to_csv,
)
from tests.support.membership.office import Json, MembershipOffice, Unit
from tests.support.messaging.processes import running_workers

pytestmark = pytest.mark.slow

PIECES = 4


def units_for(office: MembershipOffice, pieces: int = PIECES) -> list[Unit]:
    """Generate enough new units to fill ``pieces`` batches, plus one row."""
    return [office.unit() for _ in range(pieces * IMPORT_BATCH_SIZE + 1)]


async def upload_list(office: MembershipOffice, file: bytes, query: str = "") -> Json:
    """Upload a file and return the queued import job without running it."""
    headers = {"Content-Type": "text/csv"}
    job: Json = await office.registrar.post(
        f"/v1/imports{query}", content=file, headers=headers, expect=202
    )
    return job


async def get_job(office: MembershipOffice, job: Json) -> Json:
    """Fetch the current state of an import job."""
    now: Json = await office.registrar.get(f"/v1/imports/{job['id']}")
    return now


def has_written(
    office: MembershipOffice, job: Json, rows: int = 1
) -> Callable[[], Awaitable[bool]]:
    """Return a probe that checks whether the import has written at least ``rows`` rows."""

    async def probe() -> bool:
        return bool((await get_job(office, job))["rows_written"] >= rows)

    return probe


def is_finished(office: MembershipOffice, job: Json) -> Callable[[], Awaitable[bool]]:
    """Return a probe that checks whether the import has finished."""

    async def probe() -> bool:
        return (await get_job(office, job))["finished_at"] is not None

    return probe


@asynccontextmanager
async def interrupted(office: MembershipOffice, job: Json) -> AsyncIterator[None]:
    """Cancel the import after its first batches, as if its process had died, and resume it after the block."""
    dying = asyncio.create_task(office.run_timer("run_imports"))
    await eventually(has_written(office, job))
    async with office.hold_register_lock():
        dying.cancel()
        await asyncio.wait([dying])
    seen = await get_job(office, job)
    assert (seen["status"], seen["rows_written"] < seen["rows_total"]) == ("checking", True)
    yield
    await office.run_timer("run_imports")


async def check_register(office: MembershipOffice, *types: type[RegisterChange]) -> list[str]:
    """Assert that register versions have no gaps and the hash chain is intact.

    Return the member IDs in the order of the changes.
    """
    head = EMPTY_HEAD
    changes = [event.data for event in await office.published_events(*types)]
    for version, change in enumerate(changes, start=1):
        claimed = change.pop("register_head")
        head = next_head(head, change)
        assert (change["register_version"], claimed) == (version, head)
    assert (await office.public.get("/v1/register"))["register_head"] == head
    return [change["member_id"] for change in changes]


async def test_bad_row_in_the_last_batch_rejects_all_batches(office: MembershipOffice) -> None:
    *others, last = units_for(office, 2)
    assert (await office.import_file(member_list_csv(last)))["status"] == "done"

    refused = await office.import_file(member_list_csv(*others, last))

    assert refused["status"] == "refused"
    assert refused["rows_written"] == 0
    assert refused["rows_refused"] == 1
    _, problems = (await problems_by_line(office, refused, "?only_refused=true")).popitem()
    assert problems == ["already_member"]
    assert (await office.public.get("/v1/register"))["members_count"] == 1


async def test_batches_extend_the_hash_chain_in_the_order_of_the_rows(
    office: MembershipOffice,
) -> None:
    *others, earlier_member = units_for(office, 2)
    await office.import_file(member_list_csv(earlier_member))

    done = await office.import_file(member_list_csv(*others))

    assert done["status"] == "done"
    assert done["rows_written"] == len(others)
    rows = await office.registrar.list_all(f"/v1/imports/{done['id']}/rows")
    assert (await check_register(office, MemberAcceded))[1:] == [row["member_id"] for row in rows]


async def test_import_is_rejected_if_a_unit_joins_between_validation_and_writing(
    office: MembershipOffice,
) -> None:
    """The unit signs its accession while the import waits for the register lock."""
    *others, last = units_for(office, 2)
    application = await office.approved(last)
    job = await upload_list(office, member_list_csv(*others, last))

    async with office.hold_register_lock():
        signing = asyncio.create_task(office.sign(last, application))
        await office.wait_until_blocked()
        importing = asyncio.create_task(office.run_timer("run_imports"))
        await office.wait_until_blocked(2)
        assert (await get_job(office, job))["rows_checked"] == len(others) + 1
    await asyncio.gather(signing, importing)

    seen = await get_job(office, job)
    assert seen["status"] == "refused"
    assert seen["rows_refused"] == 1
    assert (await office.public.get("/v1/register"))["members_count"] == 1


async def test_progress_moves_while_rows_are_written(office: MembershipOffice) -> None:
    units = units_for(office)
    job = await upload_list(office, member_list_csv(*units))
    running = asyncio.create_task(office.run_timer("run_imports"))
    seen = []

    async def looks() -> bool:
        now = await get_job(office, job)
        seen.append((now["rows_checked"], now["rows_written"]))
        return now["finished_at"] is not None

    await eventually(looks)
    await running
    assert seen == sorted(seen)
    assert seen[-1] == (len(units), len(units))
    assert any(0 < rows < len(units) for _, rows in seen)


async def test_results_are_shown_once_the_import_is_finished(office: MembershipOffice) -> None:
    job = await upload_list(office, member_list_csv(*units_for(office)))
    async with interrupted(office, job):
        assert await problems_by_line(office, job) == {}
    assert len(await problems_by_line(office, job)) == PIECES * IMPORT_BATCH_SIZE + 1


async def test_a_unit_that_joins_while_the_list_is_written_joins_once(
    office: MembershipOffice,
) -> None:
    """The unit's row is reported as ``already_member``, and all other rows are written."""
    units = units_for(office)
    application = await office.approved(units[-1])
    job = await upload_list(office, member_list_csv(*units))
    async with interrupted(office, job):
        await office.sign(units[-1], application)
    seen = await get_job(office, job)
    assert (seen["status"], seen["rows_refused"]) == ("done", 1)
    assert (await problems_by_line(office, job, "?only_refused=true")) == {
        len(units) + 1: ["already_member"]
    }
    assert (await office.public.get("/v1/register"))["members_count"] == len(units)


@pytest.mark.soak
async def test_import_resumes_after_its_process_is_killed(office: MembershipOffice) -> None:
    units = units_for(office)
    job = await upload_list(office, member_list_csv(*units))
    url = office.database.engine.url.render_as_string(hide_password=False)
    async with running_workers(["importer", "--publisher", url]) as [worker]:
        for rows in (1, len(units) // 2):
            await eventually(has_written(office, job, rows))
            await worker.kill()
        await eventually(is_finished(office, job))
        assert worker.starts > 2
    assert (await get_job(office, job))["status"] == "done"
    joined = await check_register(office, MemberAcceded)
    assert len(joined) == len(set(joined)) == len(units)


async def update_all_members_while_the_last_is_changed(
    office: MembershipOffice,
) -> tuple[Json, list[Json]]:
    """Update every member's address. Return the finished job and the uploaded rows.

    While the update is interrupted, a registrar gives the last row's member the address ``today@unit.example``.
    """
    await office.import_file(member_list_csv(*units_for(office)))
    rows = [row | {"contact_email": "new@unit.example"} for row in await export_members(office)]
    job = await upload_list(office, to_csv(rows), "?has_changes=true")

    path = f"/v1/members/{rows[-1]['id']}"
    async with interrupted(office, job):
        headers = if_match(await office.registrar.get(path))
        change = {"contact_email": "today@unit.example"}
        await office.registrar.request("PATCH", path, change, headers=headers, expect=200)
    return await get_job(office, job), rows


async def test_resumed_update_skips_a_member_that_was_changed_meanwhile(
    office: MembershipOffice,
) -> None:
    seen, rows = await update_all_members_while_the_last_is_changed(office)

    assert seen["status"] == "done"
    assert seen["rows_refused"] == 1
    assert seen["rows_written"] == len(rows) - 1
    path = f"/v1/members/{rows[-1]['id']}"
    assert (await office.registrar.get(path))["contact"]["contact_email"] == "today@unit.example"


async def test_resumed_update_adds_each_change_to_the_hash_chain_once(
    office: MembershipOffice,
) -> None:
    _, rows = await update_all_members_while_the_last_is_changed(office)

    changed = await check_register(office, MemberAcceded, MemberParticularsChanged)

    assert sorted(changed) == sorted([row["id"] for row in rows] * 2), (
        "each member joined once and was changed once"
    )


async def test_a_waiting_change_gets_the_lock_after_one_batch(office: MembershipOffice) -> None:
    unit = office.unit()
    application = await office.approved(unit)
    await upload_list(office, member_list_csv(*units_for(office, 3)))
    async with office.hold_register_lock():
        importing = asyncio.create_task(office.run_timer("run_imports"))
        await office.wait_until_blocked()
        signing = asyncio.create_task(office.sign(unit, application))
        await office.wait_until_blocked(2)
    member, _ = await asyncio.gather(signing, importing)
    joined = [event.data["member_id"] for event in await office.published_events(MemberAcceded)]
    assert joined.index(member.member_id) == IMPORT_BATCH_SIZE


async def test_statements_depend_on_the_batches_and_not_on_their_rows(
    office: MembershipOffice,
) -> None:
    counts = []
    for rows in (1, 1, IMPORT_BATCH_SIZE):  # the first import also creates the register
        await upload_list(office, member_list_csv(*(office.unit() for _ in range(rows))))
        with recorded_statements(office.database) as statements:
            await office.run_timer("run_imports")
        counts.append(len(statements))
    assert counts[1] == counts[2]
