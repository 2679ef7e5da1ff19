"""Every later entry from outside the association alerts whoever handles that file, and nobody who must not know."""

import pytest

from deploy.demo.association import NO_CONFLICT
from services.cases.docket.domain.lifecycle import HANDLERS, Capacity
from services.cases.docket.domain.procedures import PROCEDURES
from shared.kernel.actor import Role
from tests.support.cases.letters import record_letter
from tests.support.cases.office import CaseOffice
from tests.support.cases.officer_alerts import alerted_stages, officer_emails
from tests.support.cases.reports import file_report
from tests.support.cases.stages import SENDER
from tests.support.cases.submissions import (
    STAGES,
    Stage,
    address_of,
    caller_for,
    case_in,
    dispute_in,
    employ,
    marked_files,
    post,
    report_in,
)
from tests.support.cases.violation_case import COMPLETE_RESPONSE, FINDINGS, C, Case
from tests.support.staff import set_officer

STAFF = {*HANDLERS, Capacity.ORGAN, Capacity.MEDIATOR_POOL}
OFFICERS = ("officer 1", "officer 2", "officer 3", "officer 6")
MEDIATORS = ("mediator 1", "mediator 2")
LAWYER = "zhou@law.example"

LATER_ENTRIES = [
    (prefix, status.value, action.value)
    for prefix, procedure in PROCEDURES.items()
    for action, rule in procedure.rules.items()
    if rule.by - STAFF
    for status in procedure.states
    if status in rule.allowed_in
]
"""Each action that somebody other than staff may take in an existing matter, in each status that allows it."""


async def emailed(office: CaseOffice) -> list[str]:
    return sorted(address for address, _stage, _path in await officer_emails(office))


def whose_task(stage: Stage, handlers: tuple[str, ...], status: str) -> set[str]:
    """Return the people whose task a submission is: its handlers, or all case officers if a case or report has none."""
    if stage.path.startswith("/v1/disputes"):
        return set(handlers)
    if stage.path.startswith("/v1/assessments") or (stage.file, status) == (
        stage.path,
        "withdrawn",
    ):
        return set()

    removed = set(stage.handlers) - set(handlers)
    return set(handlers or set(OFFICERS) - removed)


@pytest.mark.slow
@pytest.mark.parametrize(("kind", "status", "action"), LATER_ENTRIES)
async def test_a_later_entry_from_outside_reaches_its_handlers_and_nobody_else(
    office: CaseOffice, kind: str, status: str, action: str
) -> None:
    await employ(office, *OFFICERS, *MEDIATORS)
    stage = await STAGES[kind](office, status, action)
    await office.advance_days(1)
    notices, emails = len(await alerted_stages(office)), len(await officer_emails(office))

    after = await stage.take(action)

    # A self-assessment keeps its own task, and a dispute never reaches a shared inbox.
    new_notices = (await alerted_stages(office))[notices:]
    assert new_notices == (["waiting_case_answered"] if kind in ("cas", "rpt") else [])

    # A challenge removes the person who was assigned last.
    handlers = stage.handlers[:-1] if action == "challenge" else stage.handlers
    assert sorted((await officer_emails(office))[emails:]) == [
        (address_of(person), "waiting_case_answered", stage.path) for person in handlers
    ]

    marks = {one: await marked_files(caller_for(office, one)) for one in OFFICERS + MEDIATORS}
    assert {one: files for one, files in marks.items() if files} == {
        one: [stage.file] for one in whose_task(stage, handlers, after["status"])
    }
    assert await marked_files(stage.sender) == await marked_files(office.unit(C)) == []


async def test_the_answer_of_a_citizen_is_the_investigators_task_until_staff_write_in_the_file(
    office: CaseOffice,
) -> None:
    await employ(office, "officer 1")
    investigator = office.officer(1)
    stage = await report_in(office, "opened", sender=office.app.as_("citizen"))
    await post(investigator, f"{stage.path}/question")

    await stage.take("response")
    assert await emailed(office) == [address_of("officer 1")]
    assert await marked_files(investigator) == [stage.file]

    await post(investigator, f"{stage.file}/note")
    assert await marked_files(investigator) == []


