"""Handling two disruptions in the portal: an officer is absent, and the mail server rejects the association's
e-mail.
"""

import asyncio
import html
import re
from collections.abc import AsyncIterator
from dataclasses import dataclass
from typing import Any

import httpx
import pytest
import pytest_asyncio

from deploy.demo.association import NO_CONFLICT
from deploy.demo.caller import Caller, path_of
from deploy.trial.suite import SERVICES
from services.signin.by_mail import create_provider
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.notifications.mailbox import mailbox
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.postgres import TestPostgres
from tests.support.scenario import Scenario, association, ensure_convention
from tests.support.scenarios.officers import ANY_VERSION, StaffedInstallation
from tests.support.sign_in.oauth_client import CHALLENGE
from tests.support.sign_in.provider_settings import mail_settings

pytestmark = [pytest.mark.asyncio(loop_scope="module"), pytest.mark.timeout(180)]

SENDER, LI, HE = (f"{name}@office.example" for name in ("office", "li", "he"))
# Each test has an absent officer of its own, so that the officer's page lists only that test's matter.
# A new test needs one more address.
CASE_OFFICERS = [f"case-officer-{number}@office.example" for number in range(6)]
MEDIATORS = [f"mediator-{number}@office.example" for number in range(9)]
OFFICERS = ", ".join(
    [f"{LI} secretary registrar", f"{HE} case_officer"]
    + [f"{address} case_officer" for address in CASE_OFFICERS]
    + [f"{address} mediator" for address in MEDIATORS]
)
INVESTIGATOR = {"capacity": "investigator", **NO_CONFLICT}
SENDING_LIMIT = "550 5.4.5 Daily user sending limit exceeded"
ALARM, BUTTON = "cannot send e-mail at the moment", ">Take (?:over|this case)<"


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def office(
    postgres: TestPostgres, tmp_path_factory: pytest.TempPathFactory
) -> AsyncIterator[StaffedInstallation]:
    await asyncio.to_thread(postgres.server.drop_databases, SERVICES)
    async with mailbox() as mails:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("GONGYUE_SECOND_FACTOR", "true")
            patch.setenv("NOTIFICATIONS_SMTP_URL", mails.url)
            patch.setenv("NOTIFICATIONS_MAIL_FROM", SENDER)
            office = StaffedInstallation(postgres, patch, mails, tmp_path_factory.mktemp("keys"))
            async with office.running(OFFICERS, is_demo=True):
                await ensure_convention(office.suite)
                yield office


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def scenario(office: StaffedInstallation) -> AsyncIterator[Scenario]:
    async with association(office.suite) as scenario:
        yield scenario


@dataclass
class Absence:
    """An absent officer, with one assigned case or dispute."""

    address: str
    officer: Caller
    matter: dict[str, Any]
    deadlines: list[Any]
    page: str
    """The staff page about the officer, which lists the officer's work."""

    @property
    def search(self) -> str:
        """The path that starts the search for a stand-in."""
        return f"/workloads/{self.page.rpartition('/')[2]}/stand-in-search"


async def page_about(office: StaffedInstallation, address: str) -> str:
    entry = await office.entry_of(address)
    await office.wait_for_status(office.as_(LI, Role.SECRETARY), 200, f"workloads/{entry['id']}")
    return page_of(entry)


@pytest_asyncio.fixture(loop_scope="module")
async def investigation(office: StaffedInstallation, scenario: Scenario) -> Absence:
    """A case against member 0, whose investigator has served the allegations and is now absent."""
    address = CASE_OFFICERS.pop()
    officer, case = office.as_(address, Role.CASE_OFFICER), await scenario.case(0)
    await officer.act(case, "assignment", INVESTIGATOR)
    served = await scenario.do(officer, case, "service", text="请陈述意见。")
    return Absence(address, officer, case, served["deadlines"], await page_about(office, address))


@pytest_asyncio.fixture(loop_scope="module")
async def mediation(office: StaffedInstallation, scenario: Scenario) -> Absence:
    """A dispute between members 1 and 2, whose mediator is absent."""
    address = MEDIATORS.pop()
    officer, dispute = office.as_(address, Role.MEDIATOR), await scenario.dispute(1, 2)
    for party in (1, 2):
        await scenario.do(scenario.unit(party), dispute, "mediation-consent")
    assigned = await officer.act(dispute, "assignment", NO_CONFLICT)
    page = await page_about(office, address)
    return Absence(address, officer, dispute, assigned["deadlines"], page)


