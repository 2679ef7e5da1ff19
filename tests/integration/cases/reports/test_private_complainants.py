"""A private person gets a receipt for a complaint, and can withdraw it."""

import pytest

from shared.kernel.actor import Role
from tests.support.cases.reports import file_report
from tests.support.cases.violation_case import STATEMENT, C

ACCOUNT = "tang.w@post.example"
ADDRESSED = "cases.matter.reporter_addressed.v1"
OFFICER = ("officer 1", Role.CASE_OFFICER)


async def test_a_private_person_gets_a_receipt(office):
    await file_report(office, office.app.as_(ACCOUNT))

    (event,) = await office.published_events(ADDRESSED)
    assert (event["email"], event["occasion"]) == (ACCOUNT, "receipt")


@pytest.mark.parametrize("role", [Role.CASE_OFFICER, Role.AUTHORITY])
async def test_an_officer_or_the_authority_gets_no_receipt(office, role):
    await file_report(office, office.app.as_(ACCOUNT, role))

    assert await office.published_events(ADDRESSED) == []


async def test_a_private_person_can_withdraw_a_complaint(office):
    citizen = office.app.as_(ACCOUNT)
    report = await file_report(office, citizen)
    assert "withdrawal" in (await citizen.get(report))["allowed_actions"]

    await citizen.post(f"{report}/withdrawal", STATEMENT)

    assert (await office.officer().get(report))["status"] == "withdrawn"
    assert (await citizen.get(f"{report}/docket"))["items"][-1]["action"] == "withdrawal"


async def test_a_representative_withdraws_a_private_complaint_in_her_own_name(office):
    await office.appoint(C, ACCOUNT)
    employee = office.app.as_(ACCOUNT)
    report = await file_report(office, employee)

    await employee.post(f"{report}/withdrawal", STATEMENT)

    assert (await office.officer().get(f"{report}/docket"))["items"][-1]["member_id"] is None


async def test_a_member_cannot_withdraw_its_self_report(office):
    report = await file_report(office, office.unit(C))

    assert "withdrawal" not in (await office.unit(C).get(report))["allowed_actions"]
    await office.unit(C).post(f"{report}/withdrawal", STATEMENT, expect=403)


async def test_a_withdrawn_complaint_offers_a_case_with_itself_as_the_source(office, pages):
    report = await file_report(office, office.unit(0))

    await office.unit(0).post(f"{report}/withdrawal", STATEMENT)

    assert f"source_id={report.rpartition('/')[2]}" in await pages.open(OFFICER, report)


async def test_the_opening_form_promises_no_message_to_a_private_person(office, pages):
    report = await file_report(office, office.app.as_(ACCOUNT))

    text = await pages.text(OFFICER, f"{report}/opening")

    assert "is notified" not in text
    assert "A private person cannot, and is told only the outcome" in text


async def test_the_complaint_form_announces_the_receipt_and_warns_of_file_properties(pages):
    text = await pages.text((ACCOUNT,), "/v1/reports/new")

    assert "you get a receipt at that address, unless" in text
    assert "Its properties can name its author" in text
