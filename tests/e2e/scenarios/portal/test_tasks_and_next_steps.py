"""The tasks and checklists on the home page."""

import re
from collections.abc import AsyncIterator
from html import unescape
from typing import Any

import httpx
import pytest
import pytest_asyncio
from lxml import html

from deploy.demo.association import NO_CONFLICT, TEXT, finding
from deploy.demo.caller import path_of
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from services.portal.views.home.task_sources import MAX_MEMBERS, MAX_TASKS
from shared.kernel.actor import Role
from shared.kernel.ids import short_id
from tests.support.deployment.topologies import Suite, embedded
from tests.support.eventually import eventually
from tests.support.pages.portal_app import portal_browser
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.postgres import TestPostgres
from tests.support.scenario import Scenario, association, ensure_convention

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B, C = range(3)
PAST_ALL_DEADLINES = 81


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def suite(postgres: TestPostgres) -> AsyncIterator[Suite]:
    """All services in one process, without members and without a text, as the first test needs them."""
    async with embedded(postgres) as suite:
        yield suite


async def lines(reader: PortalClient, heading: str = "To do") -> list[str]:
    """The rows of a card on the home page."""
    rows = html.fromstring(await reader.html("/")).xpath(
        "//section[header/h2=$heading]/div[contains(@class, 'row')]", heading=heading
    )
    return [" ".join(row.text_content().split()) for row in rows]


async def about(reader: PortalClient, matter: dict[str, Any], card: str = "To do") -> list[str]:
    return [line for line in await lines(reader, card) if short_id(matter["id"]) in line]


async def issue_circular(scenario: Scenario, **audience: Any) -> None:
    secretary, words = scenario.with_role(Role.SECRETARY), {"zh": "请执行。", "en": "Read me"}
    draft = {"category": "regulation", "title": words, "body": words, "audience": audience}
    made = await secretary.post(
        "/v1/circulars", {**draft, "acknowledgement_required": True}, expect=201
    )
    await secretary.act(made, "issue")


async def done(reader: PortalClient) -> list[bool]:
    """Whether each of the reader's first steps is marked as done."""
    return [line.endswith("Done") for line in await lines(reader, "First steps")]


async def assert_each_step_links_to_a_form_or_a_list(reader: PortalClient) -> None:
    steps = (await reader.html("/")).partition("First steps")[2].partition("</section>")[0]
    for link in re.findall('href="/en([^"]+)"', steps):
        assert "<form" in await reader.html(unescape(link)) or link.count("/") == 1


async def assert_a_secretary_is_not_shown_the_step_of_inviting(suite: Suite) -> None:
    """A secretary cannot know whether the members have been invited, which is step 5."""
    steps = await lines(PortalClient(suite, "secretary", Role.SECRETARY), "First steps")
    assert [step[0] for step in steps] == ["1", "2", "3", "4", "6"]


async def test_a_new_association_has_a_checklist_until_its_first_steps_are_done(
    suite: Suite,
) -> None:
    """The steps: its name, the convention, its staff, the list of members, inviting them, and a circular."""
    officer = PortalClient(suite, "founder", Role.SECRETARY, Role.REGISTRAR)
    assert await done(officer) == [False] * 6
    assert "nothing to do" not in await officer.text("/")
    await assert_each_step_links_to_a_form_or_a_list(officer)

    await ensure_convention(suite)
    async with association(suite, 1) as scenario:
        assert await done(officer) == [False, True, False, True, True, False]
        await assert_a_secretary_is_not_shown_the_step_of_inviting(suite)

        await officer.api.put("/v1/association", {"name_zh": "示例协会"})
        await officer.api.post("/v1/officers", {"name": "林晓", "account": "founder"}, 201)
        await issue_circular(scenario, kind="all")
        assert await done(officer) == []


async def test_a_new_member_has_a_checklist_that_marks_an_invitation_as_done(suite: Suite) -> None:
    """The steps: inviting a colleague, adding a webhook, and printing the certificate."""
    await ensure_convention(suite)
    async with association(suite, 1) as scenario:
        member = PortalClient.of_unit(suite, scenario.units[A])
        assert await done(member) == [False] * 3
        await assert_each_step_links_to_a_form_or_a_list(member)

        invited = {"kind": "entrusted", "name": "李敏", "scopes": ["all"]}
        await member.api.post(f"/v1/members/{scenario.units[A]}/invitations", invited, expect=201)

        assert await done(member) == [True, False, False]