@pytest.fixture
def secretary(office: StaffedInstallation) -> PortalClient:
    return PortalClient(office.suite, LI, Role.SECRETARY)


@pytest.fixture
def other_case_officer(office: StaffedInstallation) -> PortalClient:
    return PortalClient(office.suite, "stand-in", Role.CASE_OFFICER)


@pytest.fixture
def other_mediator(office: StaffedInstallation) -> PortalClient:
    return PortalClient(office.suite, "stand-in", Role.MEDIATOR)


async def take_over(reader: PortalClient, page: str, matter: dict[str, Any]) -> None:
    """Take over a matter from the colleague's page, after checking that the form suggests a reason."""
    (link,) = re.findall(f'href="/en([^"]+)"{BUTTON}', await reader.html(page))
    form = await reader.open_form(html.unescape(link))
    assert link.startswith(f"{page_of(matter)}/assignment?")
    assert form.values["takeover_reason"] == ["The colleague is away."]
    await reader.follow(await reader.send(form, {"no_conflict": True, "takeover_reason": "休假"}))


async def assert_takeover_notified(
    office: StaffedInstallation, scenario: Scenario, matter: dict[str, Any], unit: int, former: str
) -> None:
    """Assert that the unit sees who took over from whom and why, and that the former officer gets an e-mail."""
    party = PortalClient.of_unit(office.suite, scenario.units[unit])
    entry = (await scenario.docket(party.api, matter))[-1]
    text = entry["details"]
    assert (text["taken_over_from"]["sub"], text["taken_over_by"]["sub"]) == (former, "stand-in")
    assert "休假" in await party.text(page_of(matter), "zh")

    async def has_notice() -> bool:
        notices = await scenario.inbox(unit, "cases.matter")
        return any(notice["issued_at"] >= entry["entered_at"] for notice in notices)

    await eventually(has_notice)
    await scenario.advance_days(10)  # Long enough to pass any public holidays.
    await office.wait_for_email(former, "has taken over one of your cases", matter["id"])


@pytest.mark.soak
async def test_an_absent_officers_case_is_hidden_from_a_secretary_and_a_recused_officer(
    office, scenario, investigation, secretary
):
    case, page = investigation.matter, investigation.page
    recused = PortalClient(office.suite, "recused", Role.CASE_OFFICER)

    await recused.api.post(
        "/v1/recusals", {"unit": scenario.units[0], "reason": "亲属"}, expect=201
    )

    for reader in (recused, secretary):
        assert case["id"] not in await reader.html(page)
    await scenario.do(recused.api, case, "assignment", expect=404, **INVESTIGATOR)


@pytest.mark.soak
async def test_a_case_passes_to_a_stand_in_with_its_deadlines_unchanged(
    investigation, other_case_officer
):
    case, page, deadlines = investigation.matter, investigation.page, investigation.deadlines
    assert (await other_case_officer.text(page)).count("· Due ") == len(deadlines) == 2

    await take_over(other_case_officer, page, case)

    assert (await investigation.officer.get(path_of(case)))["deadlines"] == deadlines
    assert case["id"] not in await other_case_officer.html(page)


@pytest.mark.soak
async def test_the_member_and_the_absent_officer_are_told_of_the_takeover_of_a_case(
    office, scenario, investigation, other_case_officer
):
    await take_over(other_case_officer, investigation.page, investigation.matter)

    await assert_takeover_notified(office, scenario, investigation.matter, 0, investigation.address)


@pytest.mark.soak
async def test_only_officers_read_why_a_stand_in_withdrew_a_declared_conflict(
    scenario, investigation, other_case_officer
):
    case, stand_in = investigation.matter, other_case_officer.api
    mistaken = {"unit": scenario.units[0], "reason": "同学"}
    declared = await stand_in.post("/v1/recusals", mistaken, expect=201)
    withdrawal = f"/v1/recusals/{declared['id']}/withdrawal"
    await stand_in.request("POST", withdrawal, {"reason": "wrong-unit"}, expect=204)

    await take_over(other_case_officer, investigation.page, case)

    assert "wrong-unit" in str(await scenario.docket(investigation.officer, case))
    assert "wrong-unit" not in str(await scenario.docket(scenario.unit(0), case))


async def assign_a_decider(
    office: StaffedInstallation, scenario: Scenario, investigation: Absence
) -> PortalClient:
    """Complete the investigation, and return the colleague who is then assigned as the decider."""
    case, investigator = investigation.matter, investigation.officer
    await scenario.do(scenario.unit(0), case, "response", text="答复。", complete=True)
    found = {"allegation": 1, "reasons": "无", "breach": False, "adverse": False, "verified": True}
    await scenario.do(
        investigator, case, "findings", text="认定。", findings=[found], intended=None
    )
    await scenario.assign(2, case, "decider")
    return PortalClient(office.suite, f"officer-2-{scenario.units[0]}", Role.CASE_OFFICER)


