"""Watched days: a docket line that starts with a date stays on the agenda until it is marked as done."""

from datetime import date
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.association import NO_CONFLICT
from deploy.demo.caller import Caller
from services.cases.docket.store.watched_days import watch_lines
from services.cases.docket.usecases.watched_days import move_days
from services.cases.memberships.usecases import replace_by_successor
from shared.kernel.actor import Role
from shared.kernel.dated_lines import DatedLine
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Rulebook, RuleDefinition
from shared.kernel.time_limits import Term
from tests.support.cases.agenda import create_calendar_feed, watched_day_labels
from tests.support.cases.deadlines import day_in
from tests.support.cases.disputes import file_dispute, settled_dispute
from tests.support.cases.office import CaseOffice
from tests.support.cases.officer_alerts import advance_and_list_reminders
from tests.support.cases.pages import CasePages
from tests.support.cases.reports import report_body
from tests.support.cases.violation_case import STATEMENT, Case
from tests.support.staff import set_officer

A, B, C, D = range(4)
PAYS, STOPS = "4.1", "4.2"  # the ids of the two terms of ``settled_dispute``
PROMISE_LABEL = "mends"


async def mediator_of(office: CaseOffice, path: str, *parties: int) -> Caller:
    for place in parties:
        await office.unit(place).post(f"{path}/mediation-consent")
    mediator = office.app.as_("a mediator", Role.MEDIATOR)
    assert "pays" not in str(await mediator.get(f"{path}/docket"))
    await mediator.post(f"{path}/assignment", NO_CONFLICT)
    return mediator


def payload(line: str, *, is_done: bool = True, text: str = "说明。") -> dict[str, Any]:
    return {"watched_day": line, "is_done": is_done, "text": text}


async def claim(caller: Caller, path: str) -> Any:
    return (await caller.get(f"{path}/docket"))["items"][0]["details"]


async def reminders(office: CaseOffice, due_on: date) -> list[set[str]]:
    events = await office.published_events("cases.matter.updated.v1")
    of_day = (event for event in events if event["due_on"] == str(due_on))
    return [{one["member_id"] for one in event["recipients"]} for event in of_day]


@pytest.mark.slow
async def test_settlement_terms_are_only_on_the_agendas_of_the_parties(office: CaseOffice) -> None:
    unit_a, unit_b = office.unit(A), office.unit(B)

    await settled_dispute(office)

    assert await watched_day_labels(unit_a) == await watched_day_labels(unit_b) == ["pays", "stops"]
    assert await watched_day_labels(office.unit(C)) == []
    assert await watched_day_labels(office.officer(), "") == []


@pytest.mark.slow
async def test_closing_one_settlement_term_leaves_the_other_open(office: CaseOffice) -> None:
    path, unit_a, unit_b = await settled_dispute(office), office.unit(A), office.unit(B)

    dispute = await unit_b.post(f"{path}/review", payload(PAYS))

    assert dispute["status"] == "settled"
    assert dispute["allowed_actions"] == ["review"]
    assert await watched_day_labels(unit_a) == ["stops"]


@pytest.mark.slow
async def test_the_latest_review_of_a_settlement_term_wins(office: CaseOffice) -> None:
    path, unit_a, unit_b = await settled_dispute(office), office.unit(A), office.unit(B)
    await unit_b.post(f"{path}/review", payload(PAYS))

    await unit_a.post(f"{path}/review", payload(PAYS, is_done=False))
    await unit_a.post(f"{path}/review", payload(STOPS, text=f"{await day_in(office, 30)} later"))
    await office.advance_days(11)  # The payment was due after 10 days.

    await assert_the_latest_reviews_apply(unit_b, path)


@pytest.mark.slow
async def test_a_review_of_a_term_that_the_settlement_lacks_is_refused(office: CaseOffice) -> None:
    path, unit_a = await settled_dispute(office), office.unit(A)

    refused = await unit_a.post(f"{path}/review", payload("4.3"), expect=422)

    assert refused["code"] == "day_unknown"


async def assert_the_latest_reviews_apply(party: Caller, path: str) -> None:
    """The reopened term is overdue, and the other term is replaced by a later one."""
    assert await watched_day_labels(party) == ["pays", "later"]
    assert await watched_day_labels(party, "") == ["later"]
    watched_days = (await party.get(path))["watched_days"]
    assert [day["status"] for day in watched_days] == ["overdue", "done", "open"]


@pytest.mark.slow
async def test_pages_and_calendar_show_each_settlement_term(
    office: CaseOffice, pages: CasePages
) -> None:
    path = await settled_dispute(office)
    for page in (path, f"{path}/review"):
        shown = await pages.text(B, page)
        assert (" pays " in shown, " stops " in shown) == (True, True), page
    home = await pages.text(B, "/en/")
    assert (" pays" in home, " stops" in home) == (True, True)
    items = (await office.public.get(await create_calendar_feed(office.unit(B))))["items"]
    assert [(due["title_zh"], due["article"], len(due["reminders"])) for due in items] == [
        (None, "21", 3)
    ] * 2