async def test_an_entry_that_the_service_makes_does_not_answer_a_submission(
    office: CaseOffice,
) -> None:
    await employ(office, "officer 1")
    investigator = office.officer(1)
    stage = await report_in(office, "opened")
    await stage.take("response")
    entries_before = await investigator.list_all(f"{stage.file}/docket")

    await office.advance_days(40)

    later = (await investigator.list_all(f"{stage.file}/docket"))[len(entries_before) :]
    assert {entry["subject"] for entry in later} == {None}
    assert await marked_files(investigator) == [stage.file]


@pytest.mark.slow
async def test_a_first_entry_raises_no_alert(office: CaseOffice) -> None:
    await file_report(office, office.unit(0))

    assert await alerted_stages(office) == []
    assert await marked_files(office.officer(1)) == []


@pytest.mark.slow
async def test_a_handler_gets_one_email_for_each_sender_and_day(office: CaseOffice) -> None:
    await employ(office, "mediator 1")
    stage = await dispute_in(office, "mediation")
    mediator = caller_for(office, "mediator 1")

    for sender in (stage.sender, mediator, stage.sender, office.unit(C), stage.sender):
        await post(sender, f"{stage.path}/response")
    assert len(await emailed(office)) == 2

    await office.advance_days(1)
    await stage.take("response")
    assert len(await emailed(office)) == 3


@pytest.mark.slow
async def test_a_recorded_letter_alerts_the_investigator_but_not_the_officer_who_recorded_it(
    office: CaseOffice,
) -> None:
    await employ(office, "officer 1", "officer 4")
    stage = await case_in(office, "investigation")

    await record_letter(Case(office, stage.path))

    assert await emailed(office) == [address_of("officer 1")]
    assert await marked_files(office.officer(1)) == [stage.file]


@pytest.mark.slow
async def test_a_reply_by_post_is_a_task_for_the_colleagues_of_the_officer_who_recorded_it(
    office: CaseOffice,
) -> None:
    path = await file_report(office, office.officer(4), sender=SENDER)
    await post(office.officer(5), f"{path}/question")

    await post(office.officer(4), f"{path}/response")

    assert await marked_files(office.officer(5)) == [path]
    assert await marked_files(office.officer(4)) == []


@pytest.mark.slow
async def test_an_external_decider_hears_from_the_respondent_but_not_from_the_complainant(
    office: CaseOffice,
) -> None:
    await employ(office, "officer 1", "officer 4")
    complaint = await report_in(office, "opened")
    case = Case(office, complaint.file)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", FINDINGS)
    await set_officer(office, LAWYER, case=case.id)
    lawyer = office.app.as_(LAWYER)
    await case.do(lawyer, "assignment", {"capacity": "decider", **NO_CONFLICT})

    await complaint.take("response")
    assert LAWYER not in await emailed(office)
    assert await marked_files(lawyer) == []

    await Stage(case.path, case.unit, case.path).take("extension-request")
    assert LAWYER in await emailed(office)
    assert await marked_files(lawyer) == [case.path]

    # The decider's entry answers the respondent, but not the complainant, whom the decider cannot read.
    await case.do(lawyer, "returning")
    assert await marked_files(office.officer(1)) == [case.path]


@pytest.mark.slow
async def test_a_handler_who_has_lost_the_role_is_not_emailed(office: CaseOffice) -> None:
    await employ(office, "officer 1")
    stage = await case_in(office, "investigation")
    await set_officer(office, "officer 1", Role.SECRETARY, account=address_of("officer 1"))

    await stage.take("response")

    assert await emailed(office) == []


async def test_after_a_declared_conflict_each_other_officer_is_emailed_in_place_of_the_inbox(
    office: CaseOffice,
) -> None:
    await employ(office, "officer 1", "officer 2", "officer 3", "mediator 1")
    conflict = {"unit": office.units[C], "reason": "亲属"}
    await office.officer(3).post("/v1/recusals", conflict, expect=201)
    stage = await report_in(office, "received")

    await stage.take("response")

    assert await alerted_stages(office) == []
    assert await emailed(office) == [address_of("officer 1"), address_of("officer 2")]
    assert await marked_files(office.officer(3)) == []