@pytest.mark.soak
async def test_a_returning_investigator_can_take_the_case_back(investigation, other_case_officer):
    await take_over(other_case_officer, investigation.page, investigation.matter)

    await investigation.officer.act(investigation.matter, "assignment", INVESTIGATOR)


@pytest.mark.soak
async def test_the_decider_of_a_case_is_not_offered_the_investigators_place(
    office, scenario, investigation
):
    decider = await assign_a_decider(office, scenario, investigation)

    shown = await decider.html(investigation.page)

    assert investigation.matter["id"] in shown
    assert re.search(BUTTON, shown) is None


async def test_colleagues_see_only_the_deadline_of_a_mediation_until_a_stand_in_is_sought(
    mediation, secretary, other_mediator
):
    dispute = mediation.matter

    for reader in (secretary, other_mediator):
        shown = await reader.html(mediation.page)
        assert ("A mediation, due" in shown, dispute["id"] in shown) == (True, False)


async def test_a_mediator_cannot_start_the_search_for_a_stand_in(mediation, other_mediator):
    await other_mediator.api.post(f"/v1{mediation.search}", expect=403)


async def test_the_search_for_a_stand_in_ends_when_the_mediator_confirms_the_assignment(
    scenario, mediation, secretary, other_mediator
):
    dispute = mediation.matter
    await secretary.complete(mediation.search)

    await mediation.officer.act(dispute, "assignment", NO_CONFLICT)

    await scenario.do(other_mediator.api, dispute, "assignment", expect=404, **NO_CONFLICT)


async def test_a_search_that_has_ended_can_be_started_again(mediation, secretary, other_mediator):
    await secretary.complete(mediation.search)
    await mediation.officer.act(mediation.matter, "assignment", NO_CONFLICT)

    await secretary.complete(mediation.search)

    assert mediation.matter["id"] in await other_mediator.html(mediation.page)


async def test_a_search_reveals_only_the_referral_to_mediation_and_only_to_mediators(
    scenario, mediation, secretary, other_mediator
):
    dispute, page = mediation.matter, mediation.page

    for _ in range(2):  # Starting the search twice is harmless.
        await secretary.complete(mediation.search)

    assert dispute["id"] not in await secretary.html(page)
    docket = await scenario.docket(other_mediator.api, dispute)
    assert [entry["action"] for entry in docket] == ["mediation"]


async def test_a_stand_in_replaces_the_mediator_under_the_same_deadlines(
    scenario, mediation, secretary, other_mediator
):
    dispute, replaced = mediation.matter, mediation.officer
    await secretary.complete(mediation.search)

    await take_over(other_mediator, mediation.page, dispute)

    assert (await other_mediator.api.get(path_of(dispute)))["deadlines"] == mediation.deadlines
    await scenario.do(replaced, dispute, "session", expect=403, text="会谈。")


async def test_a_party_and_the_absent_mediator_are_told_of_the_takeover_of_a_dispute(
    office, scenario, mediation, secretary, other_mediator
):
    await secretary.complete(mediation.search)

    await take_over(other_mediator, mediation.page, mediation.matter)

    await assert_takeover_notified(office, scenario, mediation.matter, 2, mediation.address)


async def test_a_challenged_stand_in_is_barred_but_the_absent_mediator_can_return(
    scenario, mediation, secretary, other_mediator
):
    dispute = mediation.matter
    await secretary.complete(mediation.search)
    await take_over(other_mediator, mediation.page, dispute)

    await scenario.do(scenario.unit(1), dispute, "challenge")

    await scenario.do(other_mediator.api, dispute, "assignment", expect=403, **NO_CONFLICT)
    await mediation.officer.act(dispute, "assignment", NO_CONFLICT)


async def test_a_party_can_challenge_the_mediator_during_a_search(scenario, mediation, secretary):
    await secretary.complete(mediation.search)

    await scenario.do(scenario.unit(2), mediation.matter, "challenge", expect=200)


