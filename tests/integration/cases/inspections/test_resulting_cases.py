"""A self-assessment that has led to a case says so, and needs no review."""

import pytest

from deploy.demo.association import CONDUCT
from shared.kernel.actor import Role
from tests.support.cases.disputes import A, B
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages
from tests.support.cases.submissions import Stage, assessment_in, post
from tests.support.cases.violation_case import CASES, STATEMENT, Case

OFFICER = ("officer 1", Role.CASE_OFFICER)


async def assessment_with_case(office: CaseOffice) -> tuple[Stage, Case]:
    stage = await assessment_in(office, "answered")
    return stage, await Case.open(office, A, source_id=stage.path.rpartition("/")[2])


async def count_awaiting_review(office: CaseOffice) -> int:
    return len(await office.officer(1).list_all("/v1/assessments?status=answered"))


async def test_it_names_its_case_and_awaits_no_review(office: CaseOffice) -> None:
    stage, case = await assessment_with_case(office)

    assessment = await office.officer(1).get(stage.path)

    assert (assessment["case_id"], assessment["next_action"]) == (case.id, None)
    assert await count_awaiting_review(office) == 0


async def test_the_member_learns_of_the_case_only_once_it_is_served(office: CaseOffice) -> None:
    stage = await assessment_in(office, "answered")
    before = await stage.sender.get(stage.path)

    case = await Case.open(office, A, source_id=before["id"])
    assert await stage.sender.get(stage.path) == before
    assert len(await stage.sender.list_all("/v1/assessments?status=answered")) == 1

    await case.serve()
    assert (await stage.sender.get(stage.path))["case_id"] == case.id


@pytest.mark.slow
async def test_a_later_addition_awaits_review(office: CaseOffice) -> None:
    stage, _case = await assessment_with_case(office)

    await stage.take("answer")

    assert await count_awaiting_review(office) == 1


@pytest.mark.slow
async def test_it_awaits_review_again_if_the_case_was_a_mistake(office: CaseOffice) -> None:
    stage, case = await assessment_with_case(office)

    await case.as_officer(2, "discontinuance")

    assert (await office.officer(1).get(stage.path))["case_id"] is None
    assert await count_awaiting_review(office) == 1


@pytest.mark.slow
async def test_it_names_the_case_that_continues_after_a_merger(office: CaseOffice) -> None:
    stage, case = await assessment_with_case(office)
    other = await Case.open(office, A)

    await post(office.officer(1), f"{case.path}/joining", {**STATEMENT, "case_id": other.id})

    assert (await office.officer(1).get(stage.path))["case_id"] == other.id


@pytest.mark.slow
async def test_it_cannot_be_the_source_of_another_members_case(office: CaseOffice) -> None:
    stage = await assessment_in(office, "answered")
    source = {"respondent": office.units[B], "source_id": stage.path.rpartition("/")[2]}

    body = {**STATEMENT, **source, "allegations": [CONDUCT]}
    refused = await office.officer(1).post(CASES, body, expect=422)

    assert refused["code"] == "source_unknown"


@pytest.mark.slow
async def test_its_page_links_to_the_case_and_home_drops_the_task(
    office: CaseOffice, pages: CasePages
) -> None:
    stage, case = await assessment_with_case(office)

    page = await pages.open(OFFICER, stage.path)

    assert f"/violation-cases/{case.id}" in page
    assert "Awaiting review" not in page
    assert "Review a self-assessment" not in await pages.open(OFFICER, "/en/")