async def test_units_are_reminded_of_open_watched_days_even_if_the_date_moves(
    office: CaseOffice,
) -> None:
    path, both = await settled_dispute(office), set(office.units[:2])
    first, second, off = [await day_in(office, days) for days in (10, 20, 22)]
    await advance_and_list_reminders(office, 11)
    assert await reminders(office, first) == [both] * 3
    async with office.database.begin() as tx:
        await move_days(tx, {second: off})
    assert (await office.unit(A).get(path))["watched_days"][1]["due_on"] == str(off)
    await advance_and_list_reminders(office, 5)
    await office.unit(A).post(f"{path}/review", payload("4.2"))
    await advance_and_list_reminders(office, 10)
    assert (await reminders(office, second), await reminders(office, off)) == ([], [both] * 2)


@pytest.mark.slow
async def test_a_line_dated_today_leaves_nothing_to_review(office: CaseOffice) -> None:
    case = await Case.open(office)
    await case.serve()

    shown = await case.as_officer(1, "session", {"text": f"{await day_in(office, 0)} 谈话"})

    assert "review" not in shown["allowed_actions"]


async def promised_in_40_days(office: CaseOffice) -> tuple[Case, str]:
    """Return a served case whose respondent has made a dated promise, and the id of that watched day."""
    case, soon = await Case.open(office), await day_in(office, 40)
    await case.serve()
    answered = await case.do(case.unit, "response", {"text": f"{soon} {PROMISE_LABEL}"})
    return case, answered["watched_days"][0]["id"]


@pytest.mark.slow
async def test_respondent_reports_completion_but_only_an_officer_closes_a_watched_day(
    office: CaseOffice,
) -> None:
    case, promise = await promised_in_40_days(office)
    investigator, colleague = office.officer(1), office.officer(2)

    await case.do(case.unit, "review", payload(promise))
    for caller in (case.unit, investigator):
        assert await watched_day_labels(caller) == [PROMISE_LABEL]

    await case.do(colleague, "review", payload(promise))
    assert await watched_day_labels(case.unit) == []


@pytest.mark.slow
async def test_officers_are_still_reminded_of_a_watched_day_that_the_respondent_reports_as_done(
    office: CaseOffice,
) -> None:
    """Reminders come 7 and 3 days before the due date, and on it."""
    case, promise = await promised_in_40_days(office)

    await case.do(case.unit, "review", payload(promise))

    assert {33, 37, 40} <= set(await advance_and_list_reminders(office, 40))


@pytest.mark.slow
async def test_a_watched_day_is_a_task_of_the_investigators_colleagues_only_while_it_is_overdue(
    office: CaseOffice,
) -> None:
    case, promise = await promised_in_40_days(office)
    colleague = office.officer(2)
    await case.do(case.unit, "review", payload(promise))  # The respondent cannot close it.
    assert await watched_day_labels(colleague) == []
    assert await watched_day_labels(colleague, "") == [PROMISE_LABEL]  # the whole agenda

    await office.advance_days(41)
    assert await watched_day_labels(colleague) == [PROMISE_LABEL]

    await case.do(colleague, "review", payload(promise))
    assert await watched_day_labels(colleague) == []


async def with_internal_watched_days(office: CaseOffice) -> tuple[Case, date]:
    """Return a served case and the due date of its two watched days: one in an internal note, one in its review."""
    case, soon = await Case.open(office), await day_in(office, 2)
    await case.serve()
    await case.as_officer(1, "note", {"text": f"{soon} police"})
    await case.as_officer(1, "review", payload("4.1", is_done=False, text=f"{soon} police"))
    return case, soon


@pytest.mark.slow
async def test_the_respondent_learns_nothing_of_a_watched_day_in_an_internal_note(
    office: CaseOffice,
) -> None:
    case, soon = await with_internal_watched_days(office)

    await case.do(case.unit, "review", payload("4.1"), expect=422)  # as if it did not exist
    shown = await case.unit.get(case.path)
    assert "review" not in shown["allowed_actions"]
    assert "police" not in f"{shown}{await case.unit.get(f'{case.path}/docket')}"

    await advance_and_list_reminders(office, 3)
    assert await reminders(office, soon) == []


@pytest_asyncio.fixture(loop_scope="session")
async def overdue_case(office: CaseOffice) -> Case:
    """A case whose two internal watched days are overdue."""
    case, _ = await with_internal_watched_days(office)
    await advance_and_list_reminders(office, 3)
    return case