class SignInPage:
    """The sign-in page, accessed through the provider client ``http``."""

    def __init__(self, office: StaffedInstallation, http: httpx.AsyncClient) -> None:
        self._http, url = http, office.embedded.url
        self._path = f"{url}/issuer/authorize?redirect_uri={url}/signed-in&code_challenge={CHALLENGE}&code_challenge_method=S256&ui_locales=en"

    async def warns(self) -> bool:
        return ALARM in (await self._http.get(self._path)).text

    async def answer_to(self, address: str) -> str:
        page = await self._http.post(self._path, data={"address": address})
        return page.text.replace(address, "")


class _ToSuite(httpx.AsyncHTTPTransport):
    """Transport that forwards to the suite, as the gateway does for a provider in a separate container."""

    port: int | None = None

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        request.url = request.url.copy_with(host="127.0.0.1", port=self.port)
        return await super().handle_async_request(request)


@pytest_asyncio.fixture(loop_scope="module")
async def sign_in(office: StaffedInstallation) -> AsyncIterator[SignInPage]:
    """The page of a provider that shares no memory with the suite, as in a separate container.

    The mail server accepts e-mail again after the test.
    """
    gateway = _ToSuite()
    gateway.port = httpx.URL(office.embedded.url).port
    settings = office.embedded.services[0].suite
    provider = create_provider(
        office.keys / "issuer.json", settings, mail_settings(office.mails.url), gateway
    )
    async with gateway, httpx.AsyncClient(transport=httpx.ASGITransport(provider)) as http:
        page = SignInPage(office, http)
        yield page

        office.mails.refusals.clear()
        await page.answer_to("nobody@unit.example")  # An accepted e-mail ends the warnings.
        await office.suite.advance(1)


async def queue_an_email_while_the_login_is_rejected(
    office: StaffedInstallation, secretary: PortalClient, name: str
) -> None:
    """Give an officer a new ``name``, which is announced by e-mail. Wait for the advice on the home page."""
    office.mails.refusals[SENDER] = "530 5.7.0 Authentication required"
    entry = path_of(await office.entry_of(HE))
    await secretary.api.request("PATCH", entry, {"name": name}, headers=ANY_VERSION)

    async def names_the_command() -> bool:
        return "sudo gongyue-server change mail" in await secretary.text("/", "zh")

    await eventually(names_the_command)


async def test_one_unknown_recipient_causes_no_mailbox_warning(office, sign_in, secretary):
    office.mails.refusals["daily@unit.example"] = "550 <daily@unit.example> User not found"

    assert "Check the address" in await sign_in.answer_to("daily@unit.example")
    assert (await sign_in.warns(), "mailbox" in await secretary.text("/")) == (False, False)


async def test_the_warning_of_a_sending_limit_does_not_reveal_who_is_an_officer(office, sign_in):
    office.mails.refusals["DATA"] = SENDING_LIMIT

    answer = await sign_in.answer_to(LI)

    assert (ALARM in answer, "Use the recovery code" in answer) == (True, True)
    assert await sign_in.answer_to("nobody@unit.example") == answer


async def test_a_sending_limit_that_one_provider_meets_is_shown_by_another(office, sign_in):
    office.mails.refusals["DATA"] = SENDING_LIMIT

    await sign_in.answer_to("first@unit.example")

    async with httpx.AsyncClient(trust_env=False) as to_suite:
        await eventually(SignInPage(office, to_suite).warns)


async def test_only_officers_learn_why_email_is_rejected(office, sign_in, secretary):
    office.mails.refusals["DATA"] = SENDING_LIMIT

    await sign_in.answer_to("second@unit.example")

    async def gives_advice() -> bool:
        return "ask the provider for a higher limit" in await secretary.text("/")

    await eventually(gives_advice)
    public = (await office.suite.http.get("/v1/mailbox")).json()
    assert {name for name, value in public.items() if value} == {"is_refusing"}


async def test_officers_see_the_fix_and_the_queue_when_the_smtp_login_is_rejected(
    office, sign_in, secretary
):
    await queue_an_email_while_the_login_is_rejected(office, secretary, "He Lan")

    assert re.search("E-mails waiting: [1-9]", await secretary.text("/"))


async def test_the_warnings_end_and_queued_email_is_sent_when_the_mail_server_recovers(
    office, sign_in, secretary
):
    office.mails.refusals["DATA"] = SENDING_LIMIT
    assert ALARM in await sign_in.answer_to("third@unit.example")
    await queue_an_email_while_the_login_is_rejected(office, secretary, "He Ping")

    office.mails.refusals.clear()

    assert ALARM not in await sign_in.answer_to("nobody@unit.example")
    await office.suite.advance(1)
    await office.wait_for_email(HE, "He Ping")
    assert "mailbox" not in await secretary.text("/")