async def served_case(scenario: Scenario, place: int) -> dict[str, Any]:
    case = await scenario.case(place)
    await scenario.assign(1, case, "investigator")
    await scenario.do(scenario.officer(1), case, "service", text=TEXT)
    return case


async def decided_case(scenario: Scenario, colleague: PortalClient) -> dict[str, Any]:
    """Take a case to its decision. An uninvolved ``colleague`` must get a task once the findings are recorded."""
    case = await served_case(scenario, A)
    await scenario.do(scenario.unit(A), case, "response", text=TEXT, complete=True)
    assert await about(colleague, case) == []
    found = {"text": TEXT, "findings": [finding(1)], "intended": None}
    await scenario.do(scenario.officer(1), case, "findings", **found)
    assert await about(colleague, case) != []  # the investigator cannot decide
    await scenario.do(scenario.unit(A), case, "response", text=TEXT, complete=True)
    await scenario.assign(2, case, "decider")
    await scenario.do(scenario.officer(2), case, "decision", text=TEXT, measure=None)
    return case


async def miss_two_deadlines(scenario: Scenario) -> dict[str, Any]:
    """B neither responds in a case nor confirms a circular, and then gets a new dispute. Return the case."""
    unanswered = await served_case(scenario, B)
    await issue_circular(scenario, kind="all")
    await scenario.advance_days(PAST_ALL_DEADLINES)
    await scenario.dispute(A, B)
    return unanswered


@pytest.mark.soak
async def test_overdue_tasks_stay_on_top_until_they_are_done(suite: Suite) -> None:
    await ensure_convention(suite)
    async with association(suite, 3) as scenario:
        unit = PortalClient.of_unit(suite, scenario.units[B])
        unanswered = await miss_two_deadlines(scenario)

        *late, running = await lines(unit)
        assert sorted(line.split()[0] for line in late) == ["Confirm", "Respond"]
        assert all("Overdue since" in line for line in late)
        assert running.startswith("Respond to a dispute")
        assert "Overdue" not in running
        assert "Read me" not in " ".join(await lines(unit, "Unread messages")), "it is a task"

        await scenario.do(scenario.unit(B), unanswered, "response", text=TEXT)
        (notice,) = await unit.api.list_all("/v1/inbox?unacknowledged=true")
        await unit.api.post(f"{path_of(notice)}/acknowledgement")
        assert await lines(unit) == [running]


@pytest.mark.soak
async def test_agendas_omit_missed_deadlines_by_default(suite: Suite) -> None:
    """A program that does not ask for them finds the running deadlines on its first page."""
    await ensure_convention(suite)
    async with association(suite, 3) as scenario:
        unit = PortalClient.of_unit(suite, scenario.units[B])

        await miss_two_deadlines(scenario)

        (first,) = (await unit.api.get("/v1/cases-agenda?mine=true&limit=1"))["items"]
        assert first["rule"] == "dispute.answer_term"
        assert (await unit.api.get("/v1/notifications-agenda"))["items"] == []


@pytest.mark.soak
async def test_officers_and_the_authority_see_an_overdue_publication_until_it_is_done(
    suite: Suite,
) -> None:
    await ensure_convention(suite)
    async with association(suite, 3) as scenario:
        officer = PortalClient(suite, "had no part", Role.CASE_OFFICER)
        authority = PortalClient(suite, "authority", Role.AUTHORITY)
        decided = await decided_case(scenario, officer)

        await scenario.advance_days(PAST_ALL_DEADLINES)
        (line,) = await about(officer, decided)
        assert re.match("Publish the result .* Overdue since", line)
        (line,) = await about(authority, decided, "In progress")
        assert re.match("Publication of the result .* Overdue since", line)

        await scenario.do(scenario.officer(2), decided, "publication", text={"zh": TEXT})
        assert await about(officer, decided) == await about(authority, decided, "In progress") == []


