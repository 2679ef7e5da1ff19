"""The lookups that a portal needs (``/v1/me``, members by id, sectors), and read access for a unit's machine client."""

from collections.abc import AsyncIterator
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.caller import Caller, path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B, C, D = range(4)
EVERYTHING = ["all", "cases", "circulars", "vote"]
LISTS = ("disputes", "reports", "violation-cases", "inspections", "assessments")


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def scenario(suite: Suite) -> AsyncIterator[Scenario]:
    async with association(suite) as made:
        yield made


async def appoint(scenario: Scenario, place: int, sub: str, kind: str, scope: str) -> Any:
    body = {"kind": kind, "name": sub, "subject": {"sub": sub}, "scopes": [scope]}
    path = f"/v1/members/{scenario.units[place]}/representatives"
    return await scenario.unit(place).post(path, body, expect=201)


async def wait_for_status(caller: Caller, status: int, *paths: str) -> None:
    async def answers() -> bool:
        return {(await caller.request("GET", path)).status_code for path in paths} == {status}

    await eventually(answers)


async def open_ballot_with_vote(scenario: Scenario) -> str:
    secretary = scenario.with_role(Role.SECRETARY)
    draft = {
        "base_version": 1,
        "changes": [{"kind": "replace", "id": "art_5", "texts": {"zh": "新的条文。"}}],
        "title": {"zh": "修改第五条"},
        "reasons": {"zh": "更为清楚。"},
    }
    path = path_of(await secretary.post("/v1/proposals", draft, expect=201))
    await scenario.advance_days(16)
    await scenario.unit(A).put(f"{path}/vote", {"choice": "against"})
    return path


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def _lawyer_of_two_members(scenario: Scenario) -> None:
    await appoint(scenario, A, "lawyer", "entrusted", "cases")
    await appoint(scenario, B, "lawyer", "entrusted", "all")


@pytest.mark.usefixtures("_lawyer_of_two_members")
async def test_me_returns_identity_roles_and_mandates(scenario: Scenario) -> None:
    me = await scenario.as_("lawyer").get("/v1/me")

    assert (me["subject"]["sub"], me["name"], me["roles"]) == ("lawyer", "lawyer", [])
    assert [(m["member_id"], m["may_read"], m["may_do"]) for m in me["mandates"]] == [
        (scenario.units[A], ["cases"], ["cases"]),
        (scenario.units[B], EVERYTHING, EVERYTHING),
    ]
    unit = await scenario.public().get(f"/v1/members/{scenario.units[A]}")
    assert me["mandates"][0]["legal_name_zh"] == unit["legal_name_zh"]


@pytest.mark.usefixtures("_lawyer_of_two_members")
async def test_me_says_that_an_officer_may_do_nothing_for_a_member(scenario: Scenario) -> None:
    officer = await scenario.as_("lawyer", Role.MEDIATOR).get("/v1/me")

    assert (officer["roles"], officer["mandates"][1]["may_do"]) == (["mediator"], [])


async def test_me_has_no_name_for_a_person_without_mandates(scenario: Scenario) -> None:
    stranger = await scenario.person().get("/v1/me")

    assert (stranger["name"], stranger["mandates"]) == (None, [])


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def asked(scenario: Scenario) -> str:
    """A query by ids: a member twice, a former member, and an unknown id."""
    units = scenario.units
    await scenario.unit(D).post(f"/v1/members/{units[D]}/withdrawal", {})
    return f"/v1/members?id={units[A]}&id={units[D]}&id={units[A]}&id=mem_{'0' * 32}"


async def test_a_query_by_ids_returns_each_current_or_former_member_once(
    scenario: Scenario, asked: str
) -> None:
    public, units = scenario.public(), scenario.units

    found = await public.get(asked)

    statuses = {member["id"]: member["status"] for member in found["items"]}
    assert (statuses, found["total"]) == ({units[A]: "member", units[D]: "ceased"}, 2)
    assert (await public.get(f"{asked}&status=member"))["total"] == 1


