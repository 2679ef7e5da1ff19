"""A member cannot put another name on its documents by renaming itself."""

import pytest

from deploy.demo.association import finding
from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.pages.paperwork import MEMBERS, RESPONDENT, Paperwork
from tests.support.pages.portal_client import PortalClient, page_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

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


async def test_documents_keep_the_name_of_their_issue_unless_it_is_rejected(suite):
    work = await Paperwork.start(suite)
    scenario = work.scenario
    real_name = MEMBERS[RESPONDENT][1]
    decider = PortalClient(suite, f"officer-2-{scenario.units[0]}", Role.CASE_OFFICER)
    party = PortalClient.of_unit(suite, scenario.units[RESPONDENT])
    earlier = await issue_documents(work)

    await backdate_name(scenario, RESPONDENT)
    for path in earlier:
        text = await party.text(path)
        assert real_name in text, path
        assert COMPETITOR not in text, path

    # A later document has the new name, and its author is warned that the name is unchecked.
    later = await case_ready_for_a_decision(work)
    assert WARNING in await decider.text(f"{page_of(later)}/decision")
    await scenario.do(decider.api, later, "decision", text="通报。", measure="circular")
    decision = (await work.letters(later))["decision"]
    assert WARNING in await decider.text(f"{page_of(later)}/publication")
    assert COMPETITOR in await party.text(decision)

    await reject_name(scenario)
    assert WARNING not in await decider.text(f"{page_of(later)}/publication")
    assert f"Respondent: {real_name}" in await party.text(decision)
