"""A member cannot put another name on its documents by renaming itself."""

from types import SimpleNamespace

import pytest
import pytest_asyncio

from deploy.demo.association import finding
from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.pages.paperwork import MEMBERS, RESPONDENT, Paperwork
from tests.support.pages.portal_client import PortalClient, page_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

REAL_NAME = MEMBERS[RESPONDENT][1]
COMPETITOR = "Competitor Ltd."
WARNING = f"{COMPETITOR}”, and no registrar has checked it"


async def backdate_name(scenario, place):
    path = f"/v1/members/{scenario.units[place]}"
    member = await scenario.public().get(path)
    change = {"legal_name_en": COMPETITOR, "valid_from": member["member_since"]}
    await scenario.unit(place).request("PATCH", path, change, headers={"If-Match": "*"}, expect=200)


async def reject_name(scenario):
    registrar = scenario.with_role(Role.REGISTRAR)
    (declared,) = await registrar.list_all("/v1/declared-names")
    await registrar.post(f"{path_of(declared)}/rejection")


async def issue_documents(work):
    """Return the pages of a settlement and of a published case, which all name the respondent."""
    settlement = await work.settlement(is_mediated=False)
    case = await work.served_case()
    await work.decide(case)
    notice = f"/case-results/{(await work.publish(case))['result_number']}"
    letters = await work.letters(case)
    return notice, "/case-results", letters["service"], letters["decision"], settlement


async def case_ready_for_a_decision(work):
    scenario, case = work.scenario, await work.served_case()
    respondent, investigator = scenario.unit(RESPONDENT), scenario.officer(1)
    statement = {"text": "说明。", "complete": True}
    findings = {"text": "调查结束。", "findings": [finding(1)], "intended": "circular"}

    await scenario.do(respondent, case, "response", **statement)
    await scenario.do(investigator, case, "findings", **findings)
    await scenario.do(respondent, case, "response", **statement)
    await scenario.assign(2, case, "decider")
    return case


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def pages(suite):
    """The text of pages after the respondent has backdated a competitor's name, and after that name is rejected."""
    work, pages = await Paperwork.start(suite), SimpleNamespace()
    scenario = work.scenario
    decider = PortalClient(suite, f"officer-2-{scenario.units[0]}", Role.CASE_OFFICER)
    party = PortalClient.of_unit(suite, scenario.units[RESPONDENT])
    earlier = await issue_documents(work)

    await backdate_name(scenario, RESPONDENT)
    pages.earlier_documents = {path: await party.text(path) for path in earlier}

    later = await case_ready_for_a_decision(work)
    pages.decision_form = await decider.text(f"{page_of(later)}/decision")
    await scenario.do(decider.api, later, "decision", text="通报。", measure="circular")
    decision = (await work.letters(later))["decision"]
    pages.publication_form = await decider.text(f"{page_of(later)}/publication")
    pages.later_decision = await party.text(decision)

    await reject_name(scenario)
    pages.publication_form_after_rejection = await decider.text(f"{page_of(later)}/publication")
    pages.later_decision_after_rejection = await party.text(decision)
    return pages


async def test_a_backdated_name_does_not_change_documents_that_are_already_issued(pages):
    for path, text in pages.earlier_documents.items():
        assert REAL_NAME in text, path
        assert COMPETITOR not in text, path


async def test_a_later_document_has_the_new_name_until_it_is_rejected(pages):
    assert COMPETITOR in pages.later_decision
    assert f"Respondent: {REAL_NAME}" in pages.later_decision_after_rejection


async def test_the_author_of_a_document_is_warned_while_the_name_is_unchecked(pages):
    assert WARNING in pages.decision_form
    assert WARNING in pages.publication_form
    assert WARNING not in pages.publication_form_after_rejection
