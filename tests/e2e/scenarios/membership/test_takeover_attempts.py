"""A dishonest registrar, an agent and a straw man try to take over members (Art. 24, 26, 28)."""

import random
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.caller import Caller, path_of
from deploy.demo.member_list import invented_identifier
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.requests.world import application_fields
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

VICTIM, OTHER = 0, 1
AGENT = {"kind": "entrusted", "name": "李敏", "subject": {"sub": "agent"}, "scopes": ["all"]}
PROPOSAL = {
    "base_version": 1,
    "changes": [{"kind": "replace", "id": "art_5", "texts": {"zh": "新的条文。"}}],
    "title": {"zh": "修改第五条"},
    "reasons": {"zh": "更为清楚。"},
}


@pytest_asyncio.fixture(loop_scope="module")
async def scenario(suite: Suite) -> Scenario:
    async with association(suite, 2) as scenario:
        return scenario


@pytest.fixture
def zhao(scenario: Scenario) -> Caller:
    """The dishonest registrar."""
    return scenario.as_("zhao", Role.REGISTRAR)


@pytest.fixture
def honest(scenario: Scenario) -> Caller:
    return scenario.as_("honest", Role.REGISTRAR)


def representatives(scenario: Scenario) -> str:
    """Return the path of the victim's representatives."""
    return f"/v1/members/{scenario.units[VICTIM]}/representatives"


async def issue_a_code(scenario: Scenario, zhao: Caller) -> Any:
    path = f"/v1/members/{scenario.units[VICTIM]}/claim-code"
    return await zhao.post(path, {"reasons": "The legal representative has left."}, expect=201)


async def try_to_claim(scenario: Scenario, zhao: Caller) -> Any:
    """Zhao issues a code, and tries to release it and to redeem it with a second login. Return the last refusal."""
    issued = await issue_a_code(scenario, zhao)
    await zhao.post(f"/v1/claim-codes/{issued['batch_id']}/release", expect=403)
    claim = {"code": issued["code"], "name": "赵"}
    return await scenario.as_("zhao's second login").post("/v1/claims", claim, expect=409)


async def test_a_code_for_a_member_that_has_a_representative_needs_reasons(
    scenario: Scenario, zhao: Caller
) -> None:
    path = f"/v1/members/{scenario.units[VICTIM]}/claim-code"

    assert (await zhao.post(path, expect=422))["code"] == "reasons_missing"


async def test_a_registrar_alone_cannot_release_and_redeem_a_code(
    scenario: Scenario, zhao: Caller
) -> None:
    refused = await try_to_claim(scenario, zhao)

    assert refused["reason"] == "not_released"


async def test_only_the_member_concerned_is_notified_of_a_code(
    scenario: Scenario, zhao: Caller
) -> None:
    await issue_a_code(scenario, zhao)

    async def notices() -> list[dict[str, Any]]:
        return await scenario.inbox(VICTIM, "membership.member.claim_code_issued")

    (notice,) = await eventually(notices)
    assert notice["category"] == "representation"
    assert await scenario.inbox(OTHER, "membership.member") == []


async def try_to_replace_the_legal_representative(scenario: Scenario) -> tuple[int, int]:
    """An agent with all scopes tries to remove the legal representative and to take its place. Return both statuses."""
    await scenario.unit(VICTIM).post(representatives(scenario), AGENT, expect=201)
    agent = scenario.as_("agent", member=scenario.units[VICTIM])
    held = (await agent.get(representatives(scenario)))["items"]
    (legal,) = (r for r in held if r["kind"] == "legal_representative")

    removal = await agent.request("POST", f"{path_of(legal)}/removal")
    successor = {"kind": "legal_representative", "name": AGENT["name"], "scopes": ["all"]}
    invitations = f"/v1/members/{scenario.units[VICTIM]}/invitations"
    appointment = await agent.request("POST", invitations, successor)
    return removal.status_code, appointment.status_code


async def test_an_agent_can_neither_remove_nor_appoint_a_legal_representative(
    scenario: Scenario,
) -> None:
    removal, appointment = await try_to_replace_the_legal_representative(scenario)

    assert (removal, appointment) == (403, 403)


async def record_a_false_dissolution(scenario: Scenario, zhao: Caller) -> str:
    """Return the path of the termination."""
    path = f"/v1/members/{scenario.units[VICTIM]}/dissolution"
    await zhao.request("POST", path, {"evidence": "."}, headers={"If-Match": "*"}, expect=200)
    return path_of((await zhao.get("/v1/endings"))["items"][0])


async def try_to_end_a_membership(scenario: Scenario, zhao: Caller, honest: Caller) -> None:
    """The honest registrar confirms a false dissolution, and the member objects."""
    ending = await record_a_false_dissolution(scenario, zhao)
    await honest.post(f"{ending}/confirmation")
    await scenario.unit(VICTIM).post(f"{ending}/objection", {"reasons": "我单位仍在经营。"})


