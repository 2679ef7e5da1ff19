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
from deploy.demo.caller import path_of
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


@pytest.mark.soak
async def test_colleague_takes_over_a_case_with_unchanged_deadlines(
    office: StaffedInstallation, scenario: Scenario
) -> None:
    ill, case = office.as_(HE, Role.CASE_OFFICER), await scenario.case(0)
    investigator = {"capacity": "investigator", **NO_CONFLICT}
    await ill.act(case, "assignment", investigator)
    before = await scenario.do(ill, case, "service", text="请陈述意见。")
    page = await page_about(office, HE)
    recused = PortalClient(office.suite, "recused", Role.CASE_OFFICER)
    await recused.api.post(
        "/v1/recusals", {"unit": scenario.units[0], "reason": "亲属"}, expect=201
    )
    for blind in (recused, PortalClient(office.suite, LI, Role.SECRETARY)):
        assert case["id"] not in await blind.html(page)
    await scenario.do(recused.api, case, "assignment", expect=404, **investigator)

    colleague = PortalClient(office.suite, "stand-in", Role.CASE_OFFICER)
    mistaken = {"unit": scenario.units[0], "reason": "同学"}
    declared = await colleague.api.post("/v1/recusals", mistaken, expect=201)
    secret = {"reason": "wrong-unit"}
    await colleague.api.request(
        "POST", f"/v1/recusals/{declared['id']}/withdrawal", secret, expect=204
    )
    assert (await colleague.text(page)).count("· Due ") == len(before["deadlines"]) == 2
    await take_over(colleague, page, case)
    assert (await ill.get(path_of(case)))["deadlines"] == before["deadlines"]
    assert case["id"] not in await colleague.html(page)
    assert "wrong-unit" in str(await scenario.docket(ill, case))
    assert "wrong-unit" not in str(await scenario.docket(scenario.unit(0), case))
    await assert_takeover_notified(office, scenario, case, 0, HE)

    await ill.act(case, "assignment", investigator)
    await scenario.do(scenario.unit(0), case, "response", text="答复。", complete=True)
    found = {"allegation": 1, "reasons": "无", "breach": False, "adverse": False, "verified": True}
    await scenario.do(ill, case, "findings", text="认定。", findings=[found], intended=None)
    await scenario.assign(2, case, "decider")
    decider = PortalClient(office.suite, f"officer-2-{scenario.units[0]}", Role.CASE_OFFICER)
    shown = await decider.html(page)
    assert (case["id"] in shown, re.search(BUTTON, shown)) == (True, None)


async def test_mediators_see_the_parties_only_while_a_stand_in_is_sought(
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
        shown = await reader.html(page)
        assert ("A mediation, due" in shown, dispute["id"] in shown) == (True, False)
    await colleague.api.post(f"/v1/{search}", expect=403)

    await secretary.complete(f"/{search}")
    # The mediator confirms the assignment, which ends the search for a stand-in.
    await ill.act(dispute, "assignment", NO_CONFLICT)
    await scenario.do(colleague.api, dispute, "assignment", expect=404, **NO_CONFLICT)
    for _ in range(2):
        await secretary.complete(f"/{search}")
    assert dispute["id"] not in await secretary.html(page)
    assert [one["action"] for one in await scenario.docket(colleague.api, dispute)] == ["mediation"]
    await take_over(colleague, page, dispute)
    assert (await colleague.api.get(path_of(dispute)))["deadlines"] == before["deadlines"]
    await scenario.do(ill, dispute, "session", expect=403, text="会谈。")
    await assert_takeover_notified(office, scenario, dispute, 2, MA)

    await scenario.do(scenario.unit(1), dispute, "challenge")
    await scenario.do(colleague.api, dispute, "assignment", expect=403, **NO_CONFLICT)
    await ill.act(dispute, "assignment", NO_CONFLICT)  # The original mediator returns.
    await secretary.complete(f"/{search}")
    await scenario.do(scenario.unit(2), dispute, "challenge")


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


async def test_smtp_failure_shows_public_warning_and_advice_for_officers(
    office: StaffedInstallation,
) -> None:
    """Tests a provider in the suite's process and one that shares no memory with it, as in a separate container."""
    gateway, refusals = _ToSuite(), office.mails.refusals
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
        refusals["daily@unit.example"] = "550 <daily@unit.example> User not found"
        assert "Check the address" in await apart.answer_to("daily@unit.example")
        assert (await apart.warns(), "mailbox" in await officer.text("/")) == (False, False)

        refusals["DATA"] = "550 5.4.5 Daily user sending limit exceeded"
        answer = await apart.answer_to(LI)
        assert (ALARM in answer, "Use the recovery code" in answer) == (True, True)
        assert await apart.answer_to("nobody@unit.example") == answer
        await eventually(within.warns)
        assert "ask the provider for a higher limit" in await officer.text("/")
        public = (await office.suite.http.get("/v1/mailbox")).json()
        assert {name for name, value in public.items() if value} == {"is_refusing"}

        refusals[SENDER] = "530 5.7.0 Authentication required"
        entry = path_of(await office.entry_of(HE))
        await officer.api.request("PATCH", entry, {"name": "He Ping"}, headers=ANY_VERSION)

        async def names_the_command() -> bool:
            return "sudo gongyue-server change mail" in await officer.text("/", "zh")

        await eventually(names_the_command)
        assert re.search("E-mails waiting: [1-9]", await officer.text("/"))
        refusals.clear()
        assert ALARM not in await apart.answer_to("nobody@unit.example")
        await office.suite.advance(1)
        await office.wait_for_email(HE, "He Ping")
        assert "mailbox" not in await officer.text("/")
