"""An external decision-maker can access only one case, and the matters of an officer who leaves become unassigned."""

from datetime import timedelta
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.association import NO_CONFLICT
from deploy.demo.caller import Caller
from shared.kernel.actor import Role, Scope, Subject
from shared.kernel.time_limits import start_of
from tests.support.cases.agenda import AGENDA, agenda_items, create_calendar_feed
from tests.support.cases.deadlines import day_in, suspend
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages
from tests.support.cases.violation_case import (
    CASES,
    COMPLETE_RESPONSE,
    DECISION,
    FINDINGS,
    STATEMENT,
    C,
    Case,
)
from tests.support.postgres import ZONE
from tests.support.staff import set_officer
from tests.support.suite import ISSUER

LAWYER = "zhou@law.example"
INVESTIGATION = [("violation-cases", "investigation_term", True)]


def assignment_as(capacity: str) -> dict[str, Any]:
    return {"capacity": capacity, **NO_CONFLICT}


async def can_read(caller: Caller, path: str) -> bool:
    return {200: True, 404: False}[(await caller.request("GET", path)).status_code]


async def notified_addresses(office: CaseOffice) -> list[str]:
    """Run the timer and return the addresses of the external decision-makers notified so far."""
    await office.run_timer("call_outsiders")
    return [
        event["email"] for event in await office.published_events("cases.work.outsider_awaited.v1")
    ]


async def with_officers(office: CaseOffice, *numbers: int) -> None:
    for number in numbers:
        await set_officer(office, f"officer {number}", Role.CASE_OFFICER)


async def attach_file(case: Case) -> str:
    """Add a note with a file to the case, and return the file's path."""
    file = await case.office.officer(5).post("/v1/documents", content=case.id.encode(), expect=201)
    documents = [{"id": file["id"], "title": "证据"}]
    await case.as_officer(5, "note", {**STATEMENT, "documents": documents})
    return f"/v1/documents/{file['id']}"


@pytest_asyncio.fixture(loop_scope="session")
async def answered_case(office: CaseOffice) -> Case:
    """A case that awaits its findings. Neither of the two officers can decide: 5 opened it, and 1 investigates."""
    await with_officers(office, 1, 5)
    case = await Case.open(office)
    await case.serve()
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    return case


@pytest_asyncio.fixture(loop_scope="session")
async def lawyers_case(office: CaseOffice, answered_case: Case) -> Case:
    """The same case after its findings, with an external lawyer appointed to decide it."""
    await answered_case.as_officer(1, "findings", FINDINGS)
    await set_officer(office, LAWYER, case=answered_case.id)
    return answered_case


async def decide_as_the_lawyer(case: Case) -> None:
    lawyer = case.office.app.as_(LAWYER)
    await case.do(lawyer, "assignment", assignment_as("decider"))
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.do(lawyer, "decision", DECISION)


@pytest.mark.slow
async def test_only_officers_see_that_a_case_lacks_a_decider_until_one_is_appointed(
    office: CaseOffice, answered_case: Case
) -> None:
    case = answered_case
    assert (await case.office.officer(1).get(case.path))["lacks_officer"] is None

    assert (await case.as_officer(1, "findings", FINDINGS))["lacks_officer"] == "decider"
    assert (await case.unit.get(case.path))["lacks_officer"] is None

    await set_officer(office, LAWYER, case=case.id)
    assert (await office.officer(1).get(case.path))["lacks_officer"] is None


@pytest.mark.slow
async def test_an_appointment_lets_an_external_lawyer_read_the_case_and_take_it_on(
    office: CaseOffice, answered_case: Case
) -> None:
    case, lawyer = answered_case, office.app.as_(LAWYER)
    file, docket = await attach_file(case), f"{case.path}/docket"
    await case.as_officer(1, "findings", FINDINGS)
    assert not await can_read(lawyer, case.path)

    await set_officer(office, LAWYER, case=case.id)

    (listed,) = await lawyer.list_all(CASES)
    assert listed["allowed_actions"] == ["assignment"]
    assert listed["next_action"] == "assignment"
    assert await lawyer.list_all(docket) == await office.officer(1).list_all(docket)
    assert await can_read(lawyer, file)