async def test_a_registrar_cannot_confirm_his_own_entry_of_a_dissolution(
    scenario: Scenario, zhao: Caller
) -> None:
    ending = await record_a_false_dissolution(scenario, zhao)

    refused = await zhao.post(f"{ending}/confirmation", expect=403)

    assert refused["code"] == "second_registrar_needed"


async def test_a_member_is_notified_of_its_dissolution(
    scenario: Scenario, zhao: Caller, honest: Caller
) -> None:
    ending = await record_a_false_dissolution(scenario, zhao)
    await honest.post(f"{ending}/confirmation")

    async def notices() -> list[dict[str, Any]]:
        return await scenario.inbox(VICTIM, "membership.member.ending_notified")

    (notice,) = await eventually(notices)
    assert notice["link"].endswith(ending)


async def test_registrars_are_notified_of_an_objection_to_a_dissolution(
    scenario: Scenario, zhao: Caller, honest: Caller
) -> None:
    await try_to_end_a_membership(scenario, zhao, honest)

    async def objections() -> list[dict[str, Any]]:
        heard = (await honest.get("/v1/inbox"))["items"]
        return [n for n in heard if n["kind"] == "membership.member.ending_contested.v1"]

    assert await eventually(objections)


async def try_to_represent_an_applicant(scenario: Scenario, zhao: Caller) -> tuple[Any, Any]:
    """Zhao approves the application of a straw man, who tries to name Zhao as representative.

    Return the application and the refusal.
    """
    straw_man = scenario.as_("straw man")
    identifier = invented_identifier(random.Random(scenario.units[VICTIM]))
    body = {"identifier": identifier, **application_fields("straw man")}
    application = await straw_man.post("/v1/applications", body, expect=201)
    await scenario.do(zhao, application, "approval")

    mandate = {"name": "赵", "subject": {"sub": "zhao"}, "valid_from": "2026-01-01T00:00:00Z"}
    refused = await scenario.do(straw_man, application, "mandate", expect=403, **mandate)
    return application, refused


async def test_the_registrar_who_approved_an_application_cannot_represent_the_applicant(
    scenario: Scenario, zhao: Caller, honest: Caller
) -> None:
    application, refused = await try_to_represent_an_applicant(scenario, zhao)

    assert refused["code"] == "handled_by_representative"
    assert (await honest.get(path_of(application)))["entrusted"] == []


async def make_all_attempts(scenario: Scenario, zhao: Caller, honest: Caller) -> str:
    """Return the id of the member for which the straw man has signed."""
    await try_to_claim(scenario, zhao)
    await try_to_replace_the_legal_representative(scenario)
    await try_to_end_a_membership(scenario, zhao, honest)
    application, _ = await try_to_represent_an_applicant(scenario, zhao)
    signed = await scenario.do(scenario.as_("straw man"), application, "instrument")
    return str(signed["member_id"])


async def test_after_all_attempts_only_the_appointed_agent_can_vote_for_the_member(
    scenario: Scenario, zhao: Caller, honest: Caller
) -> None:
    proposal = await scenario.with_role(Role.SECRETARY).post("/v1/proposals", PROPOSAL, expect=201)
    await scenario.advance_days(16)  # the ballot opens

    await make_all_attempts(scenario, zhao, honest)

    for sub, expected in (("zhao", 404), ("zhao's second login", 404), ("agent", 200)):
        voter = scenario.as_(sub, member=scenario.units[VICTIM])
        answer = await voter.request("PUT", f"{path_of(proposal)}/vote", {"choice": "for"})
        assert answer.status_code == expected, (sub, answer.text)


async def test_after_all_attempts_no_member_has_changed_hands(
    scenario: Scenario, zhao: Caller, honest: Caller
) -> None:
    member = await make_all_attempts(scenario, zhao, honest)

    await scenario.advance_days(14)  # past the period for objections to the dissolution

    holders = await scenario.unit(VICTIM).get(representatives(scenario))
    valid = {holder["subject"]["sub"] for holder in holders["items"] if holder["status"] == "valid"}
    assert valid == {f"dev:{scenario.units[VICTIM]}", "agent"}
    assert member not in scenario.units, "the straw man has signed only for a new member"


async def test_the_audit_log_names_everyone_who_took_part(
    scenario: Scenario, zhao: Caller, honest: Caller
) -> None:
    secretary = scenario.with_role(Role.SECRETARY)

    await make_all_attempts(scenario, zhao, honest)

    acts = (await secretary.get("/operations/membership/acts?limit=200"))["items"]
    logged = {(act["subject"]["sub"], act["operation"]) for act in acts}
    assert {
        ("zhao", "issue_claim_code"),
        ("zhao", "approve_application"),
        (f"dev:{scenario.units[VICTIM]}", "appoint_representative"),
        ("straw man", "sign_instrument"),
    } <= logged