@pytest.mark.slow
@pytest.mark.usefixtures("overdue_case")
async def test_overdue_internal_watched_days_are_on_a_case_officers_agenda_until_a_recusal(
    office: CaseOffice,
) -> None:
    officer = office.officer(2)
    assert await watched_day_labels(officer, "overdue=true") == ["police"] * 2

    await officer.post("/v1/recusals", {"unit": office.units[C], "reason": "亲属"}, expect=201)

    assert await watched_day_labels(officer, "overdue=true") == []


@pytest.mark.slow
async def test_overdue_internal_watched_days_are_hidden_from_callers_who_cannot_read_the_note(
    office: CaseOffice, overdue_case: Case
) -> None:
    await set_officer(office, "a lawyer", case=(await Case.open(office)).id)
    callers = {
        "the respondent": overdue_case.unit,
        "the decider of another case": office.app.as_("a lawyer"),
        "the authority": office.app.as_("an official", Role.AUTHORITY),
    }

    for name, caller in callers.items():
        assert await watched_day_labels(caller, "overdue=true") == [], name


async def test_a_new_mediator_reads_the_settlement_that_was_broken(office: CaseOffice) -> None:
    old = await settled_dispute(office)
    own = f"{await day_in(office, 5)} pays double"
    await office.unit(A).post(f"{old}/review", payload("4.1", is_done=False, text=own))
    await office.advance_days(11)
    follows = old.rpartition("/")[2]
    new = await file_dispute(office, B, follows=follows)
    quoted = await claim(await mediator_of(office, new, A, B), new)
    assert quoted["broken_terms"] == [f"{await day_in(office, -1)} pays"]
    assert quoted["settlements"][0].startswith("保密。")
    with_stranger = await file_dispute(office, B, C, follows=follows)
    assert (await claim(office.unit(C), with_stranger)).keys() == {"parties", "follows"}


async def test_report_discloses_only_the_broken_settlement_terms(office: CaseOffice) -> None:
    naming = {
        **report_body(office),
        "text": f"见https://gongyue.example{await settled_dispute(office)}。",
    }
    await office.advance_days(11)
    broken = [f"{await day_in(office, -1)} pays"]
    for by, about, expected in ((A, B, broken), (C, B, None), (A, C, None)):
        body = {**naming, "respondent": office.units[about]}
        report = await office.unit(by).post("/v1/reports", body, expect=201)
        details = await claim(office.officer(), f"/v1/reports/{report['id']}")
        assert (details.get("broken_terms"), "保密" in str(details)) == (expected, False)


@pytest.mark.slow
async def test_a_settlement_term_is_not_broken_on_its_last_day(office: CaseOffice) -> None:
    body = {**report_body(office), "text": f"见{await settled_dispute(office)}。"}
    await office.advance_days(10)

    report = await office.unit(A).post("/v1/reports", body, expect=201)

    assert "broken_terms" not in await claim(office.officer(), f"/v1/reports/{report['id']}")


async def test_settlement_terms_pass_to_the_successor_after_a_merger(office: CaseOffice) -> None:
    path, due_on = await settled_dispute(office), await day_in(office, 10)
    office.register.end(office.units[B])
    await office.sync_roster()
    async with office.database.begin() as tx:
        await replace_by_successor(tx, office.units[B], office.units[D])
    await advance_and_list_reminders(office, 4)
    assert await reminders(office, due_on) == [{office.units[A], office.units[D]}]
    await office.unit(D).post(f"{path}/review", payload("4.2"))
    assert await watched_day_labels(office.unit(D)) == ["pays"]


@pytest.mark.slow
async def test_settlement_terms_still_bind_a_party_that_withdrew_from_the_dispute(
    office: CaseOffice,
) -> None:
    path, due_on = await settled_dispute(office, C), await day_in(office, 10)
    await office.unit(B).post(f"{path}/withdrawal", STATEMENT)
    await advance_and_list_reminders(office, 4)
    assert await reminders(office, due_on) == [set(office.units[:3])]
    assert await watched_day_labels(office.unit(B)) == ["pays", "stops"]
    mediator = await mediator_of(office, path, A, C)
    assert await watched_day_labels(mediator) == ["pays", "stops"]
    await office.unit(A).post(f"{path}/challenge")
    assert await watched_day_labels(mediator, "") == []


@pytest.mark.slow
async def test_watched_day_on_a_holiday_is_due_on_the_next_working_day(office: CaseOffice) -> None:
    case, off = await Case.open(office), date(2026, 10, 1)
    observed = RuleDefinition("holidays.CN", Term(days=1), "22", "house")
    rulebook = Rulebook(2, (*REFERENCE_RULEBOOK.entries.values(), observed))
    async with office.database.begin() as tx:
        await watch_lines(tx, case.id, 1, [DatedLine(off, "mends")], rulebook)
    (shown,) = (await office.officer(1).get(case.path))["watched_days"]
    assert shown["due_on"] == "2026-10-08"