@pytest.mark.soak
async def test_an_overdue_promulgation_is_no_task_because_it_happens_automatically(
    suite: Suite,
) -> None:
    await ensure_convention(suite)
    async with association(suite, 3) as scenario:
        unit = PortalClient.of_unit(suite, scenario.units[B])
        secretary = PortalClient(suite, "did not propose", Role.SECRETARY)
        change = {"kind": "replace", "id": "art_5", "texts": {"zh": "新的条文。"}}
        draft = {"base_version": 1, "changes": [change], "title": {"zh": "修改"}}
        proposal = await scenario.with_role(Role.SECRETARY).post(
            "/v1/proposals", {**draft, "reasons": {"zh": TEXT}}, expect=201
        )
        assert await lines(unit) == []  # the ballot is not open yet

        await scenario.advance_days(16)  # the ballot opens
        for member in await scenario.public().list_all("/v1/members"):
            voter = PortalClient.of_unit(suite, member["id"]).api
            await voter.put(f"{path_of(proposal)}/vote", {"choice": "for"})
        await scenario.advance_days(65)  # the ballot closes, and the deadline to promulgate passes

        async def is_promulgated() -> bool:
            return bool((await secretary.api.get(path_of(proposal)))["status"] == "promulgated")

        await eventually(is_promulgated)
        assert (await secretary.api.get("/v1/amendments-agenda"))["items"] == []
        assert await lines(secretary) == []


@pytest.mark.soak
async def test_many_missed_duties_do_not_crowd_out_a_running_one(suite: Suite) -> None:
    await ensure_convention(suite)
    async with association(suite, 1) as scenario:
        for _ in range(MAX_TASKS):
            await issue_circular(scenario, kind="members", members=[scenario.units[A]])
        await scenario.advance_days(16)
        await issue_circular(scenario, kind="members", members=[scenario.units[A]])
        found = await lines(PortalClient.of_unit(suite, scenario.units[A]))
        late = ["Overdue" in line for line in found if line.startswith("Confirm receipt")]
        assert late == [True] * MAX_TASKS + [False]


async def test_a_party_reads_whose_turn_it_is_and_has_a_duty_only_in_its_own(suite: Suite) -> None:
    await ensure_convention(suite)
    async with association(suite, 3) as scenario:
        first, second = (PortalClient.of_unit(suite, scenario.units[place]) for place in (A, B))
        dispute, _ = await scenario.dispute(A, B), await scenario.dispute(C, B)

        async def tasks_of_a_and_b() -> list[int]:
            return [len(await about(party, dispute)) for party in (first, second)]

        assert await tasks_of_a_and_b() == [0, 1]

        await scenario.do(scenario.unit(B), dispute, "response", text=TEXT)
        assert await tasks_of_a_and_b() == [1, 0]
        assert "Waiting for the other party" in " ".join(await lines(second, "In progress"))

        for place in (A, B):
            await scenario.do(scenario.unit(place), dispute, "mediation-consent")
        assert await about(first, dispute) == await about(second, dispute) == []
        assert "Waiting for a mediator" in " ".join(await lines(first, "In progress"))

        await scenario.do(scenario.mediator(), dispute, "assignment", **NO_CONFLICT)
        assert await tasks_of_a_and_b() == [1, 1]

        await scenario.do(scenario.mediator(), dispute, "offer", text=TEXT)
        offer = (await first.api.list_all(f"{path_of(dispute)}/docket"))[-1]["number"]
        await scenario.do(scenario.unit(A), dispute, "acceptance", offer=offer)
        assert await tasks_of_a_and_b() == [0, 1]

        # A has accepted the offer, so B's response gives it no new task.
        await scenario.do(scenario.unit(B), dispute, "response", text=TEXT)
        assert await about(first, dispute) == []


async def counsel_of(suite: Suite, scenario: Scenario, *places: int) -> list[PortalClient]:
    """Let one person represent these members, and return a client that acts for each of them."""
    sub = f"counsel-{scenario.units[A]}"
    mandate = {"kind": "entrusted", "name": "李敏", "subject": {"sub": sub}, "scopes": ["all"]}
    for place in places:
        path = f"/v1/members/{scenario.units[place]}/representatives"
        await scenario.unit(place).post(path, mandate, expect=201)
    clients = [PortalClient(suite, sub, member=scenario.units[place]) for place in places]

    async def is_known() -> bool:
        return (await clients[-1].api.request("GET", "/v1/petitions")).is_success

    await eventually(is_known)
    return clients


