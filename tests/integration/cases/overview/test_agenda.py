"""Each caller sees only their own deadlines in the case list, the agenda and the calendar."""

from datetime import timedelta
from typing import Any

import pytest
from sqlalchemy import bindparam, select, text

from deploy.demo.association import CONDUCT, NO_CONFLICT, TEXT
from deploy.demo.caller import Caller
from services.cases.overview.usecases import tell_officers
from shared.db.event_tables import announcement_counts
from shared.kernel.actor import Role
from shared.kernel.time_limits import morning_of
from tests.support.cases.agenda import AGENDA, agenda_items, create_calendar_feed
from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import CASES

A, B, C, D = range(4)
HALF_AN_HOUR = timedelta(minutes=30)
_SENT_REMINDERS = select(announcement_counts.c.aggregate_id).where(
    announcement_counts.c.aggregate_id.like(bindparam("day"))
)
_INSPECTION_REMINDERS = text(
    "SELECT CAST(body AS json) -> 'data' FROM outgoing_events WHERE type = 'cases.inspection.answer_due.v1'"
)
DELETE_REMINDERS = text(
    """
    WITH sent AS (DELETE FROM outgoing_events WHERE type = 'cases.work.waits.v1')
    DELETE FROM announcement_counts WHERE aggregate_id LIKE '%officer%' OR aggregate_id LIKE 'mediator%'
    """
)
KINDS = "reports", "violation-cases", "disputes", "inspections", "assessments"


async def a_case(office: CaseOffice, respondent: int, facts: str) -> str:
    """Open a violation case as the organ and return its path."""
    allegations = [{**CONDUCT, "facts": facts}]
    opening = {"respondent": office.units[respondent], "text": TEXT, "allegations": allegations}
    opened = await office.officer(3).post(CASES, opening, expect=201)
    return f"{CASES}/{opened['id']}"


async def take(office: CaseOffice, officer: int, case: str) -> None:
    body = {"capacity": "investigator", **NO_CONFLICT}
    await office.officer(officer).post(f"{case}/assignment", body)


@pytest.mark.slow
async def test_officer_can_filter_and_sort_cases(office: CaseOffice) -> None:
    first = await a_case(office, A, "一")
    await office.advance_days(10)
    second, third = await a_case(office, B, "二"), await a_case(office, C, "三")
    before = (await office.officer(1).get(third))["updated_at"]
    await take(office, 1, third)
    await office.officer(1).post(f"{third}/service", {"text": TEXT})

    async def titles(query: str, caller: Caller | None = None) -> list[str]:
        found = await (caller or office.officer(1)).get(f"{CASES}?{query}")
        return [case["title"] for case in found["items"]]

    assert await titles("") == ["三", "二", "一"]
    assert await titles("sort=last_day") == ["三", "一", "二"]
    assert await titles("mine=true") == ["三"]
    assert await titles("unassigned=true&sort=last_day") == ["一", "二"]
    assert await titles(f"changed_since={before.replace('+', '%2B')}") == ["三"]
    assert await titles("mine=true", office.unit(C)) == ["三"]
    assert [first, second] == [
        f"{CASES}/{i['url'].split('/')[-1]}"
        for i in (await office.officer(2).get(f"{AGENDA}?mine=true"))["items"]
    ]
    page = await office.officer(1).get(f"{CASES}?sort=last_day&limit=2")
    assert await titles(f"sort=last_day&limit=2&cursor={page['next_cursor']}") == ["二"]


@pytest.mark.slow
async def test_the_agenda_shows_neither_reporters_nor_hidden_cases(office: CaseOffice) -> None:
    report = {
        "respondent": office.units[B],
        "text": TEXT,
        "allegations": [{**CONDUCT, "citation": "第十三条"}],
    }
    await office.unit(A).post("/v1/reports", report, expect=201)
    case = await a_case(office, B, "未经许可使用数据。")
    screening, investigation = (
        ("reports", "screening_term"),
        ("violation-cases", "investigation_term"),
    )
    assert await agenda_items(office.unit(A)) == [(*screening, False)]
    assert await agenda_items(office.unit(B)) == []
    assert await agenda_items(office.officer()) == [(*screening, True), (*investigation, True)]

    await take(office, 1, case)
    await office.officer(1).post(f"{case}/service", {"text": TEXT})
    response = "violation-cases", "response_term"
    assert (*response, True) in await agenda_items(office.unit(B))
    assert await agenda_items(office.unit(C)) == []
    own = await create_calendar_feed(office.officer(1))
    assert await agenda_items(office.app.public, own) == [
        (*response, False),
        (*investigation, True),
    ]

    conflict = {"unit": office.units[B], "reason": "亲属关系。"}
    await office.officer(1).post("/v1/recusals", conflict, expect=201)
    assert await agenda_items(office.officer(1)) == []
    assert await agenda_items(office.app.public, own) == []


