"""A published result says where it stands, and an edition that clears a member withdraws the sanction."""

import pytest
import pytest_asyncio

from deploy.demo.association import finding
from shared.contracts.cases import ResultPublished
from shared.kernel.actor import Role, Scope, Subject
from tests.support.cases.deadlines import iso_day_in
from tests.support.cases.letters import mark, record_letter
from tests.support.cases.violation_case import COMPLETE_RESPONSE, FINDINGS, STATEMENT, C, Case
from tests.support.suite import ISSUER

pytestmark = pytest.mark.asyncio(loop_scope="session")

RESULT = "/v1/case-results/1"
GROUNDS = "有关用户已在注册协议中同意。"
CLEARANCE = "原处理决定已撤销。"
REVIEWER = ("officer 3", Role.CASE_OFFICER)


@pytest_asyncio.fixture(loop_scope="session", autouse=True)
async def _readers(office):
    """Let the first member and the respondent read results."""
    for unit in (office.units[0], office.units[C]):
        office.register.appoint(unit, Subject(ISSUER, f"rep of {unit}"), Scope.CIRCULARS)
    await office.sync_roster()


@pytest_asyncio.fixture(loop_scope="session")
async def case(office):
    """A published case whose cancellation takes effect in ten days."""
    case = await Case.open(office)
    await case.serve()
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", FINDINGS | {"intended": "cancellation"})
    await office.advance_days(16)
    await case.assign(2, "decider")

    decision = {"measure": "cancellation", "effective_on": await iso_day_in(office, 10)}
    await case.as_officer(2, "decision", STATEMENT | decision)
    await case.publish()
    return case


async def appeal(case):
    await case.do(case.unit, "reconsideration-request", {"text": GROUNDS, "complete": True})


async def win_appeal(case):
    await appeal(case)
    await case.assign(3, "reviewer")
    ruling = {"text": GROUNDS, "outcome": "annulled", "cancellation": "never_ceased"}
    await case.as_officer(3, "reconsideration", ruling)


async def publish_clearance(case, **choice):
    await win_appeal(case)
    await case.publish(CLEARANCE, by=3, **choice)


async def seen_by_another_member(office, path=RESULT):
    return await office.unit(0).get(path)


# Where a result stands


async def test_a_result_says_when_its_cancellation_takes_effect(office, case):
    result = await seen_by_another_member(office)

    assert result["standing"] == "takes_effect"
    assert result["developments"] == [{"kind": "takes_effect", "on": await iso_day_in(office, 10)}]


async def test_an_appeal_is_in_the_list_at_once_without_its_grounds(office, case):
    await appeal(case)

    (result,) = await office.unit(0).list_all("/v1/case-results")

    assert result["standing"] == "under_appeal"
    assert GROUNDS not in str(result)


@pytest.mark.slow
async def test_a_result_says_that_the_case_is_reopened(office, case):
    await case.as_officer(4, "reopening")

    assert (await seen_by_another_member(office))["standing"] == "reopened"


async def test_a_result_is_set_aside_before_anybody_publishes_again(office, case):
    await win_appeal(case)

    result = await seen_by_another_member(office)

    assert result["edition"] == 1
    assert result["developments"] == [{"kind": "set_aside", "on": await iso_day_in(office, 0)}]


@pytest.mark.parametrize("path", ["/v1/case-results", RESULT])
async def test_the_pages_say_that_a_result_is_set_aside(case, pages, path):
    await win_appeal(case)

    page = await pages.open(0, path)

    assert "Set aside on" in page
    assert GROUNDS not in page


# The edition that clears the member


async def test_a_clearance_withdraws_the_sanction_and_names_nobody_by_default(office, case):
    await publish_clearance(case)

    result = await seen_by_another_member(office)

    assert (result["withdrawn_measure"], result["standing"]) == ("cancellation", "in_force")
    assert office.units[C] not in str(await seen_by_another_member(office, f"{RESULT}/editions"))


async def test_a_clearance_names_the_member_that_wants_it_in_a_field_of_its_own(office, case):
    await publish_clearance(case, names_cleared_member=True)

    result = await seen_by_another_member(office)

    assert result["cleared_member_id"] == office.units[C]
    assert result["member_id"] is None


async def test_the_event_of_a_clearance_does_not_name_the_member(office, case):
    await publish_clearance(case, names_cleared_member=True)

    _, clearance = await office.published_events(ResultPublished.type)

    assert office.units[C] not in str(clearance)


