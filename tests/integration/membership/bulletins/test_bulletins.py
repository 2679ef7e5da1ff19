"""Bulletins are published when their month ends, never change, and are corrected by errata."""

import asyncio
import csv
import io
from datetime import date, datetime, timedelta
from itertools import pairwise

import pytest
import pytest_asyncio

from deploy.demo.caller import if_match
from services.membership.handlers import EVENT_HANDLERS
from shared.contracts.base import envelope
from shared.contracts.membership import BulletinPublished
from shared.contracts.notifications import LogSigned
from shared.kernel.actor import TOKEN_ROLES, Role
from shared.kernel.ids import new_id
from shared.kernel.time_limits import start_of
from tests.support.membership.bulletins import advance_to_next_month, bulletin_edition, next_month
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit
from tests.support.messaging.event_pipeline import consume_events
from tests.support.postgres import ZONE


async def rename(office: MembershipOffice, unit: Unit, name: str) -> None:
    """Change the unit's name, valid from today."""
    seen = await office.read(unit)
    await office.chair(unit).request(
        "PATCH", unit.path, {"legal_name_zh": name}, headers=if_match(seen), expect=200
    )


async def test_edition_is_published_when_its_month_ends(office: MembershipOffice) -> None:
    await office.member()
    started_on = await office.today()
    assert (await office.public.get("/v1/bulletins"))["items"] == []

    first = await advance_to_next_month(office)

    (summary,) = (await office.public.get("/v1/bulletins"))["items"]
    assert summary["number"] == 1
    assert summary["erratum_of"] is None
    assert summary["from_day"] == started_on.replace(day=1).isoformat()
    assert summary["to_day"] == (first - DAY).isoformat()
    published_at = datetime.fromisoformat(summary["published_at"])
    assert timedelta() <= published_at - start_of(first, ZONE) < timedelta(minutes=1)


async def assert_the_event_matches_the_summary(office: MembershipOffice, summary: Json) -> None:
    (event,) = await office.published_events(BulletinPublished)
    assert event.data["bulletin_id"] == summary["id"]
    for name in ("members_count", "joined_count", "ceased_count"):
        assert event.data[name] == summary[name], name
    assert event.data["register_head"] == summary["register_head"]


async def test_edition_and_its_event_report_the_joins_renames_and_exits_of_its_month(
    office: MembershipOffice,
) -> None:
    staying, leaving = await office.member(office.unit("甲公司")), await office.member()
    await rename(office, staying, "乙公司")
    await office.withdraw(leaving)

    await advance_to_next_month(office)

    (summary,) = (await office.public.get("/v1/bulletins"))["items"]
    counts = {"members_count": 1, "joined_count": 2, "ceased_count": 1, "renamed_count": 1}
    assert {name: summary[name] for name in counts} == counts
    edition = await bulletin_edition(office, 1)
    assert [(m["kind"], m["legal_name_zh"], m["former_name_zh"]) for m in edition["movements"]] == [
        ("joined", "乙公司", None),
        ("joined", leaving.name, None),
        ("renamed", "乙公司", "甲公司"),
        ("ceased", leaving.name, None),
    ]
    await assert_the_event_matches_the_summary(office, summary)


async def test_an_edition_has_the_newest_checkpoint_of_the_public_log(
    office: MembershipOffice,
) -> None:
    """Anyone with a copy of the edition can then detect and prove a rewrite of the log."""
    await office.member()
    signed = [
        envelope(
            LogSigned(name="log/1", checkpoint=checkpoint),
            id=new_id("evt"),
            sequence=number,
            time=await office.now(),
        )
        for number, checkpoint in enumerate(("old", "new"), start=1)
    ]

    await consume_events(office.database, EVENT_HANDLERS, signed)
    await advance_to_next_month(office)

    assert (await bulletin_edition(office, 1))["checkpoint"] == "new"


async def test_a_change_that_is_entered_late_appears_in_the_next_edition(
    office: MembershipOffice,
) -> None:
    unit = await office.member(office.unit("甲公司"))
    renamed_on = await office.today()
    await advance_to_next_month(office)
    seen = await office.read(unit)
    late = {"legal_name_zh": "乙公司", "valid_from": renamed_on.isoformat()}
    await office.chair(unit).request("PATCH", unit.path, late, headers=if_match(seen), expect=200)
    for _ in range(2):
        await advance_to_next_month(office)
    (movement,) = (await bulletin_edition(office, 2))["movements"]
    assert (movement["kind"], movement["is_late"]) == ("renamed", True)
    assert movement["on"] == renamed_on.isoformat()
    assert (await bulletin_edition(office, 3))["movements"] == []


