"""Alerts to officers about work without a deadline, and to operators about register changes that could not be
applied.
"""

from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.association import NO_CONFLICT, TEXT
from deploy.demo.caller import path_of
from services.cases.handlers import when_register_changed
from shared.kernel.actor import Role, Scope, Subject
from shared.kernel.ids import new_id
from tests.support.cases.agenda import is_mine_flags
from tests.support.cases.deadlines import suspend
from tests.support.cases.office import CaseOffice
from tests.support.cases.officer_alerts import alerted_stages, officer_emails
from tests.support.cases.pages import CasePages
from tests.support.cases.violation_case import C, Case
from tests.support.staff import set_officer
from tests.support.suite import ISSUER

ADDRESS = "li@association.example"


async def appoint(office: CaseOffice, place: int, sub: str) -> None:
    office.register.appoint(office.units[place], Subject(ISSUER, sub), Scope.CASES)
    async with office.database.begin() as tx:
        await when_register_changed(tx, office.register.changes[-1:])


async def assert_only_the_officers_get_one_task_alert_and_email(case: Case, rule: str) -> None:
    office, investigator = case.office, case.office.officer(1)

    assert await is_mine_flags(investigator, rule) == [True]
    assert await is_mine_flags(case.unit, rule) == []
    assert await alerted_stages(office) == ["waiting_case_answered"]
    assert await officer_emails(office) == [(ADDRESS, "waiting_case_answered", case.path)]


async def test_submissions_in_a_suspended_case_alert_the_investigator_once_until_an_officer_reacts(
    office: CaseOffice,
) -> None:
    await set_officer(office, "officer 1", Role.CASE_OFFICER, account=ADDRESS)
    investigator = office.officer(1)
    case, rule = await Case.open(office), "violation.new_submission"
    await case.serve()
    await suspend(case, 200)
    assert await is_mine_flags(investigator, rule) == []

    for _ in range(2):
        await case.do(case.unit, "response", {"text": "法院已经判决，请恢复审理。"})
    await assert_only_the_officers_get_one_task_alert_and_email(case, rule)

    await case.do(investigator, "note")
    assert await is_mine_flags(investigator, rule) == []


@pytest_asyncio.fixture(loop_scope="session")
async def case(office: CaseOffice) -> Case:
    """A served case against C, which officer 1 investigates."""
    await set_officer(office, "officer 1", Role.CASE_OFFICER, account=ADDRESS)
    case = await Case.open(office)
    await case.serve()
    return case


@pytest.mark.slow
@pytest.mark.usefixtures("case")
@pytest.mark.parametrize(
    ("unit", "officer"),
    [
        pytest.param(0, "officer 1", id="another unit appoints the investigator"),
        pytest.param(C, "officer 2", id="the respondent appoints an uninvolved officer"),
    ],
)
async def test_an_unrelated_mandate_raises_no_alert(
    office: CaseOffice, unit: int, officer: str
) -> None:
    await appoint(office, unit, officer)

    assert await alerted_stages(office) == []


@pytest.mark.slow
async def test_a_mandate_from_the_respondent_to_the_investigator_alerts_the_officers(
    office: CaseOffice, case: Case
) -> None:
    investigator, colleague = office.officer(1), office.officer(3)

    await appoint(office, C, "officer 1")

    assert await alerted_stages(office) == ["mandate_received"]
    assert await officer_emails(office) == [(ADDRESS, "mandate_received", case.path)]
    for officer in (investigator, colleague):
        assert len(await is_mine_flags(officer, "conflict_of_interest")) == 1


@pytest.mark.slow
async def test_a_case_shows_the_investigators_conflict_to_officers_but_not_to_the_respondent(
    office: CaseOffice, pages: CasePages, case: Case
) -> None:
    investigator, colleague = office.officer(1), office.officer(3)

    await appoint(office, C, "officer 1")

    for officer in (investigator, colleague):
        (conflict,) = (await officer.get(case.path))["conflicts"]
        assert (conflict["subject"]["sub"], conflict["capacity"]) == ("officer 1", "investigator")
    assert "conflict of interest" in await pages.open(("officer 3", Role.CASE_OFFICER), case.path)
    assert (await case.unit.get(case.path))["conflicts"] == []


@pytest.mark.slow
async def test_only_a_colleagues_entry_closes_the_task_about_a_conflict(office: CaseOffice) -> None:
    investigator, colleague = office.officer(1), office.officer(3)
    await set_officer(office, "officer 1", Role.CASE_OFFICER, account=ADDRESS)
    case, rule = await Case.open(office), "conflict_of_interest"
    await case.serve()
    await appoint(office, C, "officer 1")

    await case.do(investigator, "note")
    assert await is_mine_flags(colleague, rule)

    await case.do(colleague, "note")
    assert await is_mine_flags(colleague, rule) == []


async def workload_of_the_only_officer(office: CaseOffice) -> str:
    return f"/v1/workloads/{await office.scalar('SELECT id FROM officers')}"


async def assert_the_mediator_is_alerted(office: CaseOffice, dispute: Any) -> None:
    mediator = office.app.as_("mediator", Role.MEDIATOR)

    assert await alerted_stages(office) == ["mandate_received"]
    assert await is_mine_flags(mediator, "conflict_of_interest") == [True]
    assert (await mediator.get(path_of(dispute)))["conflicts"]


async def assert_a_colleague_sees_only_the_count(office: CaseOffice, dispute: Any) -> None:
    colleague = office.app.as_("colleague", Role.MEDIATOR)
    workload = await workload_of_the_only_officer(office)

    assert (await colleague.get(workload))["mediations_with_conflict"] == 1
    await colleague.get(path_of(dispute), expect=404)


async def assert_a_registrar_sees_no_count(office: CaseOffice) -> None:
    """Registrars can read the mandates, and so could identify the party."""
    registrar = office.app.as_("registrar", Role.REGISTRAR)
    workload = await workload_of_the_only_officer(office)

    assert (await registrar.get(workload))["mediations_with_conflict"] is None


async def test_a_partys_mandate_for_the_mediator_is_flagged_without_revealing_the_dispute(
    office: CaseOffice,
) -> None:
    await set_officer(office, "mediator", Role.MEDIATOR)
    filed = {"parties": [office.units[1]], "text": TEXT}
    dispute = await office.unit(0).post("/v1/disputes", filed, expect=201)
    for place in (0, 1):
        await office.unit(place).act(dispute, "mediation-consent")
    await office.app.as_("mediator", Role.MEDIATOR).act(dispute, "assignment", NO_CONFLICT)

    await appoint(office, 1, "mediator")

    await assert_the_mediator_is_alerted(office, dispute)
    await assert_a_colleague_sees_only_the_count(office, dispute)
    await assert_a_registrar_sees_no_count(office)


async def test_termination_rejected_by_a_matter_is_published_as_a_retryable_event(
    office: CaseOffice,
) -> None:
    office.register.end(office.units[C], case=new_id("cas"))
    ending = office.register.changes[-1]
    async with office.database.begin() as tx:
        await when_register_changed(tx, [ending])
    (refused,) = await office.published_events("cases.register_change.refused.v1")
    assert refused["ground_case_id"] == ending.ground_case_id