async def deadline_snapshot(
    office: CaseOffice, caller: Caller, calendar: str
) -> tuple[list[Any], list[str]]:
    """Return the caller's date-related responses (sorted lists, agenda, calendar) and the officers' morning
    reminders.
    """
    queries = ("", "?sort=last_day", "?mine=true", "?unassigned=true", "?overdue=true")
    lists = [f"/v1/{kind}{query}" for kind in KINDS for query in queries]
    agendas = [AGENDA, f"{AGENDA}?mine=true", f"{AGENDA}?limit=1"]
    answers = [await caller.request("GET", path) for path in (*lists, *agendas)]
    answers.append(await office.app.public.request("GET", calendar))
    async with office.database.begin() as tx:
        tx.now = morning_of(tx.today + timedelta(days=1), tx.zone) + HALF_AN_HOUR
        await tell_officers(tx)
        told = [row.aggregate_id for row in await tx.rows(_SENT_REMINDERS, day=f"%{tx.today}")]
        await tx.run(DELETE_REMINDERS)
    return [a.json() if a.is_success else a.status_code for a in answers], told


@pytest.mark.parametrize("who", ["respondent", "third member", "recused officer"])
@pytest.mark.slow
async def test_lists_agenda_and_calendar_do_not_reveal_a_hidden_matter(
    office: CaseOffice, who: str
) -> None:
    """The responses do not change when a report is filed, or when a case with deadlines is opened from it."""
    callers = {
        "respondent": office.unit(B),
        "third member": office.unit(C),
        "recused officer": office.officer(1),
    }
    caller = callers[who]
    if who == "recused officer":
        conflict = {"unit": office.units[B], "reason": "亲属关系。"}
        await caller.post("/v1/recusals", conflict, expect=201)

    calendar = await create_calendar_feed(caller)
    await office.advance_days(1)
    before, reminders_before = await deadline_snapshot(office, caller, calendar)

    report = {
        "respondent": office.units[B],
        "text": TEXT,
        "allegations": [{**CONDUCT, "citation": "第十三条"}],
    }
    filed = await office.unit(A).post("/v1/reports", report, expect=201)
    assert (await deadline_snapshot(office, caller, calendar))[0] == before

    opening = {"text": "立案。", "allegations": [CONDUCT]}
    opened = await office.officer(2).post(
        f"/v1/reports/{filed['id']}/opening", opening, headers={"If-Match": "*"}
    )
    await take(office, 2, f"{CASES}/{opened['case_id']}")

    after, reminders_after = await deadline_snapshot(office, caller, calendar)
    assert after == before
    if who == "recused officer":  # Officers share an inbox, so none of them is notified.
        assert reminders_after == reminders_before
    assert (await office.officer(2).get(f"{CASES}/{opened['case_id']}"))["reports"] == [filed["id"]]


def inspection_of_a_and_b(office: CaseOffice) -> dict[str, Any]:
    audience = {"kind": "members", "members": [office.units[place] for place in (A, B)]}
    return {"text": "请自查。", "provisions": ["art_13"], "audience": audience}


async def open_inspection_that_only_a_answers(office: CaseOffice) -> Any:
    body = inspection_of_a_and_b(office)
    inspection = await office.officer(1).post("/v1/inspections", body, expect=201)
    path = f"/v1/inspections/{inspection['id']}/assessments"
    await office.unit(A).post(path, {"text": "已自查。"}, expect=201)
    return inspection


async def test_an_inspection_cannot_be_due_in_the_past(office: CaseOffice) -> None:
    body = {**inspection_of_a_and_b(office), "due_on": "2026-01-05"}

    refused = await office.officer(1).post("/v1/inspections", body, expect=422)

    assert refused["code"] == "last_day_over"