async def test_names_that_never_took_effect_are_not_published(office: MembershipOffice) -> None:
    """One scheduled name had a typo that was corrected in time. Another scheduled rename was canceled."""
    unit, other = await office.member(office.unit("甲公司")), await office.member()
    await advance_to_next_month(office)  # so that the planned day is in the same month
    planned = await office.today() + 2 * DAY

    for member, name in (
        (unit, "乙公可"),
        (unit, "乙公司"),
        (other, "丁公司"),
        (other, other.name),
    ):
        body = {"legal_name_zh": name, "valid_from": f"{planned}"}
        headers = if_match(await office.read(member))
        await office.chair(member).request("PATCH", member.path, body, headers=headers, expect=200)
    assert "乙公" not in str(await office.public.get(f"{unit.path}/history"))

    await advance_to_next_month(office)
    renamed = [
        m for m in (await bulletin_edition(office, 2))["movements"] if m["kind"] == "renamed"
    ]
    assert [(m["legal_name_zh"], m["former_name_zh"]) for m in renamed] == [("乙公司", "甲公司")]

    shown = [
        await office.public.get(f"{unit.path}/history"),
        await office.public.get(f"{other.path}/history"),
        await office.public.get("/v1/register/movements"),
    ]
    assert "乙公可" not in str(shown)
    assert "丁公司" not in str(shown)
    assert str(shown).count("'乙公司'") == 2, "once in the history, and once in the movements"


async def test_missed_editions_are_published_later_in_order(office: MembershipOffice) -> None:
    await office.member()
    start = await office.today()
    later = start + 100 * DAY
    await office.skip(100 * DAY)
    assert await office.run_timer("publish_bulletins") == 3 + (
        next_month(next_month(next_month(next_month(start)))) <= later
    )
    events = await office.published_events(BulletinPublished)
    assert [e.data["number"] for e in events] == list(range(1, len(events) + 1))
    days = [(e.data["from_day"], e.data["to_day"]) for e in events]
    for (_, before), (after, _) in pairwise(days):
        assert date.fromisoformat(after) == date.fromisoformat(before) + DAY
    assert [e.data["joined_count"] for e in events] == [1] + [0] * (len(events) - 1)
    assert await office.run_timer("publish_bulletins") == 0


async def test_advancing_the_clock_publishes_every_later_edition_on_time(
    office: MembershipOffice,
) -> None:
    """The test clock moves from one due instant to the next, also after an edition was missed."""
    await office.member()
    await office.skip(40 * DAY)
    resumed_at = await office.now()
    await office.advance(70 * DAY)
    on_time = 0
    for event in await office.published_events(BulletinPublished):
        due = start_of(date.fromisoformat(event.data["to_day"]) + DAY, ZONE)
        if due > resumed_at:
            assert event.time - due < timedelta(minutes=1)
            on_time += 1
    assert on_time >= 2


async def test_concurrent_workers_publish_each_edition_once(office: MembershipOffice) -> None:
    await office.member()
    await office.skip(40 * DAY)
    await asyncio.gather(*(office.run_timer("publish_bulletins") for _ in range(3)))
    events = await office.published_events(BulletinPublished)
    assert [e.data["number"] for e in events] == list(range(1, len(events) + 1))
    assert len({e.data["from_day"] for e in events}) == len(events)


@pytest_asyncio.fixture(loop_scope="session")
async def original(office: MembershipOffice) -> Json:
    """Edition 1 as published. Its member has since changed its name and left, which the edition must not show."""
    unit = await office.member()
    await advance_to_next_month(office)
    edition = await bulletin_edition(office, 1)

    await rename(office, unit, "新名公司")
    await office.withdraw(unit)
    return edition


async def publish_erratum(office: MembershipOffice, *, of: int) -> Json:
    body = {"correction_zh": "第一行名称应为……", "correction_en": "Line 1 should read …"}
    erratum: Json = await office.registrar.post(f"/v1/bulletins/{of}/errata", body, expect=201)
    return erratum


