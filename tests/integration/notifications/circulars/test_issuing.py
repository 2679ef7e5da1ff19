"""Issuing circulars: numbers without gaps, and addressees fixed at the time of issue."""

import asyncio
from typing import Any

import pytest
from sqlalchemy import text

from deploy.demo.caller import if_match, path_of
from services.notifications.circulars.usecases.circulars import issue_circular
from services.notifications.notices.domain.numbering import CIRCULARS
from services.notifications.notices.store.notices import lock_number
from shared.kernel.actor import Actor, Role, Subject
from shared.kernel.versions import ANY_VERSION
from shared.stores.roster.changes import apply_register_changes
from tests.support.checks.statements import recorded_statements
from tests.support.membership.register import tampered
from tests.support.notifications.circulars import to_members
from tests.support.notifications.office import NotificationsOffice
from tests.support.suite import ISSUER, status_and_code

SECRETARY = Actor(Subject(ISSUER, "secretary"), frozenset({Role.SECRETARY}))
UNKNOWN_UNIT = "mem_" + "0" * 32


def sequence_of(number: str) -> int:
    return int(number.rpartition("-")[2])


async def test_the_numbers_of_a_year_have_no_gaps(office: NotificationsOffice) -> None:
    await office.add_member()
    numbers = [(await office.issue())["number"] for _ in range(3)]
    year = office.register.today.year
    assert [sequence_of(number) for number in numbers] == [1, 2, 3]
    assert all(number.startswith("C-") for number in numbers)
    assert int(numbers[0].split("-")[1]) in (year, year + 1)


@pytest.mark.slow
async def test_twenty_concurrent_issues_leave_no_gap(office: NotificationsOffice) -> None:
    await office.add_member()
    drafts = [await office.draft() for _ in range(20)]
    issued = await asyncio.gather(*(office.act(draft, "/issue") for draft in drafts))
    assert sorted(sequence_of(circular["number"]) for circular in issued) == list(range(1, 21))
    in_order = sorted(issued, key=lambda circular: str(circular["issued_at"]))
    assert [sequence_of(circular["number"]) for circular in in_order] == list(range(1, 21))


async def test_a_rolled_back_issue_leaves_no_gap(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    lost, kept = await office.draft(), await office.draft()
    with pytest.raises(ZeroDivisionError):
        await _issue_and_roll_back(office, lost)
    assert sequence_of((await office.act(kept, "/issue"))["number"]) == 1
    assert len(await office.inbox(unit)) == 1
    assert (await office.secretary.get(path_of(lost)))["status"] == "draft"


async def _issue_and_roll_back(office: NotificationsOffice, draft: dict[str, Any]) -> None:
    async with office.database.begin() as tx:
        circular = await issue_circular(tx, draft["id"], SECRETARY, ANY_VERSION)
        assert circular.number is not None
        raise ZeroDivisionError


async def test_concurrent_requests_issue_a_draft_once(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    draft = await office.draft()
    answers = await asyncio.gather(
        *(
            office.secretary.request("POST", f"{path_of(draft)}/issue", headers=if_match(draft))
            for _ in range(5)
        )
    )
    assert sorted(answer.status_code for answer in answers) == [200, 412, 412, 412, 412]
    assert len(await office.inbox(unit)) == 1
    assert await office.scalar("SELECT last FROM numbers") == 1


async def test_repeating_an_idempotency_key_issues_once(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    draft = await office.draft()
    headers = {**if_match(draft), "Idempotency-Key": "issue-1"}
    path = f"{path_of(draft)}/issue"
    first = await office.secretary.request("POST", path, headers=headers, expect=200)
    second = await office.secretary.request("POST", path, headers=headers, expect=200)
    assert second.headers["Idempotency-Replayed"] == "true"
    assert second.json() == first.json()
    assert len(await office.inbox(unit)) == 1


async def test_issuing_is_refused_while_the_roster_is_empty(office: NotificationsOffice) -> None:
    draft = await office.draft()
    answer = await office.secretary.request(
        "POST", f"{path_of(draft)}/issue", headers=if_match(draft)
    )
    assert status_and_code(answer) == (409, "roster_not_ready")
    assert await office.secretary.get(path_of(draft)) == draft
    assert await office.scalar("SELECT count(*) FROM notices") == 0


async def test_issuing_is_refused_while_the_roster_is_rebuilt(office: NotificationsOffice) -> None:
    """An incomplete roster would leave out members, and an issued circular cannot be recalled."""
    first, second = await office.add_member(), await office.add_member()
    await office.issue()
    draft = await office.draft()
    office.register.accede()
    async with office.database.begin() as tx:
        # A change that breaks the hash chain starts a rebuild, of which only a part arrives.
        await apply_register_changes(tx, [tampered(office.register.changes[-1])])
        await apply_register_changes(tx, office.register.changes[:2])

    path = f"{path_of(draft)}/issue"
    refused = await office.secretary.request("POST", path, headers=if_match(draft))
    assert status_and_code(refused) == (409, "roster_not_ready")

    async with office.database.begin() as tx:
        await apply_register_changes(tx, office.register.changes)
    issued = await office.act(draft, "/issue")
    for unit in (first, second):
        assert (await office.inbox(unit))[0]["number"] == issued["number"]


async def test_issuing_to_units_that_are_not_members_is_refused_and_uses_no_number(
    office: NotificationsOffice,
) -> None:
    """The error points to their positions in the request and does not echo their ids."""
    stays, leaves = await office.add_member(), await office.add_member()
    draft = await office.draft(audience=to_members(UNKNOWN_UNIT, stays, leaves))
    await office.end_membership(leaves)

    response = await office.secretary.request(
        "POST", f"{path_of(draft)}/issue", headers=if_match(draft)
    )

    assert status_and_code(response) == (409, "named_units_not_members")
    assert [error["pointer"] for error in response.json()["errors"]] == [
        "/audience/members/0",
        "/audience/members/2",
    ]
    assert UNKNOWN_UNIT not in response.text
    assert sequence_of((await office.issue())["number"]) == 1, "a refused issue leaves no gap"


async def test_the_cost_of_issuing_does_not_depend_on_the_number_of_members(
    office: NotificationsOffice,
) -> None:
    """All members share one notice row."""
    for _ in range(3):
        office.register.accede()
    await office.sync_roster()
    cost_with_few_members = await _cost_of_issue(office)

    for _ in range(297):
        office.register.accede()
    await office.sync_roster()

    assert await _cost_of_issue(office) == cost_with_few_members
    assert cost_with_few_members["rows"] == {
        "notices": 1,
        "notice_addressees": 0,
        "notice_readings": 0,
    }


async def _cost_of_issue(office: NotificationsOffice) -> dict[str, Any]:
    draft = await office.draft()
    before = await _rows(office)
    async with office.database.begin() as tx:
        with recorded_statements(office.database) as statements:
            await issue_circular(tx, draft["id"], SECRETARY, ANY_VERSION)
    after = await _rows(office)
    assert len(statements) > 0
    return {
        "statements": len(statements),
        "rows": {table: after[table] - before[table] for table in before},
    }


async def _rows(office: NotificationsOffice) -> dict[str, int]:
    tables = ("notices", "notice_addressees", "notice_readings")
    return {table: await office.scalar(f"SELECT count(*) FROM {table}") for table in tables}


async def test_numbering_restarts_every_year(office: NotificationsOffice) -> None:
    async with office.database.begin() as tx:
        last_year = tx.today.year - 1
        await tx.run(text("INSERT INTO numbers VALUES ('C', :year, 77)"), year=last_year)
        assert (await lock_number(tx, CIRCULARS)).next().sequence == 1
