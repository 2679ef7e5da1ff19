"""Pending work appears in an agenda, and the responsible officers get a morning reminder."""

import pytest

from deploy.demo.association import NO_CONFLICT, TEXT
from services.cases.overview.usecases.reminders import next_morning_at
from shared.kernel.actor import Role
from shared.timers import seconds_until_due
from tests.support.cases.office import CaseOffice
from tests.support.cases.officer_alerts import MEDIATOR_MISSING, advance_and_list_reminders
from tests.support.cases.reports import report_body
from tests.support.cases.violation_case import ANY_VERSION, STATEMENT, Case

A, B, C = range(3)


async def pending_tasks(office: CaseOffice, officer: int) -> list[tuple[str, str]]:
    """Return the rule and ``then`` value of each task on an officer's home page."""
    items = (await office.officer(officer).get("/v1/cases-agenda?mine=true&overdue=true"))["items"]
    return [(item["rule"].removeprefix("violation."), item["then"]) for item in items]


async def a_mediation(office: CaseOffice) -> str:
    filed = {"parties": [office.units[C]], "text": TEXT}
    path = f"/v1/disputes/{(await office.unit(A).post('/v1/disputes', filed, expect=201))['id']}"
    for place in (A, C):
        await office.unit(place).post(f"{path}/mediation-consent")
    return path


async def test_morning_reminder_includes_assigned_matters(office: CaseOffice) -> None:
    """The clock stops on each of these mornings."""
    await (await Case.open(office)).serve()
    mediator = office.app.as_("a mediator", Role.MEDIATOR)
    await mediator.post(f"{await a_mediation(office)}/assignment", NO_CONFLICT)
    assert await advance_and_list_reminders(office, 14) == [
        1,
        8,
        9,
        12,
    ]  # Day 9 follows the reminder to the respondent.
    assert {39, 43, 46} <= set(await advance_and_list_reminders(office, 47, "mediator"))
    assert await office.published_events(MEDIATOR_MISSING) == []


async def test_timer_sleeps_until_the_next_morning(office: CaseOffice) -> None:
    """Otherwise the timer would poll every minute, and ``gongyue check`` would report it as late."""
    await Case.open(office)
    assert await advance_and_list_reminders(office, 2) == [1]
    assert await seconds_until_due(next_morning_at, office.app.database) > 0


@pytest.mark.slow
async def test_non_member_report_has_a_deadline_and_stays_on_the_agenda_until_decided(
    office: CaseOffice,
) -> None:
    await office.officer(1).post("/v1/reports", report_body(office), expect=201)
    tip = await office.app.as_("somebody").post("/v1/reports", report_body(office), expect=201)
    assert tip["deadlines"] == []
    assert await pending_tasks(office, 2) == [("screening_term", "missed")] * 2
    assert await advance_and_list_reminders(office, 16) == [1, 8, 12, 15, 16]
    assert len(await advance_and_list_reminders(office, 21)) == 3
    assert await pending_tasks(office, 2) == [("screening_term", "waiting")] * 2
    # Overdue items are listed only on request.
    assert (await office.officer(2).get("/v1/cases-agenda"))["items"] == []
    await office.officer(2).post(f"/v1/reports/{tip['id']}/refusal", STATEMENT, headers=ANY_VERSION)
    assert await pending_tasks(office, 2) == [("screening_term", "waiting")]


async def test_a_pending_tip_that_was_stored_without_a_deadline_gets_one(
    office: CaseOffice,
) -> None:
    await office.officer(1).post("/v1/reports", report_body(office), expect=201)
    await office.execute("DELETE FROM deadlines")

    assert await office.run_timer("start_missing_tip_deadlines") == 1

    assert await pending_tasks(office, 2) == [("screening_term", "missed")]


async def assert_an_unapproved_result_text_is_a_task_with_a_weekly_reminder(
    office: CaseOffice, colleague: int
) -> None:
    case = await Case.open(office)
    await case.decide(None)
    words = {"text": {"zh": "情节严重。"}}

    await case.as_officer(1, "publication", words)  # The investigator's text needs approval.
    await office.advance_days(30)

    assert await pending_tasks(office, colleague) == [("publication_term", "second_officer")]
    assert len(await advance_and_list_reminders(office, 7)) == 1
    await case.as_officer(colleague, "addendum", words)


async def assert_an_objection_to_a_refusal_is_a_task(office: CaseOffice, colleague: int) -> None:
    filed = await office.unit(A).post("/v1/reports", report_body(office), expect=201)
    await office.officer(2).post(
        f"/v1/reports/{filed['id']}/refusal", STATEMENT, headers=ANY_VERSION
    )
    assert await pending_tasks(office, colleague) == []

    await office.unit(A).post(f"/v1/reports/{filed['id']}/objection", STATEMENT)

    assert await pending_tasks(office, colleague) == [
        ("new_submission", None),
        ("screening_term", "missed"),
    ]


async def test_work_that_needs_a_second_officer_is_on_the_agenda_of_colleagues(
    office: CaseOffice,
) -> None:
    await assert_an_unapproved_result_text_is_a_task_with_a_weekly_reminder(office, colleague=4)
    await assert_an_objection_to_a_refusal_is_a_task(office, colleague=4)


async def test_secretary_is_reminded_while_a_dispute_has_no_mediator(office: CaseOffice) -> None:
    path, mediator = await a_mediation(office), office.app.as_("a mediator", Role.MEDIATOR)
    assert await advance_and_list_reminders(office, 62, "secretary") == list(range(3, 60, 7))
    ended = await office.unit(A).get(path)
    (term,) = (d for d in ended["deadlines"] if d["rule"] == "dispute.mediation_term")
    assert (ended["status"], term["status"]) == ("ended", "missed")
    events = await office.published_events(MEDIATOR_MISSING)
    assert {event["due_on"] for event in events} == {term["due_on"]}
    assert sum(event["has_ended"] for event in events) == 1
    await mediator.get(path, expect=404)
