"""The lookups that a portal needs (``/v1/me``, members by id, sectors), and read access for a unit's machine client."""

from collections.abc import AsyncIterator
from dataclasses import dataclass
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


@dataclass(frozen=True)
class Matters:
    """The paths of an open ballot in which A has voted, a dispute of B with A, and a dispute of B with C."""

    ballot: str
    dispute: str
    foreign: str

    @property
    def restricted(self) -> list[str]:
        """The paths that A's machine client can read only with A's permission."""
        return [
            *(self.dispute, f"{self.dispute}/docket", self.ballot, f"{self.ballot}/vote"),
            *(f"/v1/{name}" for name in LISTS),
            *(f"/v1/{name}-agenda" for name in ("cases", "amendments", "membership")),
        ]


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def matters(scenario: Scenario) -> Matters:
    ballot = await open_ballot_with_vote(scenario)
    dispute, foreign = path_of(await scenario.dispute(B, A)), path_of(await scenario.dispute(B, C))
    return Matters(ballot, dispute, foreign)


async def connect(scenario: Scenario, place: int, sub: str) -> tuple[Caller, Any]:
    """Appoint a machine client for circulars, and return it with its mandate once it can read the inbox."""
    mandate = await appoint(scenario, place, sub, "machine", "circulars")
    system = scenario.as_(sub, member=scenario.units[place])
    await wait_for_status(system, 200, "/v1/inbox")
    return system, mandate


async def connect_reader(
    scenario: Scenario, place: int, sub: str, *paths: str
) -> tuple[Caller, Any]:
    """Connect a machine client, permit it to read everything, and wait until it can read ``paths``."""
    system, mandate = await connect(scenario, place, sub)
    mandate = await scenario.unit(place).act(mandate, "reading", {"reads_all": True})
    await wait_for_status(system, 200, *paths)
    return system, mandate


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def deputy(scenario: Scenario) -> Caller:
    """A representative of A who has all scopes, but is not the legal representative."""
    await appoint(scenario, A, "deputy", "entrusted", "all")
    return scenario.as_("deputy")


async def test_a_machine_client_reads_cases_and_votes_only_once_it_is_permitted(
    scenario: Scenario, matters: Matters
) -> None:
    system, mandate = await connect(scenario, A, "new system")
    await wait_for_status(system, 404, *matters.restricted)

    await scenario.unit(A).act(mandate, "reading", {"reads_all": True})

    await wait_for_status(system, 200, *matters.restricted, "/v1/inbox")


async def test_a_deputy_cannot_permit_reading(scenario: Scenario, deputy: Caller) -> None:
    _, mandate = await connect(scenario, A, "deputy's system")

    refused = await deputy.act(mandate, "reading", {"reads_all": True}, 403)

    assert refused["code"] == "reading_not_allowed"


async def test_a_deputy_can_limit_a_machine_client_to_the_inbox_again(
    scenario: Scenario, matters: Matters, deputy: Caller
) -> None:
    system, mandate = await connect_reader(scenario, A, "old system", *matters.restricted)

    await deputy.act(mandate, "reading", {"reads_all": False})

    await wait_for_status(system, 404, *matters.restricted)
    await system.get("/v1/inbox")


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def reading_mandate(scenario: Scenario, matters: Matters) -> Any:
    """The mandate of a machine client that A permits to read. B has appointed the same client for circulars only."""
    await connect(scenario, B, "system")
    _, mandate = await connect_reader(scenario, A, "system", *matters.restricted)
    return mandate


@pytest.fixture
def system(scenario: Scenario, reading_mandate: Any) -> Caller:
    """The client of ``reading_mandate``, acting for A."""
    return scenario.as_("system", member=scenario.units[A])


async def test_a_permitted_client_reads_what_its_unit_reads(
    scenario: Scenario, matters: Matters, system: Caller
) -> None:
    unit, dispute, ballot = scenario.units[A], matters.dispute, matters.ballot

    for path in (f"{dispute}/docket", f"{ballot}/vote", f"/v1/votes/{unit}", "/v1/cases-agenda"):
        assert await system.get(path) == await scenario.unit(A).get(path)


async def test_me_says_that_a_permitted_client_may_read_more_than_it_may_do(system: Caller) -> None:
    _for_b, own = (await system.get("/v1/me"))["mandates"]

    assert (own["may_read"], own["may_do"]) == (["cases", "circulars", "vote"], ["circulars"])


async def test_a_permitted_client_reads_neither_a_foreign_dispute_nor_drafts(
    matters: Matters, system: Caller
) -> None:
    await system.get(matters.foreign, expect=404)
    await system.get("/v1/proposal-drafts", expect=404)


@pytest.mark.usefixtures("reading_mandate")
async def test_one_members_permission_does_not_let_a_client_read_for_another_member(
    scenario: Scenario, matters: Matters
) -> None:
    for_b = scenario.as_("system", member=scenario.units[B])

    await for_b.get(matters.dispute, expect=404)


