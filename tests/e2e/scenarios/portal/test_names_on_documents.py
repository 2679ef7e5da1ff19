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


async def test_documents_keep_the_name_of_their_issue_unless_it_is_rejected(suite):
    work = await Paperwork.start(suite)
    scenario = work.scenario
    real_name = MEMBERS[RESPONDENT][1]
    officer = PortalClient(suite, f"officer-2-{scenario.units[0]}", Role.CASE_OFFICER)
    party = PortalClient.of_unit(suite, scenario.units[RESPONDENT])

    settlement = await work.settlement(is_mediated=False)
    earlier = await work.served_case()
    await work.decide(earlier)
    published = await work.publish(earlier)
    letters = await work.letters(earlier)
    await backdate_name(scenario, RESPONDENT)

    notice = f"/case-results/{published['result_number']}"
    for path in (notice, "/case-results", letters["service"], letters["decision"], settlement):
        text = await party.text(path)
        assert real_name in text, path
        assert COMPETITOR not in text, path

    later = await work.served_case()
    statement = {"text": "说明。", "complete": True}
    await scenario.do(scenario.unit(RESPONDENT), later, "response", **statement)
    findings = {"text": "调查结束。", "findings": [finding(1)], "intended": "circular"}
    await scenario.do(scenario.officer(1), later, "findings", **findings)
    await scenario.do(scenario.unit(RESPONDENT), later, "response", **statement)
    await scenario.assign(2, later, "decider")
    assert WARNING in await officer.text(f"{page_of(later)}/decision")

    await scenario.do(scenario.officer(2), later, "decision", text="通报。", measure="circular")
    decision = (await work.letters(later))["decision"]
    assert WARNING in await officer.text(f"{page_of(later)}/publication")
    assert COMPETITOR in await party.text(decision)

    await reject_name(scenario)
    assert WARNING not in await officer.text(f"{page_of(later)}/publication")
    assert f"Respondent: {real_name}" in await party.text(decision)