async def test_an_inspection_is_a_task_only_for_those_who_have_not_answered(
    office: CaseOffice,
) -> None:
    answered, owed = [("inspections", "answer_term", is_mine) for is_mine in (False, True)]

    await open_inspection_that_only_a_answers(office)

    agendas = [await agenda_items(office.unit(place)) for place in (A, B, C)]
    assert agendas == [[answered], [owed], []]
    assert await agenda_items(office.unit(B), f"{AGENDA}?mine=true") == [owed]
    assert await agenda_items(office.unit(A), f"{AGENDA}?mine=true") == []


async def test_an_unanswered_inspection_reminds_the_silent_unit_and_is_overdue_until_closed(
    office: CaseOffice,
) -> None:
    inspection = await open_inspection_that_only_a_answers(office)

    await office.advance_days(31)

    async with office.database.begin() as tx:
        reminders = await tx.rows(_INSPECTION_REMINDERS)
    assert [data["members"] for (data,) in reminders] == [[{"member_id": office.units[B]}]] * 3
    overdue = (await office.officer(1).get("/v1/inspections?overdue=true"))["items"]
    assert [matter["id"] for matter in overdue] == [inspection["id"]]

    await office.officer(1).post(f"/v1/inspections/{inspection['id']}/closure", {"text": "报告。"})

    assert (await office.officer(1).get("/v1/inspections?overdue=true"))["items"] == []


@pytest.mark.slow
async def test_agenda_is_paginated(office: CaseOffice) -> None:
    """Items with the same deadline stay on the same page."""
    for day, place in enumerate((A, B, C, D)):
        await a_case(office, place, "一")
        if day != 1:  # The second and third case have the same deadline.
            await office.advance_days(1)
    found, after = [], ""
    for _ in range(4):
        page = await office.officer(1).get(f"{AGENDA}?limit=2{after}")
        found.append(len(page["items"]))
        after = f"&after={page['until'].replace('+', '%2B')}"
        if not page["has_more"]:
            break
    assert found == [3, 1]


@pytest.mark.slow
async def test_calendar_requires_a_secret_and_omits_titles(office: CaseOffice) -> None:
    dispute = {"parties": [office.units[D]], "text": TEXT}
    await office.unit(C).post("/v1/disputes", dispute, expect=201)
    own = await create_calendar_feed(office.unit(D))
    (item,) = (await office.app.public.get(own))["items"]
    assert (item["title_zh"], item["then"], len(item["reminders"])) == (None, "ending", 2)
    assert (await office.unit(D).get(AGENDA))["items"][0]["title_zh"] == TEXT
    newer = await create_calendar_feed(office.unit(D))
    for path, status in ((own, 404), (newer, 200), (f"{AGENDA}/calendar/{'a' * 43}", 404)):
        assert (await office.app.public.request("GET", path)).status_code == status
    await office.unit(D).request("DELETE", f"{AGENDA}/calendar", expect=204)
    await office.app.public.get(newer, expect=404)
    await office.app.as_("a stranger").get(AGENDA, expect=404)
    await office.app.as_("a registrar", Role.REGISTRAR).get(AGENDA, expect=404)


@pytest.mark.slow
async def test_officers_get_morning_reminders_except_for_hidden_matters(office: CaseOffice) -> None:
    async def told(days: int) -> list[str]:
        """Run the timer twice at 9:30, ``days`` days from now, and return the notified roles."""
        async with office.database.begin() as tx:
            tx.now = morning_of(tx.today + timedelta(days=days), tx.zone) + HALF_AN_HOUR
            await tell_officers(tx)
            await tell_officers(tx)
            found = await tx.rows(_SENT_REMINDERS, day=f"%{tx.today}")
        return [row.aggregate_id.rpartition("_")[0] for row in found]

    assert await told(1) == []
    await a_case(office, A, "一")
    assert await told(1) == ["case_officer"]
    assert await told(3) == []
    assert await told(90 - 3) == ["case_officer"]
    conflict = {"unit": office.units[A], "reason": "亲属关系。"}
    await office.officer(2).post("/v1/recusals", conflict, expect=201)
    assert await told(90) == []
