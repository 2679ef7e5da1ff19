"""Disputes, reports and inspections say which members cannot open them, and do not claim that they were notified."""

import pytest

from deploy.demo.association import CONDUCT
from shared.kernel.actor import Role
from tests.support.cases.inspections import open_inspection, record_answer
from tests.support.cases.violation_case import STATEMENT

pytestmark = pytest.mark.asyncio(loop_scope="session")

A, B = 0, 1
OFFICER = ("officer 1", Role.CASE_OFFICER)
NOT_ONLINE = "has nobody who can open this page online"


async def dispute_with(office, place):
    claim = {**STATEMENT, "parties": [office.units[place]]}
    return await office.unit(A).post("/v1/disputes", claim, expect=201)


async def report_against(office, place):
    allegation = {**CONDUCT, "citation": "第十三条"}
    body = {**STATEMENT, "respondent": office.units[place], "allegations": [allegation]}
    report = await office.unit(A).post("/v1/reports", body, expect=201)
    return f"/v1/reports/{report['id']}"


async def test_a_dispute_names_the_party_that_cannot_open_it(office):
    await office.remove_representative(B)

    dispute = await dispute_with(office, B)

    assert dispute["without_access"] == [office.units[B]]


@pytest.mark.slow
@pytest.mark.parametrize("has_access", [True, False])
async def test_the_page_of_a_dispute_says_if_the_other_side_was_not_notified(
    office, pages, has_access
):
    if not has_access:
        await office.remove_representative(B)

    dispute = await dispute_with(office, B)

    page = await pages.text(A, f"/v1/disputes/{dispute['id']}")
    assert (NOT_ONLINE in page) is not has_access


async def test_a_report_names_a_reporter_that_has_lost_its_access(office):
    path = await report_against(office, B)

    await office.remove_representative(A)

    assert (await office.officer().get(path))["without_access"] == [office.units[A]]


async def test_a_reporter_does_not_learn_whether_the_reported_member_has_access(office):
    await office.remove_representative(B)

    path = await report_against(office, B)

    assert (await office.unit(A).get(path))["without_access"] == []


async def test_an_inspection_marks_the_members_that_it_cannot_reach(office):
    await office.remove_representative(B)

    path = await open_inspection(office, A, B)

    unanswered = await office.officer().list_all(f"{path}/unanswered")
    assert {unit["member_id"]: unit["needs_posting"] for unit in unanswered} == {
        office.units[A]: False,
        office.units[B]: True,
    }


async def test_a_member_that_has_left_gets_no_letter_about_an_inspection(office):
    for place in (A, B):
        await office.remove_representative(place)
    path = await open_inspection(office, A, B)

    await office.end_membership(office.units[A])

    by_post = await office.officer().list_all(f"{path}/unanswered?needs_posting=true")
    assert [unit["member_id"] for unit in by_post] == [office.units[B]]


@pytest.mark.slow
async def test_the_page_of_an_inspection_offers_letters_for_those_it_cannot_reach(office, pages):
    await office.remove_representative(B)

    page = await pages.text(OFFICER, await open_inspection(office, A, B))

    assert "cannot open this inspection online: 1" in page
    assert "Print their letters" in page
    assert page.count("Reached only by post") == 1


@pytest.mark.slow
async def test_the_page_of_a_self_assessment_says_that_its_member_is_reached_by_post(office, pages):
    await office.remove_representative(B)

    assessment = await record_answer(office, await open_inspection(office, B), B)

    assert NOT_ONLINE in await pages.text(OFFICER, assessment)