async def test_a_form_is_sent_only_for_the_unit_that_opened_it(suite: Suite) -> None:
    await ensure_convention(suite)
    async with association(suite, 2) as scenario:
        counsel, as_other = await counsel_of(suite, scenario, A, B)
    form = await counsel.open_form("/petitions/new")
    petition = {"title": "建议", "text": TEXT}

    refused = await as_other.send(form, petition)
    assert refused.status_code == 409
    assert await as_other.api.list_all("/v1/petitions") == []
    assert all(text in refused.text for text in (*petition.values(), "You switched organization"))

    assert (await counsel.send(form, petition)).status_code == 303


async def test_a_task_of_a_persons_other_unit_names_that_unit_and_switches_to_it(
    suite: Suite,
) -> None:
    await ensure_convention(suite)
    async with association(suite, 3) as scenario:
        counsel, _ = await counsel_of(suite, scenario, A, B)
        unit = await scenario.public().get(f"/v1/members/{scenario.units[B]}")

        dispute = await scenario.dispute(C, B)
        (line,) = await eventually(lambda: about(counsel, dispute))
        assert f"(for {unit['legal_name_en']})" in line

        switched = await counsel.submit("/", {"act_for": scenario.units[B]})
        assert switched.headers["location"] == f"/en{page_of(dispute)}"
        assert switched.cookies[ACTING_FOR_COOKIE] == scenario.units[B]


async def test_a_page_names_only_the_unit_that_the_person_acts_for(suite: Suite) -> None:
    await ensure_convention(suite)
    async with association(suite, 2) as scenario:
        counsel, as_other = await counsel_of(suite, scenario, A, B)
        unit = await scenario.public().get(f"/v1/members/{scenario.units[B]}")

        assert unit["legal_name_en"] not in (await counsel.get("/en/log")).text
        assert unit["legal_name_en"] in (await as_other.get("/en/log")).text


async def test_the_home_page_counts_the_units_beyond_its_limit(suite: Suite) -> None:
    await ensure_convention(suite)
    async with association(suite, MAX_MEMBERS + 1) as scenario:
        counsel, _ = await counsel_of(suite, scenario, A, B)
        assert "not included here" not in await counsel.text("/")

        await counsel_of(suite, scenario, *range(C, MAX_MEMBERS + 1))

        assert "Organizations not included here: 1." in await counsel.text("/")


async def home_without(suite: Suite, unit: str, paths: str) -> str:
    """The home page of a unit while the network does not reach the ``paths`` of the API."""

    async def network(request: httpx.Request) -> httpx.Response:
        if re.match(f"/v1/({paths})", request.url.path):
            raise httpx.ConnectError("down")
        return await suite.http.send(request)

    cookies = {ACCESS_TOKEN_COOKIE: suite.issuer.token(sub=f"dev:{unit}"), ACTING_FOR_COOKIE: unit}
    async with portal_browser(network, cookies, api_url=suite.http.base_url) as they:
        return (await they.get("/en/")).raise_for_status().text


async def test_a_service_that_is_down_hides_only_its_own_duties(suite: Suite) -> None:
    await ensure_convention(suite)
    async with association(suite, 2) as scenario:
        dispute, unit = await scenario.dispute(A, B), scenario.units[B]
        for paths in ("convention|rulebook|amendments", "register|me|mandates|applications"):
            page = await home_without(suite, unit, paths)
            assert short_id(dispute["id"]) in page
            assert "could not be loaded" in page
        assert "nothing to do" not in await home_without(suite, unit, ".")
        assert "could not be loaded" not in await PortalClient.of_unit(suite, unit).text("/")


async def test_the_page_after_sending_a_circular_or_a_reminder_names_the_deadline(
    suite: Suite,
) -> None:
    await ensure_convention(suite)
    async with association(suite, 2) as scenario:
        secretary = PortalClient(suite, "dev:secretary", Role.SECRETARY)
        year = int((await secretary.api.get("/v1/amendments-agenda"))["until"][:4])
        draft = {
            "category": "regulation",
            "title": {"zh": "请执行。"},
            "body": {"zh": "请执行。"},
            "audience": {"kind": "members", "members": scenario.units},
            "acknowledge_by": f"{year + 1}-01-01",
        }
        circular = page_of(await secretary.api.post("/v1/circulars", draft, expect=201))

        for action in ("issue", "reminder"):
            assert f"1 January {year + 1}" in await secretary.complete(f"{circular}/{action}")