@pytest.mark.slow
async def test_an_external_lawyer_reads_nothing_outside_the_appointed_case(
    office: CaseOffice, lawyers_case: Case
) -> None:
    lawyer, other = office.app.as_(LAWYER), await Case.open(office)
    other_file = await attach_file(other)

    assert [listed["id"] for listed in await lawyer.list_all(CASES)] == [lawyers_case.id]
    assert not await can_read(lawyer, other_file)
    for path in (other.path, f"{other.path}/docket", "/v1/case-results", "/v1/inspections"):
        assert not await can_read(lawyer, path), path


@pytest.mark.slow
async def test_an_external_lawyer_acts_for_the_organ_only_as_the_decider(
    office: CaseOffice, lawyers_case: Case
) -> None:
    case, lawyer = lawyers_case, office.app.as_(LAWYER)

    for action in ("note", "discontinuance"):
        await case.do(lawyer, action, expect=403)
    refused = await case.do(lawyer, "assignment", assignment_as("investigator"), 403)
    assert refused["code"] == "outsiders_only_judge"

    await case.do(lawyer, "assignment", assignment_as("decider"))
    assert (await lawyer.list_all(f"{case.path}/docket"))[-1]["capacity"] == "organ"


@pytest.mark.slow
async def test_an_external_lawyer_is_notified_once_on_appointment_and_once_when_the_decision_is_due(
    office: CaseOffice, lawyers_case: Case
) -> None:
    case = lawyers_case
    assert await notified_addresses(office) == await notified_addresses(office) == [LAWYER]

    await case.do(office.app.as_(LAWYER), "assignment", assignment_as("decider"))
    await office.advance_days(1)
    assert await notified_addresses(office) == [LAWYER], "the respondent still has time"

    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    assert await notified_addresses(office) == [LAWYER] * 2


@pytest.mark.slow
async def test_an_external_lawyers_calendar_shows_the_deadline_until_the_decision(
    office: CaseOffice, lawyers_case: Case
) -> None:
    calendar = await create_calendar_feed(office.app.as_(LAWYER))
    assert await agenda_items(office.public, calendar) == INVESTIGATION

    await decide_as_the_lawyer(lawyers_case)

    assert await agenda_items(office.public, calendar) == [], "the officers publish"


@pytest.mark.slow
async def test_an_external_lawyer_loses_access_at_publication_and_an_appeal_does_not_restore_it(
    office: CaseOffice, lawyers_case: Case
) -> None:
    case, lawyer = lawyers_case, office.app.as_(LAWYER)
    file = await attach_file(case)
    await decide_as_the_lawyer(case)

    await case.publish(STATEMENT["text"], by=1)
    assert not await can_read(lawyer, case.path)

    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)
    assert [await can_read(lawyer, path) for path in (case.path, file)] == [False, False]


@pytest.mark.slow
async def test_the_page_asks_for_a_new_appointment_if_an_external_lawyers_decision_is_appealed(
    lawyers_case: Case, pages: CasePages
) -> None:
    case = lawyers_case
    await decide_as_the_lawyer(case)
    await case.publish(STATEMENT["text"], by=1)

    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)

    page = await pages.open(("officer 1", Role.CASE_OFFICER), case.path)
    assert "No officer is eligible for this role: Appeal officer." in page
    assert f"only_case={case.id}" in page  # the link to appoint someone for this case only


async def test_external_decider_is_notified_at_midnight_when_a_suspension_ends(
    office: CaseOffice, answered_case: Case
) -> None:
    await answered_case.as_officer(1, "findings", FINDINGS)
    resumes_on = await day_in(office, 2)
    await suspend(answered_case, days=2)
    await set_officer(office, LAWYER, case=answered_case.id)
    assert await notified_addresses(office) == []

    await office.set_clock(start_of(resumes_on, ZONE) + timedelta(minutes=5))

    assert await notified_addresses(office) == [LAWYER]