async def test_a_cursor_continues_only_the_query_with_the_same_ids(
    scenario: Scenario, asked: str
) -> None:
    public, units = scenario.public(), scenario.units
    found = await public.get(asked)
    others = asked.replace(units[D], units[B])

    cursor = (await public.get(f"{asked}&limit=1"))["next_cursor"]

    assert (await public.get(f"{asked}&cursor={cursor}"))["items"] == found["items"][1:]
    refused = await public.request("GET", f"{others}&cursor={cursor}")
    assert refused.json()["code"] == "cursor_invalid"


async def test_a_malformed_query_for_members_is_refused(scenario: Scenario) -> None:
    public, units = scenario.public(), scenario.units
    comma_separated = f"id={units[A]},{units[D]}"
    too_many = "&".join([f"id={units[A]}"] * 51)

    for wrong in ("id=", "id=x", comma_separated, "q=a&q=b", too_many):
        await public.get(f"/v1/members?{wrong}", expect=422)


async def test_the_list_of_sectors_is_that_of_the_rulebook(scenario: Scenario) -> None:
    public = scenario.public()

    sectors = (await public.get("/v1/sectors"))["items"]

    assert sectors == (await public.get("/v1/rulebook"))["sectors"] != []


async def test_member_page_shows_which_machine_client_has_read_access(
    suite: Suite, scenario: Scenario
) -> None:
    own, page = PortalClient.of_unit(suite, scenario.units[C]), f"/members/{scenario.units[C]}"
    mandate = await appoint(scenario, C, "office", "machine", "circulars")
    text, reads_all = await own.text(page), "Can also read cases, votes and deadlines"
    assert "Set what the system can read office" in text
    assert reads_all not in text
    form = f"{page}/representatives/{mandate['id']}/reading"
    assert reads_all in await own.complete(form, {"reads": "all"})


async def assert_a_deputy_cannot_permit_reading(deputy: Caller, mandate: Any) -> None:
    refused = await deputy.act(mandate, "reading", {"reads_all": True}, 403)
    assert refused["code"] == "reading_not_allowed"


async def assert_the_client_reads_what_its_unit_reads(
    scenario: Scenario, system: Caller, dispute: str, ballot: str
) -> None:
    unit = scenario.units[A]
    for path in (f"{dispute}/docket", f"{ballot}/vote", f"/v1/votes/{unit}", "/v1/cases-agenda"):
        assert await system.get(path) == await scenario.unit(A).get(path)

    _, own = (await system.get("/v1/me"))["mandates"]
    assert (own["may_read"], own["may_do"]) == (["cases", "circulars", "vote"], ["circulars"])


async def assert_the_permission_covers_nothing_else(
    scenario: Scenario, system: Caller, dispute: str, foreign: str
) -> None:
    await system.get(foreign, expect=404)
    await system.get("/v1/proposal-drafts", expect=404)
    # B is a party and has appointed the same client, but has not permitted it to read.
    await scenario.as_("system", member=scenario.units[B]).get(dispute, expect=404)


async def assert_the_client_cannot_act_for_its_unit(
    scenario: Scenario, system: Caller, mandate: Any, dispute: str, ballot: str
) -> None:
    for path in (dispute, ballot):
        actions = (await scenario.unit(A).get(path))["allowed_actions"]
        assert actions != (await system.get(path))["allowed_actions"] == []

    for method, path, body in (
        *(("POST", f"{dispute}/{action}", {}) for action in ("mediation-consent", "withdrawal")),
        ("POST", "/v1/disputes", {"parties": [scenario.units[C]], "text": "争议。"}),
        ("PUT", f"{ballot}/supports", None),
        ("PUT", "/v1/cases-agenda/calendar", {"secret": "x" * 43}),
        ("POST", f"{path_of(mandate)}/reading", {"reads_all": True}),
    ):
        assert (await system.request(method, path, body, expect=403)).json()["code"] == "no_mandate"


async def assert_the_client_cannot_vote(scenario: Scenario, system: Caller, ballot: str) -> None:
    """Acting for B, it cannot even see the ballot."""
    for_another = scenario.as_("system", member=scenario.units[B])
    for caller, status in ((system, 403), (scenario.as_("system"), 403), (for_another, 404)):
        await caller.request("PUT", f"{ballot}/vote", {"choice": "for"}, expect=status)


async def assert_the_client_cannot_act_as_a_private_person(scenario: Scenario) -> None:
    """A request without the member header would otherwise be a private person's."""
    for path in ("/v1/reports", "/v1/documents"):
        refused = await scenario.as_("system").request("POST", path, {}, expect=403)
        assert refused.json()["code"] == "no_mandate"