async def test_a_permitted_client_is_offered_no_actions(
    scenario: Scenario, matters: Matters, system: Caller
) -> None:
    for path in (matters.dispute, matters.ballot):
        actions = (await scenario.unit(A).get(path))["allowed_actions"]
        assert actions != (await system.get(path))["allowed_actions"] == []


async def test_a_permitted_client_cannot_act_for_its_unit(
    scenario: Scenario, matters: Matters, system: Caller, reading_mandate: Any
) -> None:
    for method, path, body in (
        ("POST", f"{matters.dispute}/mediation-consent", {}),
        ("POST", f"{matters.dispute}/withdrawal", {}),
        ("POST", "/v1/disputes", {"parties": [scenario.units[C]], "text": "争议。"}),
        ("PUT", f"{matters.ballot}/supports", None),
        ("PUT", "/v1/cases-agenda/calendar", {"secret": "x" * 43}),
        ("POST", f"{path_of(reading_mandate)}/reading", {"reads_all": True}),
    ):
        assert (await system.request(method, path, body, expect=403)).json()["code"] == "no_mandate"


async def test_a_permitted_client_cannot_vote(
    scenario: Scenario, matters: Matters, system: Caller
) -> None:
    """Acting for B, it cannot even see the ballot."""
    ballot, for_another = matters.ballot, scenario.as_("system", member=scenario.units[B])

    for caller, status in ((system, 403), (scenario.as_("system"), 403), (for_another, 404)):
        await caller.request("PUT", f"{ballot}/vote", {"choice": "for"}, expect=status)


@pytest.mark.usefixtures("reading_mandate")
async def test_a_machine_client_cannot_act_as_a_private_person(scenario: Scenario) -> None:
    """A request without the member header would otherwise be a private person's."""
    for path in ("/v1/reports", "/v1/documents"):
        refused = await scenario.as_("system").request("POST", path, {"text": "材料"}, expect=403)
        assert refused.json()["code"] == "no_mandate"


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def case(scenario: Scenario) -> dict[str, Any]:
    """A case whose allegations have been served on C."""
    case = await scenario.case(C)
    await scenario.assign(1, case, "investigator")
    await scenario.do(scenario.officer(1), case, "service", text="请陈述意见。")
    return case


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def respondents_system(scenario: Scenario, case: dict[str, Any]) -> Caller:
    """A machine client that C permits to read."""
    await connect_reader(scenario, C, "reader", path_of(case))
    return scenario.as_("reader")


async def test_a_machine_client_cannot_read_a_complaint_against_its_unit(
    scenario: Scenario, respondents_system: Caller
) -> None:
    system = respondents_system

    report = path_of(await scenario.report(B, C))

    await wait_for_status(system, 404, report, f"{report}/docket", f"{report}/letters")
    assert await system.list_all("/v1/reports") == []


async def test_a_machine_client_reads_a_case_as_the_respondents_representatives_do(
    scenario: Scenario, case: dict[str, Any], respondents_system: Caller
) -> None:
    system = respondents_system

    seen = await system.get(path_of(case))
    for_people = await scenario.unit(C).get(path_of(case))

    assert seen == for_people | {"allowed_actions": [], "next_action": None}
    assert (
        await scenario.docket(system, case) == await scenario.docket(scenario.unit(C), case) != []
    )


async def evidence_against(scenario: Scenario, place: int, content: bytes) -> str:
    """File a dispute of A with a document, and return the document's path, which the other party can read."""
    document = await scenario.unit(A).post("/v1/documents", content=content, expect=201)
    shown = [{"id": document["id"], "title": "证据一"}]
    body = {"parties": [scenario.units[place]], "text": "争议。", "documents": shown}
    await scenario.unit(A).post("/v1/disputes", body, expect=201)
    await scenario.unit(place).request("GET", path_of(document), expect=200)
    return path_of(document)


async def test_a_machine_client_downloads_a_document_only_while_it_is_permitted(
    scenario: Scenario,
) -> None:
    own = await evidence_against(scenario, B, b"for B")
    system, mandate = await connect(scenario, B, "scanner")
    await system.get(own, expect=404)

    mandate = await scenario.unit(B).act(mandate, "reading", {"reads_all": True})
    await wait_for_status(system, 200, own)

    await scenario.unit(B).act(mandate, "reading", {"reads_all": False})
    await wait_for_status(system, 404, own)


async def test_machine_client_downloads_only_documents_of_its_units_disputes(
    scenario: Scenario,
) -> None:
    own = await evidence_against(scenario, B, b"for B")
    foreign = await evidence_against(scenario, C, b"for C")

    system, _ = await connect_reader(scenario, B, "archive", own)

    for caller in (system, scenario.as_("archive")):  # with and without the member header
        assert (await caller.request("GET", own, expect=200)).content == b"for B"
        await caller.get(foreign, expect=404)
    await scenario.as_("archive", member=scenario.units[C]).get(foreign, expect=404)