async def test_external_decider_sees_the_case_only_in_person_and_if_independent_of_the_respondent(
    office: CaseOffice,
) -> None:
    """Any mandate of the respondent excludes: one only for voting, one for the person's new account, and one that ended today."""
    case, unit = await Case.open(office), office.units[C]
    async with office.database.begin() as tx:
        office.register.now = tx.now
    office.register.appoint(unit, Subject(ISSUER, "voter"), Scope.VOTE)
    office.register.appoint(unit, Subject(ISSUER, "new address"), Scope.VOTE)
    office.register.remove(unit, office.register.appoint(unit, Subject(ISSUER, "until today")))
    office.register.appoint(office.units[0], Subject(ISSUER, "of another unit"))
    await office.sync_roster()
    accounts = {"voter": "", "moved": "new address", "until today": "", "of another unit": ""}

    has_access = {}
    for sub, account in accounts.items():
        await set_officer(office, sub, case=case.id, account=account)
        has_access[sub] = await can_read(office.app.as_(sub, member="none"), case.path)

    assert [sub for sub in has_access if has_access[sub]] == ["of another unit"]
    await assert_an_external_decider_has_no_access_while_acting_for_a_unit(office, case)


async def assert_an_external_decider_has_no_access_while_acting_for_a_unit(
    office: CaseOffice, case: Case
) -> None:
    assert not await can_read(office.app.as_("of another unit", member=office.units[0]), case.path)


async def test_no_officer_or_mediator_takes_on_a_matter_of_a_unit_that_they_represent(
    office: CaseOffice,
) -> None:
    case = await Case.open(office)
    dispute = await office.unit(0).post(
        "/v1/disputes", {**STATEMENT, "parties": [office.units[1]]}, 201
    )
    path = f"/v1/disputes/{dispute['id']}"
    for place in (0, 1):
        await office.unit(place).post(f"{path}/mediation-consent")
    for unit, sub in ((C, "officer 7"), (1, "voter")):
        office.register.appoint(office.units[unit], Subject(ISSUER, sub), Scope.VOTE)
    await office.sync_roster()

    refusals = (
        await case.do(office.officer(7), "assignment", assignment_as("investigator"), 403),
        await office.app.as_("voter", Role.MEDIATOR).post(f"{path}/assignment", NO_CONFLICT, 403),
    )

    assert [refusal["code"] for refusal in refusals] == ["represents_unit"] * 2
    await office.app.as_("neutral", Role.MEDIATOR).post(f"{path}/assignment", NO_CONFLICT)


async def assert_gaining_a_role_returns_no_case(office: CaseOffice) -> None:
    await set_officer(office, "officer 1", Role.CASE_OFFICER, Role.REGISTRAR)

    assert await office.published_events("cases.work.returned.v1") == []


async def assert_the_deadline_passes_unchanged_to_eligible_colleagues(case: Case) -> None:
    office = case.office
    own, colleague, recused = [await create_calendar_feed(office.officer(n)) for n in (1, 2, 3)]

    async def calendars() -> list[Any]:
        return [await agenda_items(office.public, path) for path in (own, colleague, recused)]

    before = await case.deadline("investigation")
    assert await calendars() == [INVESTIGATION, [], []]

    await set_officer(office, "officer 1", Role.REGISTRAR)  # no longer a case officer

    assert await calendars() == [[], INVESTIGATION, []]
    assert await case.deadline("investigation") == before
    assert [n["role"] for n in await office.published_events("cases.work.returned.v1")] == [
        "case_officer"
    ]


async def assert_a_rejected_challenge_does_not_restore_an_officer_who_left(case: Case) -> None:
    await case.assign(2, "investigator")
    challenge = {**STATEMENT, "capacity": "investigator"}
    await case.do(case.unit, "challenge", challenge)
    await set_officer(case.office, "officer 2")

    rejected = await case.as_officer(5, "rejection", challenge)

    assert [p["capacity"] for p in rejected["participants"] if not p["until"]] == ["respondent"]