@pytest.mark.slow
async def test_the_earlier_edition_is_marked_as_hidden_only_for_other_members(office, case):
    await publish_clearance(case)

    _, for_others = await office.unit(0).list_all(f"{RESULT}/editions")
    _, for_respondent = await case.unit.list_all(f"{RESULT}/editions")

    assert for_others["is_hidden"]
    assert not for_respondent["is_hidden"]


async def test_an_addendum_removes_the_name_from_every_edition(office, case):
    await publish_clearance(case, names_cleared_member=True)

    addendum = {"text": {"zh": CLEARANCE}, "names_cleared_member": False}
    await case.as_officer(3, "addendum", addendum)

    assert office.units[C] not in str(await seen_by_another_member(office, f"{RESULT}/editions"))
    assert (await seen_by_another_member(office))["withdrawn_measure"] == "cancellation"


@pytest.mark.slow
async def test_an_addendum_that_only_changes_the_text_keeps_the_name(office, case):
    await publish_clearance(case, names_cleared_member=True)

    await case.as_officer(3, "addendum", {"text": {"zh": "已撤销。"}})

    result = await seen_by_another_member(office)
    assert (result["edition"], result["cleared_member_id"]) == (3, office.units[C])


async def test_blocking_removes_the_name(office, case):
    await publish_clearance(case, names_cleared_member=True)

    request = await office.officer(1).post(f"{RESULT}/blocking", {"reasons": "误发。"}, expect=202)
    await office.officer(4).approve(request)

    assert office.units[C] not in str(await seen_by_another_member(office, f"{RESULT}/editions"))


@pytest.mark.slow
async def test_a_member_that_was_never_named_cannot_be_named_as_cleared(office):
    case = await Case.open(office)
    await case.decide(None, finding(1, breach=False))

    publication = {"text": {"zh": "不予处理。"}, "names_cleared_member": True}
    problem = await case.as_officer(2, "publication", publication, expect=409)

    assert problem["code"] == "nobody_cleared"


@pytest.mark.slow
async def test_the_form_names_the_member_if_the_officer_ticks_the_box(office, case, pages):
    await win_appeal(case)

    fields = {"text_zh": CLEARANCE, "names_cleared_member": "y"}
    await pages.complete(REVIEWER, f"{case.path}/publication", fields)

    assert (await seen_by_another_member(office))["cleared_member_id"] == office.units[C]


@pytest.mark.slow
async def test_the_form_has_no_such_box_for_a_breach(office, pages):
    case = await Case.open(office)
    await case.decide("circular")

    form = await pages.open(("officer 2", Role.CASE_OFFICER), f"{case.path}/publication")

    assert "names_cleared_member" not in form


# How the case was handled


@pytest_asyncio.fixture(loop_scope="session")
async def letter_in_error(office):
    """The docket entry of a published case's only defence, which was entered in error."""
    case = await Case.open(office)
    await case.serve()
    letter = await record_letter(case)
    await office.advance_days(16)
    await mark(case, letter)

    await case.as_officer(1, "findings", FINDINGS)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.assign(2, "decider")
    await case.as_officer(2, "decision", {**STATEMENT, "measure": "circular"})
    await case.publish()
    return letter


async def test_the_pack_marks_a_letter_in_error_and_the_step_that_marked_it(
    office, letter_in_error
):
    steps = (await seen_by_another_member(office, f"{RESULT}/supervision-pack"))["steps"]

    marked = [step["number"] for step in steps if step["is_entered_in_error"]]
    marks = [step["letter_in_error"] for step in steps if step["letter_in_error"]]
    assert marked == marks == [letter_in_error["number"]]


@pytest.mark.usefixtures("letter_in_error")
@pytest.mark.slow
async def test_the_pack_says_which_deadline_only_that_letter_has_met(office):
    pack = await seen_by_another_member(office, f"{RESULT}/supervision-pack")

    assert pack["met_only_in_error"] == ["violation.response_term"]


@pytest.mark.usefixtures("letter_in_error")
@pytest.mark.slow
async def test_the_page_on_the_handling_shows_the_mark_for_what_it_is(pages):
    text = await pages.text(0, "/en/case-results/1?view=handling")

    assert "Entered in error, and not the member’s statement" in text
    assert "Only a letter entered in error" in text
