"""Handling two disruptions in the portal: an officer is absent, and the mail server rejects the association's
e-mail.
"""

import asyncio
import html
import re
from collections.abc import AsyncIterator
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

SENDER, LI, HE, MA = (f"{name}@office.example" for name in ("office", "li", "he", "ma"))
OFFICERS = f"{LI} secretary registrar, {HE} case_officer, {MA} mediator"
INVESTIGATOR = {"capacity": "investigator", **NO_CONFLICT}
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


async def page_about(office: StaffedInstallation, address: str) -> str:
    entry = await office.entry_of(address)
    await office.wait_for_status(office.as_(LI, Role.SECRETARY), 200, f"workloads/{entry['id']}")
    return page_of(entry)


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


async def assert_the_case_is_hidden_from_a_secretary_and_a_recused_officer(
    office: StaffedInstallation, scenario: Scenario, case: dict[str, Any], page: str
) -> None:
    recused = PortalClient(office.suite, "recused", Role.CASE_OFFICER)
    await recused.api.post(
        "/v1/recusals", {"unit": scenario.units[0], "reason": "亲属"}, expect=201
    )

    for blind in (recused, PortalClient(office.suite, LI, Role.SECRETARY)):
        assert case["id"] not in await blind.html(page)
    await scenario.do(recused.api, case, "assignment", expect=404, **INVESTIGATOR)


async def declare_and_withdraw_a_conflict(colleague: PortalClient, scenario: Scenario) -> None:
    mistaken = {"unit": scenario.units[0], "reason": "同学"}
    declared = await colleague.api.post("/v1/recusals", mistaken, expect=201)
    secret = {"reason": "wrong-unit"}
    await colleague.api.request(
        "POST", f"/v1/recusals/{declared['id']}/withdrawal", secret, expect=204
    )


async def assert_only_officers_read_why_the_conflict_was_withdrawn(
    scenario: Scenario, case: dict[str, Any], ill: Caller
) -> None:
    assert "wrong-unit" in str(await scenario.docket(ill, case))
    assert "wrong-unit" not in str(await scenario.docket(scenario.unit(0), case))


async def assert_the_decider_is_not_offered_the_investigators_place(
    office: StaffedInstallation, scenario: Scenario, case: dict[str, Any], page: str, ill: Caller
) -> None:
    await ill.act(case, "assignment", INVESTIGATOR)  # The original investigator returns.
    await scenario.do(scenario.unit(0), case, "response", text="答复。", complete=True)
    found = {"allegation": 1, "reasons": "无", "breach": False, "adverse": False, "verified": True}
    await scenario.do(ill, case, "findings", text="认定。", findings=[found], intended=None)
    await scenario.assign(2, case, "decider")
    decider = PortalClient(office.suite, f"officer-2-{scenario.units[0]}", Role.CASE_OFFICER)

    shown = await decider.html(page)
    assert (case["id"] in shown, re.search(BUTTON, shown)) == (True, None)


@pytest.mark.soak
async def test_only_an_eligible_colleague_takes_over_a_case_and_its_deadlines_do_not_change(
    office: StaffedInstallation, scenario: Scenario
) -> None:
    ill, case = office.as_(HE, Role.CASE_OFFICER), await scenario.case(0)
    await ill.act(case, "assignment", INVESTIGATOR)
    before = await scenario.do(ill, case, "service", text="请陈述意见。")
    page = await page_about(office, HE)
    await assert_the_case_is_hidden_from_a_secretary_and_a_recused_officer(
        office, scenario, case, page
    )

    colleague = PortalClient(office.suite, "stand-in", Role.CASE_OFFICER)
    await declare_and_withdraw_a_conflict(colleague, scenario)
    assert (await colleague.text(page)).count("· Due ") == len(before["deadlines"]) == 2
    await take_over(colleague, page, case)

    assert (await ill.get(path_of(case)))["deadlines"] == before["deadlines"]
    assert case["id"] not in await colleague.html(page)
    await assert_only_officers_read_why_the_conflict_was_withdrawn(scenario, case, ill)
    await assert_takeover_notified(office, scenario, case, 0, HE)
    await assert_the_decider_is_not_offered_the_investigators_place(
        office, scenario, case, page, ill
    )


async def assert_only_the_deadline_is_shown(
    reader: PortalClient, page: str, dispute: dict[str, Any]
) -> None:
    shown = await reader.html(page)
    assert ("A mediation, due" in shown, dispute["id"] in shown) == (True, False)


async def assert_a_mediator_cannot_start_the_search(colleague: PortalClient, search: str) -> None:
    await colleague.api.post(f"/v1/{search}", expect=403)


async def assert_the_search_ends_when_the_mediator_confirms(
    scenario: Scenario, dispute: dict[str, Any], ill: Caller, colleague: PortalClient
) -> None:
    await ill.act(dispute, "assignment", NO_CONFLICT)
    await scenario.do(colleague.api, dispute, "assignment", expect=404, **NO_CONFLICT)


async def assert_the_search_shows_only_the_referral_and_only_to_mediators(
    scenario: Scenario,
    dispute: dict[str, Any],
    page: str,
    secretary: PortalClient,
    colleague: PortalClient,
) -> None:
    assert dispute["id"] not in await secretary.html(page)
    assert [one["action"] for one in await scenario.docket(colleague.api, dispute)] == ["mediation"]


async def assert_the_replaced_mediator_cannot_act(
    scenario: Scenario, dispute: dict[str, Any], ill: Caller
) -> None:
    await scenario.do(ill, dispute, "session", expect=403, text="会谈。")


