"""A self-assessment that an officer recorded for the wrong member."""

import pytest
import pytest_asyncio

from shared.kernel.actor import Role
from tests.support.cases.inspections import mark_answer, open_inspection, record_answer
from tests.support.cases.letters import DEFENCE, REASON, scan_of
from tests.support.cases.violation_case import STATEMENT

pytestmark = pytest.mark.asyncio(loop_scope="session")

A = 0
OFFICER = ("officer 1", Role.CASE_OFFICER)
OWN_ANSWER = {"text": "已自查。"}


@pytest_asyncio.fixture(loop_scope="session")
async def inspection(office):
    return await open_inspection(office, A)


@pytest_asyncio.fixture(loop_scope="session")
async def assessment(office, inspection):
    return await record_answer(office, inspection, A)


async def unanswered(office, inspection):
    members = await office.officer().list_all(f"{inspection}/unanswered")
    return [member["member_id"] for member in members]


async def test_the_member_can_read_neither_the_letter_nor_the_reason(office, assessment):
    member = office.unit(A)
    (letter,) = await member.list_all(f"{assessment}/docket")

    await mark_answer(office, assessment)

    for path in (assessment, f"{assessment}/docket", "/v1/assessments"):
        shown = str(await member.get(path))
        assert DEFENCE not in shown
        assert REASON not in shown
    await member.request("GET", scan_of(letter), expect=404)


async def test_the_member_is_listed_as_not_having_answered(office, inspection, assessment):
    await mark_answer(office, assessment)

    assert await unanswered(office, inspection) == [office.units[A]]
    assert await office.officer().list_all(f"{inspection}/assessments") == []
    assert (await office.unit(A).get(inspection))["must_answer"]


async def test_the_members_own_answer_joins_the_docket(office, inspection, assessment):
    await mark_answer(office, assessment)

    answered = await office.unit(A).post(f"{inspection}/assessments", OWN_ANSWER, expect=201)

    assert assessment.endswith(answered["id"])
    assert answered["title"] == OWN_ANSWER["text"]
    assert await unanswered(office, inspection) == []


async def test_an_acceptance_lapses_with_the_letter(office, inspection, assessment):
    await office.officer().post(f"{assessment}/review", STATEMENT)

    await mark_answer(office, assessment)

    answered = await office.unit(A).post(f"{inspection}/assessments", OWN_ANSWER, expect=201)
    assert answered["status"] == "answered"


@pytest.mark.slow
async def test_a_request_for_more_information_lapses_with_the_only_answer(office, assessment):
    await office.officer().post(f"{assessment}/returning", STATEMENT)

    marked = await mark_answer(office, assessment)

    assert "running" not in [deadline["status"] for deadline in marked["deadlines"]]


@pytest.mark.parametrize("action", ["review", "returning"])
async def test_there_is_nothing_to_accept_or_return(office, assessment, action):
    await mark_answer(office, assessment)

    problem = await office.officer().post(f"{assessment}/{action}", STATEMENT, expect=409)

    assert problem["code"] == "not_answered"


@pytest.mark.slow
async def test_another_answer_of_the_member_still_counts(office, inspection, assessment):
    await office.unit(A).post(f"{assessment}/answer", OWN_ANSWER)

    await mark_answer(office, assessment)

    assert await unanswered(office, inspection) == []


async def test_an_answer_that_the_member_made_online_cannot_be_marked(office, inspection):
    own = await office.unit(A).post(f"{inspection}/assessments", OWN_ANSWER, expect=201)

    problem = await mark_answer(office, f"/v1/assessments/{own['id']}", expect=422)

    assert problem["code"] == "not_a_recorded_letter"


@pytest.mark.slow
async def test_an_officer_marks_the_letter_on_the_pages(office, pages, assessment):
    await pages.complete(OFFICER, f"{assessment}/letter-in-error/1", {"reason": REASON})

    page = await pages.text(A, assessment)
    assert "the member has not answered yet" in page
    assert DEFENCE not in page