@pytest.mark.slow
async def test_a_correction_is_published_as_a_new_edition_for_the_same_month(
    office: MembershipOffice, original: Json
) -> None:
    erratum = await publish_erratum(office, of=1)

    assert (erratum["number"], erratum["erratum_of"]) == (2, 1)
    assert (erratum["from_day"], erratum["to_day"]) == (original["from_day"], original["to_day"])
    assert erratum["correction"] == {"zh": "第一行名称应为……", "en": "Line 1 should read …"}


async def test_a_corrected_edition_only_gains_references_to_its_errata(
    office: MembershipOffice, original: Json
) -> None:
    erratum = await publish_erratum(office, of=1)
    await publish_erratum(office, of=2)

    assert await bulletin_edition(office, 1) == original | {"errata": [2, 3]}
    assert await bulletin_edition(office, 2) == erratum | {"errata": [3]}


@pytest.mark.slow
@pytest.mark.usefixtures("original")
async def test_an_erratum_of_an_erratum_refers_to_the_original(office: MembershipOffice) -> None:
    await publish_erratum(office, of=1)

    of_erratum = await publish_erratum(office, of=2)

    assert (of_erratum["number"], of_erratum["erratum_of"]) == (3, 1)


@pytest.mark.slow
@pytest.mark.usefixtures("original")
async def test_errata_are_listed_and_announced_like_other_editions(
    office: MembershipOffice,
) -> None:
    await publish_erratum(office, of=1)
    await publish_erratum(office, of=2)

    listed = (await office.public.get("/v1/bulletins"))["items"]
    assert [edition["number"] for edition in listed] == [3, 2, 1]
    events = await office.published_events(BulletinPublished)
    assert [event.data["erratum_of"] for event in events] == [None, 1, 1]


@pytest.mark.slow
@pytest.mark.usefixtures("original")
async def test_the_month_after_errata_gets_a_regular_edition_with_the_next_number(
    office: MembershipOffice,
) -> None:
    await publish_erratum(office, of=1)
    await publish_erratum(office, of=2)

    await advance_to_next_month(office)

    assert (await bulletin_edition(office, 4))["erratum_of"] is None


async def test_concurrent_errata_get_different_numbers(office: MembershipOffice) -> None:
    await office.member()
    await advance_to_next_month(office)
    body = {"correction_zh": "更正", "correction_en": "Correction"}
    published = await asyncio.gather(
        *(office.registrar.post("/v1/bulletins/1/errata", body, expect=201) for _ in range(4))
    )
    assert sorted(erratum["number"] for erratum in published) == [2, 3, 4, 5]


async def test_only_the_registrar_can_correct_and_only_a_published_edition(
    office: MembershipOffice,
) -> None:
    await office.member()
    await advance_to_next_month(office)
    body = {"correction_zh": "更正", "correction_en": "Correction"}
    problem = await office.registrar.post("/v1/bulletins/2/errata", body, expect=404)
    assert problem["code"] == "edition_unknown"
    assert (await office.public.get("/v1/bulletins/2", expect=404))["code"] == "edition_unknown"
    for role in sorted(TOKEN_ROLES - {Role.REGISTRAR}):
        caller = office.app.as_("someone", role)
        refused = await caller.post("/v1/bulletins/1/errata", body, expect=403)
        assert refused["code"] == "role_missing"
    await office.public.post("/v1/bulletins/1/errata", body, expect=401)


async def test_csv_escapes_cells_that_start_like_formulas(office: MembershipOffice) -> None:
    unit = await office.member()
    insert_formulas = "UPDATE particulars SET legal_name_en = '=1+1', legal_name_zh = '＠甲'"
    await office.execute(insert_formulas)
    await advance_to_next_month(office)
    answer = await office.public.request(
        "GET", "/v1/bulletins/1", headers={"Accept": "text/csv"}, expect=200
    )
    assert answer.headers["content-type"] == "text/csv; charset=utf-8"
    assert answer.headers["vary"] == "Accept, Authorization"
    (row,) = csv.DictReader(io.StringIO(answer.text))
    assert (row["kind"], row["member_id"]) == ("joined", unit.member_id)
    assert (row["legal_name_en"], row["legal_name_zh"]) == ("'=1+1", "'＠甲")
    assert row["former_name_zh"] == ""
    assert (await bulletin_edition(office, 1))["movements"][0]["legal_name_en"] == "=1+1"


async def test_no_edition_is_published_before_the_first_member(office: MembershipOffice) -> None:
    await office.advance(70 * DAY)
    assert (await office.public.get("/v1/bulletins"))["items"] == []