async def test_machine_client_can_read_while_permitted_but_cannot_write(scenario: Scenario) -> None:
    ballot, unit = await open_ballot_with_vote(scenario), scenario.units[A]
    dispute, foreign = path_of(await scenario.dispute(B, A)), path_of(await scenario.dispute(B, C))
    mandate = await appoint(scenario, A, "system", "machine", "circulars")
    await appoint(scenario, A, "deputy", "entrusted", "all")
    await appoint(scenario, B, "system", "machine", "circulars")
    system, deputy = scenario.as_("system", member=unit), scenario.as_("deputy")
    closed = [dispute, f"{dispute}/docket", ballot, f"{ballot}/vote"]
    closed += [f"/v1/{name}" for name in LISTS]
    closed += [f"/v1/{name}-agenda" for name in ("cases", "amendments", "membership")]

    await wait_for_status(system, 200, "/v1/inbox")
    await wait_for_status(system, 404, *closed)
    await assert_a_deputy_cannot_permit_reading(deputy, mandate)

    mandate = await scenario.unit(A).act(mandate, "reading", {"reads_all": True})
    await wait_for_status(system, 200, *closed, "/v1/inbox")
    await assert_the_client_reads_what_its_unit_reads(scenario, system, dispute, ballot)
    await assert_the_permission_covers_nothing_else(scenario, system, dispute, foreign)
    await assert_the_client_cannot_act_for_its_unit(scenario, system, mandate, dispute, ballot)
    await assert_the_client_cannot_vote(scenario, system, ballot)
    await assert_the_client_cannot_act_as_a_private_person(scenario)

    await deputy.act(mandate, "reading", {"reads_all": False})
    await wait_for_status(system, 404, *closed)
    await system.get("/v1/inbox")


async def test_respondents_machine_client_sees_no_more_than_its_representatives(
    scenario: Scenario,
) -> None:
    report = path_of(await scenario.report(B, C))
    case = await scenario.case(C)
    await scenario.assign(1, case, "investigator")
    await scenario.do(scenario.officer(1), case, "service", text="请陈述意见。")

    mandate = await appoint(scenario, C, "reader", "machine", "circulars")
    await scenario.unit(C).act(mandate, "reading", {"reads_all": True})
    system = scenario.as_("reader")

    await wait_for_status(system, 200, path_of(case))
    await wait_for_status(system, 404, report, f"{report}/docket", f"{report}/letters")
    assert await system.list_all("/v1/reports") == []
    assert (
        await scenario.docket(system, case) == await scenario.docket(scenario.unit(C), case) != []
    )
    seen = await system.get(path_of(case))
    for_people = await scenario.unit(C).get(path_of(case))
    assert seen == for_people | {"allowed_actions": [], "next_action": None}


async def test_machine_client_downloads_only_documents_of_its_units_disputes(
    scenario: Scenario,
) -> None:
    async def filed_against(place: int, content: bytes) -> str:
        document = await scenario.unit(A).post("/v1/documents", content=content, expect=201)
        shown = [{"id": document["id"], "title": "证据一"}]
        body = {"parties": [scenario.units[place]], "text": "争议。", "documents": shown}
        await scenario.unit(A).post("/v1/disputes", body, expect=201)
        await scenario.unit(place).request("GET", path_of(document), expect=200)
        return path_of(document)

    own, foreign = await filed_against(B, b"for B"), await filed_against(C, b"for C")
    mandate = await appoint(scenario, B, "archive", "machine", "circulars")
    system = scenario.as_("archive", member=scenario.units[B])
    await wait_for_status(system, 200, "/v1/inbox")
    await system.get(own, expect=404)

    mandate = await scenario.unit(B).act(mandate, "reading", {"reads_all": True})
    await wait_for_status(system, 200, own)
    for caller in (system, scenario.as_("archive")):
        assert (await caller.request("GET", own, expect=200)).content == b"for B"
        await caller.get(foreign, expect=404)
    await scenario.as_("archive", member=scenario.units[C]).get(foreign, expect=404)

    await scenario.unit(B).act(mandate, "reading", {"reads_all": False})
    await wait_for_status(system, 404, own)