async def test_case_is_unassigned_when_its_officer_leaves(office: CaseOffice) -> None:
    await with_officers(office, 1, 2, 3)
    case = await Case.open(office)
    conflict = {"unit": office.units[C], "reason": "亲属关系。"}
    await office.officer(3).post("/v1/recusals", conflict, expect=201)
    await case.serve()

    await assert_gaining_a_role_returns_no_case(office)
    await assert_the_deadline_passes_unchanged_to_eligible_colleagues(case)
    await assert_a_rejected_challenge_does_not_restore_an_officer_who_left(case)


@pytest.mark.slow
async def test_a_new_registrar_does_not_return_the_cases_of_other_officers(
    office: CaseOffice,
) -> None:
    case = await Case.open(office)
    await case.assign(1, "investigator")

    await set_officer(office, "registrar", Role.REGISTRAR)

    assert await office.published_events("cases.work.returned.v1") == []


@pytest.mark.slow
async def test_a_finished_case_whose_deadlines_were_met_is_not_in_the_officers_workload(
    office: CaseOffice,
) -> None:
    await with_officers(office, 1)
    workload = f"/v1/workloads/{await office.scalar('SELECT id FROM officers')}"
    finished, running = await Case.open(office), await Case.open(office)
    for case in (finished, running):
        await case.assign(1, "investigator")

    await finished.as_officer(2, "discontinuance")

    taken_on = (await office.officer(2).get(workload))["taken_on"]
    assert [assignment["matter"]["id"] for assignment in taken_on] == [running.id]


async def test_mediator_who_leaves_loses_access_and_another_takes_over(
    office: CaseOffice,
) -> None:
    await set_officer(office, "first", Role.MEDIATOR)
    file = await office.unit(0).post("/v1/documents", content=b"secret", expect=201)
    claim = {
        **STATEMENT,
        "parties": [office.units[1]],
        "documents": [{"id": file["id"], "title": "账"}],
    }
    dispute = await office.unit(0).post("/v1/disputes", claim, expect=201)
    path, document = f"/v1/disputes/{dispute['id']}", f"/v1/documents/{file['id']}"
    for place in (0, 1):
        await office.unit(place).post(f"{path}/mediation-consent")
    first, second = (office.app.as_(sub, Role.MEDIATOR) for sub in ("first", "second"))

    await first.post(f"{path}/assignment", NO_CONFLICT)
    assert await can_read(first, document)
    assert await agenda_items(second, AGENDA) == []

    await set_officer(office, "first")  # without a role: the mediator leaves
    assert not await can_read(office.app.as_("first"), document)
    assert await agenda_items(second, AGENDA) == [("disputes", "mediation_term", True)]
    await second.post(f"{path}/assignment", NO_CONFLICT)


async def test_a_dispute_that_ends_while_its_mediator_leaves_is_not_offered_to_the_others(
    office: CaseOffice,
) -> None:
    await set_officer(office, "first", Role.MEDIATOR)
    claim = {**STATEMENT, "parties": [office.units[1]]}
    dispute = await office.unit(0).post("/v1/disputes", claim, expect=201)
    path = f"/v1/disputes/{dispute['id']}"
    for place in (0, 1):
        await office.unit(place).post(f"{path}/mediation-consent")
    await office.app.as_("first", Role.MEDIATOR).post(f"{path}/assignment", NO_CONFLICT)
    # With its deadline still running, the dispute is listed as open, and is over once it is locked.
    async with office.database.begin() as tx:
        await tx.run("UPDATE matters SET status = 'ended' WHERE id = :id", id=dispute["id"])

    await set_officer(office, "first")

    assert not await can_read(office.app.as_("second", Role.MEDIATOR), path)


async def test_an_officer_who_leaves_cannot_read_the_evidence_that_they_filed(
    office: CaseOffice,
) -> None:
    await with_officers(office, 1, 5)
    file = await attach_file(await Case.open(office))

    await set_officer(office, "officer 5")

    assert not await can_read(office.app.as_("officer 5"), file)
    assert await can_read(office.officer(1), file)
