"""Looking up and searching a circular's addressees, and the rows that this reads if there are many."""

from dataclasses import dataclass
from functools import partial

import pytest
import pytest_asyncio

from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.checks.statements import rows_read
from tests.support.notifications.circulars import to_members, to_sector
from tests.support.notifications.office import NotificationsOffice

pytestmark = pytest.mark.own_database

SLIP = "是否参加：参加/不参加\n每人\n姓名"
ATTENDS = {"是否参加": "参加"}
MANY = 1_000

_MORE_MEMBERS = """
    WITH added AS (SELECT lpad(to_hex(i), 32, '0') AS id FROM generate_series(1, :count) AS i),
    periods AS (
        INSERT INTO roster_periods (period_id, entered_version, member_id, opened_on)
        SELECT 'per_' || id, 1, 'mem_' || id, CAST(procedure_now() AS date) FROM added
    ), names AS (
        INSERT INTO roster_particulars (member_id, entered_version, legal_name_zh, legal_name_en, sectors)
        SELECT 'mem_' || id, 1, id, id, '{}' FROM added
    ), readings AS (
        INSERT INTO notice_readings (notice_id, member_id, read_at, acknowledged_at)
        SELECT notice_id, 'mem_' || id, read_at, acknowledged_at FROM added, notice_readings
    )
    INSERT INTO replies SELECT notice_id, 'mem_' || id, reply FROM added, replies
"""


async def copy_replies_to_many_members(office: NotificationsOffice) -> None:
    await office.execute(_MORE_MEMBERS, count=MANY)
    # Otherwise autovacuum changes the plans during the test.
    async with office.database.engine.connect() as db:
        await db.execution_options(isolation_level="AUTOCOMMIT")
        await db.exec_driver_sql(
            "VACUUM ANALYZE roster_periods, roster_particulars, notice_readings, replies"
        )


async def assert_only_the_optional_counts_read_all_members(office: NotificationsOffice, unit: str):
    """This is the control case. ``counts=false`` omits the counts and changes nothing else."""
    async with rows_read(office.database) as rows:
        (counted,) = (await office.secretary.get(f"/v1/circulars?unit={unit}"))["items"]
    assert counted["addressed"] == counted["acknowledged"] == MANY + 1 < rows.value

    (plain,) = (await office.secretary.get("/v1/circulars?counts=false"))["items"]
    assert plain == counted | dict.fromkeys(
        ("addressed", "acknowledged", "replied", "answer_again")
    )


async def test_queries_about_one_member_read_the_other_members_only_for_optional_counts(
    office: NotificationsOffice,
):
    unit = await office.add_member()
    form = await ReplyForm.issue(office, SLIP)
    await form.reply(unit, ATTENDS)
    await copy_replies_to_many_members(office)

    for caller, path in (
        (office.secretary, f"{form.path}/replies?unit={unit}"),
        (office.secretary, f"{form.path}/receipts?unit={unit}"),
        (office.secretary, f"/v1/circulars?unit={unit}&counts=false"),
        (office.as_member(unit), f"/v1/inbox?about_id={form.circular['id']}"),
    ):
        async with rows_read(office.database) as rows:
            assert len((await caller.get(path))["items"]) == 1
        assert 0 < rows.value < 50, path

    await assert_only_the_optional_counts_read_all_members(office, unit)


async def test_totals_are_counted_again_only_if_a_reply_has_changed(office: NotificationsOffice):
    unit = await office.add_member()
    form, *others = [await ReplyForm.issue(office, SLIP) for _ in range(3)]
    for one in (form, *others):
        await one.reply(unit, ATTENDS)
    await copy_replies_to_many_members(office)

    async def options_and_rows():
        async with rows_read(office.database, "replies") as rows:
            totals = await office.secretary.get(f"{form.path}/reply-totals")
        return [one["count"] for one in totals["questions"][0]["options"]], rows.value

    first_counts, first_rows = await options_and_rows()
    cached_counts, cached_rows = await options_and_rows()
    assert first_counts == cached_counts == [MANY + 1, 0]
    assert cached_rows <= first_rows - MANY, (
        "the replies are read for the cache key, but not counted"
    )

    await form.reply(unit, {"是否参加": "不参加"})
    assert await options_and_rows() == ([MANY, 1], first_rows)


async def search(form: ReplyForm, path: str) -> list[str]:
    found = await form.office.secretary.list_all(f"{form.path}/{path}")
    return [addressee["member_id"] for addressee in found]


@dataclass(frozen=True)
class Addressees:
    """A circular to three members, and a fourth member that joined after it was issued."""

    form: ReplyForm
    renamed: str
    """Replied as 北方网络, and is now called 南海云."""
    silent: str
    """Is called 北方数据, and has not replied."""
    other: str
    """Has a name that no search matches, and has not replied."""
    late: str
    """Is also called 南海云, but is no addressee."""


@pytest_asyncio.fixture(loop_scope="session", params=["all", "sector", "members"])
async def addressees(office: NotificationsOffice, request: pytest.FixtureRequest) -> Addressees:
    sector, audience = "access_service", request.param
    renamed, silent, other = [await office.add_member(sector) for _ in range(3)]
    for unit, name in (renamed, "北方网络"), (silent, "北方数据"):
        office.register.change_particulars(unit, sector, name=name)
    await office.sync_roster()

    audiences = {"sector": to_sector(sector), "members": to_members(renamed, silent, other)}
    form = await ReplyForm.issue(office, SLIP, audience=audiences.get(audience, {"kind": "all"}))
    await form.reply(renamed, ATTENDS)

    late = await office.add_member(sector)
    for unit in renamed, late:
        office.register.change_particulars(unit, sector, name="南海云")
    await office.sync_roster()
    return Addressees(form, renamed, silent, other, late)


@pytest.mark.slow
async def test_addressees_are_found_by_any_of_their_names_or_by_id(addressees: Addressees):
    renamed, silent, other = addressees.renamed, addressees.silent, addressees.other
    found = partial(search, addressees.form)

    for path in "replies", "receipts", "addressees":
        assert await found(f"{path}?q=北方") == sorted([renamed, silent])
        assert await found(f"{path}?q=网络 北方") == await found(f"{path}?q=南海") == [renamed]
        # %25 is a percent sign, which is no wildcard.
        assert await found(f"{path}?q=%25") == await found(f"{path}?q=北方&unit={other}") == []
        assert await found(f"{path}?unit={other}&unit={addressees.late}") == [other]


@pytest.mark.slow
async def test_a_search_combines_with_status_filters(addressees: Addressees):
    found = partial(search, addressees.form)

    assert await found("replies?q=北方&replied=true") == [addressees.renamed]
    assert await found("receipts?q=北方&status=outstanding") == [addressees.silent]


@pytest.mark.slow
async def test_a_search_narrows_the_list_but_not_the_counts(
    office: NotificationsOffice, addressees: Addressees
):
    """The list of addressees is the list of receipts with counts."""
    form = addressees.form

    counted = await office.secretary.get(f"{form.path}/addressees?q=南海")

    counts = [counted.pop(name) for name in ("addressed", "acknowledged", "outstanding")]
    assert counts == [3, 1, 2]
    del counted["unanswered"], counted["answer_again"]
    assert counted == await office.secretary.get(f"{form.path}/receipts?q=南海")
