"""A dishonest registrar, an agent and a straw man try to take over members (Art. 24, 26, 28)."""

import random
from typing import Any

import pytest

from deploy.demo.caller import Caller, path_of
from deploy.demo.member_list import invented_identifier
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.requests.world import application_fields
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

VICTIM, OTHER = 0, 1
PROPOSAL = {
    "base_version": 1,
    "changes": [{"kind": "replace", "id": "art_5", "texts": {"zh": "新的条文。"}}],
    "title": {"zh": "修改第五条"},
    "reasons": {"zh": "更为清楚。"},
}


async def assert_only_the_appointed_agent_can_vote(scenario: Scenario, ballot: str) -> None:
    for sub in ("zhao", "zhao's second login", "agent"):
        thief = scenario.as_(sub, member=scenario.units[VICTIM])
        answer = await thief.request("PUT", f"{ballot}/vote", {"choice": "for"})
        expected = 200 if sub == "agent" else 404
        assert answer.status_code == expected, (sub, answer.text)


async def assert_the_victim_has_only_its_own_representatives(scenario: Scenario) -> None:
    holders = await scenario.unit(VICTIM).get(representatives(scenario))
    valid = {holder["subject"]["sub"] for holder in holders["items"] if holder["status"] == "valid"}
    assert valid == {f"dev:{scenario.units[VICTIM]}", "agent"}


async def assert_the_audit_log_names_who_took_part(scenario: Scenario, secretary: Caller) -> None:
    acts = (await secretary.get("/operations/membership/acts?limit=200"))["items"]
    logged = {(act["subject"]["sub"], act["operation"]) for act in acts}
    assert {
        ("zhao", "issue_claim_code"),
        ("zhao", "approve_application"),
        (f"dev:{scenario.units[VICTIM]}", "appoint_representative"),
        ("straw man", "sign_instrument"),
    } <= logged


async def test_no_member_changes_hands_without_its_knowledge(suite: Suite) -> None:
    """The scenario spans a month. Afterwards the audit log names everyone who took part."""
    async with association(suite, 4) as scenario:
        zhao, honest = (scenario.as_(sub, Role.REGISTRAR) for sub in ("zhao", "honest"))
        secretary = scenario.with_role(Role.SECRETARY)
        proposal = await secretary.post("/v1/proposals", PROPOSAL, expect=201)
        await scenario.advance_days(16)  # the ballot opens

        await try_to_claim(scenario, zhao)
        await try_to_replace_the_legal_representative(scenario)
        await try_to_end_a_membership(scenario, zhao, honest)
        member = await try_to_represent_an_applicant(scenario, zhao, honest)
        assert member not in scenario.units, "the straw man has signed only for a new member"
        await assert_only_the_appointed_agent_can_vote(scenario, path_of(proposal))

        await scenario.advance_days(14)
        await assert_the_victim_has_only_its_own_representatives(scenario)
        await assert_the_audit_log_names_who_took_part(scenario, secretary)


async def try_to_claim(scenario: Scenario, zhao: Caller) -> None:
    """A registrar issues a code for a member that has a representative, and redeems it with a second login."""
    path = f"/v1/members/{scenario.units[VICTIM]}/claim-code"
    assert (await zhao.post(path, expect=422))["code"] == "reasons_missing"
    issued = await zhao.post(path, {"reasons": "The legal representative has left."}, expect=201)
    await zhao.post(f"/v1/claim-codes/{issued['batch_id']}/release", expect=403)
    claim = {"code": issued["code"], "name": "赵"}
    refused = await scenario.as_("zhao's second login").post("/v1/claims", claim, expect=409)
    assert refused["reason"] == "not_released"

    async def notices() -> list[dict[str, Any]]:
        return await scenario.inbox(VICTIM, "membership.member.claim_code_issued")

    (notice,) = await eventually(notices)
    assert notice["category"] == "representation"
    assert await scenario.inbox(OTHER, "membership.member") == []


async def try_to_end_a_membership(scenario: Scenario, zhao: Caller, honest: Caller) -> None:
    """A registrar records a false dissolution during a ballot and a second one confirms it. The member is notified and
    objects.
    """
    path = f"/v1/members/{scenario.units[VICTIM]}/dissolution"
    await zhao.request("POST", path, {"evidence": "."}, headers={"If-Match": "*"}, expect=200)
    ending = path_of((await zhao.get("/v1/endings"))["items"][0])
    refused = await zhao.post(f"{ending}/confirmation", expect=403)
    assert refused["code"] == "second_registrar_needed"
    await honest.post(f"{ending}/confirmation")

    async def notices() -> list[dict[str, Any]]:
        return await scenario.inbox(VICTIM, "membership.member.ending_notified")

    (notice,) = await eventually(notices)
    assert notice["link"].endswith(ending)
    await scenario.unit(VICTIM).post(f"{ending}/objection", {"reasons": "我单位仍在经营。"})

    async def objections() -> list[dict[str, Any]]:
        heard = (await honest.get("/v1/inbox"))["items"]
        return [n for n in heard if n["kind"] == "membership.member.ending_contested.v1"]

    assert await eventually(objections)


async def try_to_replace_the_legal_representative(scenario: Scenario) -> None:
    """An agent with all scopes tries to remove the legal representative, and to take its place."""
    body = {"kind": "entrusted", "name": "李敏", "subject": {"sub": "agent"}, "scopes": ["all"]}
    await scenario.unit(VICTIM).post(representatives(scenario), body, expect=201)
    agent = scenario.as_("agent", member=scenario.units[VICTIM])
    held = (await agent.get(representatives(scenario)))["items"]
    (legal,) = (r for r in held if r["kind"] == "legal_representative")
    await agent.post(f"{path_of(legal)}/removal", expect=403)
    await agent.post(
        representatives(scenario), {**body, "kind": "legal_representative"}, expect=403
    )


async def try_to_represent_an_applicant(scenario: Scenario, zhao: Caller, honest: Caller) -> str:
    """A registrar approves the application of a straw man, who tries to name that registrar as representative.

    Return the new member's id.
    """
    straw_man = scenario.as_("straw man")
    application = await straw_man.post(
        "/v1/applications",
        {"identifier": invented_identifier(random.Random(11)), **application_fields("straw man")},
        expect=201,
    )
    await scenario.do(zhao, application, "approval")
    mandate = {"name": "赵", "subject": {"sub": "zhao"}, "valid_from": "2026-01-01T00:00:00Z"}
    refused = await scenario.do(straw_man, application, "mandate", expect=403, **mandate)
    assert refused["code"] == "handled_by_representative"
    assert (await honest.get(path_of(application)))["entrusted"] == []
    signed = await scenario.do(straw_man, application, "instrument")
    return str(signed["member_id"])


def representatives(scenario: Scenario) -> str:
    """Return the path of the victim's representatives."""
    return f"/v1/members/{scenario.units[VICTIM]}/representatives"