async def assert_a_challenged_stand_in_is_barred_but_the_absent_mediator_returns(
    scenario: Scenario, dispute: dict[str, Any], ill: Caller, colleague: PortalClient
) -> None:
    await scenario.do(scenario.unit(1), dispute, "challenge")

    await scenario.do(colleague.api, dispute, "assignment", expect=403, **NO_CONFLICT)
    await ill.act(dispute, "assignment", NO_CONFLICT)


async def assert_a_party_can_challenge_during_a_search(
    scenario: Scenario, dispute: dict[str, Any], secretary: PortalClient, search: str
) -> None:
    await secretary.complete(f"/{search}")
    await scenario.do(scenario.unit(2), dispute, "challenge")


async def test_another_mediator_sees_and_takes_over_a_dispute_only_while_a_stand_in_is_sought(
    office: StaffedInstallation, scenario: Scenario
) -> None:
    ill, dispute = office.as_(MA, Role.MEDIATOR), await scenario.dispute(1, 2)
    for party in (1, 2):
        await scenario.do(scenario.unit(party), dispute, "mediation-consent")
    before = await ill.act(dispute, "assignment", NO_CONFLICT)
    page = await page_about(office, MA)
    search = f"workloads/{page.rpartition('/')[2]}/stand-in-search"
    secretary = PortalClient(office.suite, LI, Role.SECRETARY)
    colleague = PortalClient(office.suite, "stand-in", Role.MEDIATOR)

    for reader in (secretary, colleague):
        await assert_only_the_deadline_is_shown(reader, page, dispute)
    await assert_a_mediator_cannot_start_the_search(colleague, search)

    await secretary.complete(f"/{search}")
    await assert_the_search_ends_when_the_mediator_confirms(scenario, dispute, ill, colleague)

    for _ in range(2):  # Starting the search twice is harmless.
        await secretary.complete(f"/{search}")
    await assert_the_search_shows_only_the_referral_and_only_to_mediators(
        scenario, dispute, page, secretary, colleague
    )

    await take_over(colleague, page, dispute)
    assert (await colleague.api.get(path_of(dispute)))["deadlines"] == before["deadlines"]
    await assert_the_replaced_mediator_cannot_act(scenario, dispute, ill)
    await assert_takeover_notified(office, scenario, dispute, 2, MA)

    await assert_a_challenged_stand_in_is_barred_but_the_absent_mediator_returns(
        scenario, dispute, ill, colleague
    )
    await assert_a_party_can_challenge_during_a_search(scenario, dispute, secretary, search)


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


async def assert_one_unknown_recipient_raises_no_alarm(
    office: StaffedInstallation, apart: SignInPage, officer: PortalClient
) -> None:
    office.mails.refusals["daily@unit.example"] = "550 <daily@unit.example> User not found"

    assert "Check the address" in await apart.answer_to("daily@unit.example")
    assert (await apart.warns(), "mailbox" in await officer.text("/")) == (False, False)


async def assert_a_sending_limit_warns_every_address_alike(
    office: StaffedInstallation, apart: SignInPage, within: SignInPage
) -> None:
    office.mails.refusals["DATA"] = "550 5.4.5 Daily user sending limit exceeded"

    answer = await apart.answer_to(LI)
    assert (ALARM in answer, "Use the recovery code" in answer) == (True, True)
    assert await apart.answer_to("nobody@unit.example") == answer
    await eventually(within.warns)


async def assert_only_officers_learn_the_cause(
    office: StaffedInstallation, officer: PortalClient
) -> None:
    assert "ask the provider for a higher limit" in await officer.text("/")
    public = (await office.suite.http.get("/v1/mailbox")).json()
    assert {name for name, value in public.items() if value} == {"is_refusing"}


async def assert_a_rejected_login_names_the_command_and_queues_the_email(
    office: StaffedInstallation, officer: PortalClient
) -> None:
    office.mails.refusals[SENDER] = "530 5.7.0 Authentication required"
    entry = path_of(await office.entry_of(HE))
    await officer.api.request("PATCH", entry, {"name": "He Ping"}, headers=ANY_VERSION)

    async def names_the_command() -> bool:
        return "sudo gongyue-server change mail" in await officer.text("/", "zh")

    await eventually(names_the_command)
    assert re.search("E-mails waiting: [1-9]", await officer.text("/"))


async def assert_recovery_ends_the_warnings_and_sends_the_queued_email(
    office: StaffedInstallation, apart: SignInPage, officer: PortalClient
) -> None:
    office.mails.refusals.clear()

    assert ALARM not in await apart.answer_to("nobody@unit.example")
    await office.suite.advance(1)
    await office.wait_for_email(HE, "He Ping")
    assert "mailbox" not in await officer.text("/")


async def test_smtp_failure_shows_public_warning_and_advice_for_officers(
    office: StaffedInstallation,
) -> None:
    """Tests a provider in the suite's process and one that shares no memory with it, as in a separate container."""
    gateway = _ToSuite()
    gateway.port = httpx.URL(office.embedded.url).port
    settings = office.embedded.services[0].suite
    provider = create_provider(
        office.keys / "issuer.json", settings, mail_settings(office.mails.url), gateway
    )
    officer = PortalClient(office.suite, LI, Role.SECRETARY)
    async with (
        gateway,
        httpx.AsyncClient(transport=httpx.ASGITransport(provider)) as to_container,
        httpx.AsyncClient(trust_env=False) as to_suite,
    ):
        apart, within = SignInPage(office, to_container), SignInPage(office, to_suite)

        await assert_one_unknown_recipient_raises_no_alarm(office, apart, officer)
        await assert_a_sending_limit_warns_every_address_alike(office, apart, within)
        await assert_only_officers_learn_the_cause(office, officer)
        await assert_a_rejected_login_names_the_command_and_queues_the_email(office, officer)
        await assert_recovery_ends_the_warnings_and_sends_the_queued_email(office, apart, officer)
