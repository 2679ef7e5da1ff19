"""The way to a form and through it: complaints, mistyped addresses, signing in, and an expired session."""

import re
import time
from html import unescape
from urllib.parse import parse_qs, urlsplit

import httpx
import pytest
import pytest_asyncio
from lxml import html

from services.portal.sign_in.cookies import (
    ACCESS_TOKEN_COOKIE,
    ACTING_FOR_COOKIE,
    RENEWAL_PAUSE_COOKIE,
)
from services.signin.signer import LIFETIME_SECONDS
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient, text_of
from tests.support.pages.portal_routes import all_addresses
from tests.support.scenario import Scenario, association
from tests.support.scenarios.proposals import create_draft

pytestmark = pytest.mark.asyncio(loop_scope="module")


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def scenario(suite: Suite) -> Scenario:
    async with association(suite, 3) as made:
        return made


def page_after(sent: httpx.Response) -> str:
    assert sent.status_code == 303, text_of(sent)
    return sent.headers["location"].removeprefix("/en")


def link(page: httpx.Response, text: str) -> str:
    """Return the address of the first link in ``<main>`` that contains ``text``."""
    return html.fromstring(page.text).xpath("//main//a[contains(., $text)]/@href", text=text)[0]


def browser(suite: Suite) -> httpx.AsyncClient:
    """Return a client that stores cookies and follows redirects."""
    return httpx.AsyncClient(base_url=suite.http.base_url, follow_redirects=True, trust_env=False)


def expire_token(suite: Suite, client: httpx.AsyncClient, sub: str) -> None:
    """Put the cookies in the state that they have once the token has expired."""
    expired = suite.issuer.token(sub=sub, now=lambda: time.time() - 2 * LIFETIME_SECONDS)
    (cookie,) = (one for one in client.cookies.jar if one.name == ACCESS_TOKEN_COOKIE)
    assert (cookie.expires or 0) > time.time() + 2 * LIFETIME_SECONDS
    cookie.value = expired
    client.cookies.delete(RENEWAL_PAUSE_COOKIE)


async def advice_on_complaining(suite: Suite, unit: str) -> httpx.Response:
    public = PortalClient(suite)
    member = await public.get_page(f"/members/{unit}")
    return await public.get(link(member, "Complain about this member"))


async def complain(suite: Suite, customer: PortalClient, unit: str) -> str:
    """Follow the links from the member's page, complain with a blank second row, and return the new page."""
    advice = await advice_on_complaining(suite, unit)
    (address,) = parse_qs(urlsplit(link(advice, "Sign in and write")).query)["to"]
    form = HtmlForm(await customer.get(address))

    incident = {"allegations-0-facts": "多扣了费。", "allegations-0-from_on": "2026-01-05"}
    with_blank_row = HtmlForm(await customer.send(form, {**incident, "add": "allegations"}))
    return page_after(await customer.send(with_blank_row, {"text": "请查。"}))


async def test_the_public_is_led_to_advice_on_what_a_complaint_can_achieve(
    suite: Suite, scenario: Scenario
) -> None:
    public, consumer_hotline = PortalClient(suite), "12315"

    advice = await advice_on_complaining(suite, scenario.units[0])

    assert link(await public.get_page("/"), "Complain about a member") == "/en/complain"
    for words in (
        "within 15 days",
        "cannot order a refund",
        consumer_hotline,
        "Only members can read",
    ):
        assert words in text_of(advice)


async def test_a_customer_complains_from_the_page_of_a_member(
    suite: Suite, scenario: Scenario
) -> None:
    """The customer enters neither the member's name, nor a provision, nor an end date."""
    unit = scenario.units[0]

    page = await complain(suite, PortalClient(suite, "customer"), unit)

    docket = await scenario.with_role(Role.CASE_OFFICER).get(f"/v1{page}/docket")
    details = docket["items"][0]["details"]
    (alleged,) = details["allegations"]
    assert details["respondent"] == unit
    assert alleged["facts"] == "多扣了费。"
    assert alleged["to_on"] == "2026-01-05"


async def test_a_customer_finds_the_complaint_and_its_promised_deadline_again(
    suite: Suite, scenario: Scenario
) -> None:
    customer = PortalClient(suite, "returning customer")

    page = await complain(suite, customer, scenario.units[0])

    assert page in await customer.html("/")
    assert "within 15 days" in await customer.text(page)


async def test_chinese_pages_call_a_complaint_neither_a_report_nor_a_tip(
    suite: Suite, scenario: Scenario
) -> None:
    customer = PortalClient(suite, "Chinese customer")

    page = await complain(suite, customer, scenario.units[0])

    for place in ("/reports/new", page, "/reports"):
        assert not re.findall(".{9}(?:举报|线索)", await customer.text(place, "zh"))


async def test_a_representative_who_may_only_vote_is_led_to_complain_privately(
    suite: Suite, scenario: Scenario
) -> None:
    mandate = {"kind": "entrusted", "name": "李敏", "subject": {"sub": "dev:voter"}}
    path = f"/v1/members/{scenario.units[0]}/representatives"
    await scenario.unit(0).post(path, {**mandate, "scopes": ["vote"]}, expect=201)
    async with browser(suite) as they:
        refused = await they.get("/sign-in?login_hint=voter&to=/en/reports/new")
        assert "switch to acting for yourself" in text_of(refused)
        form = await they.post(link(refused, "Switch organization"), data={"act_for": "none"})
        assert "Which member is it" in text_of(form)


@pytest.mark.parametrize("member", ["mem_1", ".", "{x}", "../register"])
async def test_a_link_with_an_unknown_member_leads_to_the_empty_form(
    suite: Suite, member: str
) -> None:
    customer = PortalClient(suite, "customer")
    text = await customer.text(f"/complain?member={member}")
    assert text.startswith("Complain about a member")
    form = await customer.open_form(f"/reports/new?respondent={member}")
    assert form.values["respondent"] == [""]


async def test_a_first_dispute_offers_neither_an_earlier_one_nor_the_own_organization(
    suite: Suite, scenario: Scenario
) -> None:
    member = PortalClient.of_unit(suite, scenario.units[1])
    form = await member.open_form("/disputes/new")
    assert "follows" not in form.names
    own = await scenario.public().get(f"/v1/members/{scenario.units[1]}")
    (part,) = re.findall(r"S\d+", own["legal_name_zh"])  # the only part that all three names have
    asked = await member.send(form, {"parties": part, "text": "欠款"})
    offered = re.findall(rf'name="parties:{part}" value="(\w+)"', asked.text)
    assert set(offered) == {scenario.units[0], scenario.units[2]}


async def test_a_circular_ignores_the_fields_of_an_option_that_is_not_selected(
    suite: Suite,
) -> None:
    """Such fields are hidden, but the browser still sends them."""
    secretary = PortalClient(suite, "writer", Role.SECRETARY)
    text = {"category": "policy", "title_zh": "通知", "body_zh": "请自查。"}
    hidden = {"recipients": "没有", "sector": "x", "acknowledge_by": "2199-01-01"}
    page = page_after(await secretary.submit("/circulars/new", text | hidden))
    draft = await secretary.api.get(f"/v1{page}")
    assert (draft["audience"]["kind"], draft["acknowledgement_required"]) == ("all", False)


async def test_a_refused_form_unfolds_only_the_optional_fields_that_were_filled_in(
    suite: Suite,
) -> None:
    secretary = PortalClient(suite, "writer", Role.SECRETARY)
    for title, unfolded in ("", []), ("Notice", ["Add an English version"]):
        refused = await secretary.submit("/circulars/new", {"title_en": title})
        assert refused.status_code == 422
        assert (
            html.fromstring(refused.text).xpath("//main//details[@open]/summary/text()") == unfolded
        )


async def test_a_mistyped_address_gives_people_a_page_and_programs_a_problem(suite: Suite) -> None:
    headers = {"Accept": "text/html", "Accept-Language": "en"}
    async with browser(suite) as they:
        for typed in ("/en/member", "/member"):
            page = await they.get(typed, headers=headers)
            assert (page.status_code, link(page, "/en/")) == (404, "/en/members")
        assert (await they.get("/docs", headers=headers)).url.path == "/docs"
        for answer in (await they.get("/v1/member", headers=headers), await they.get("/member")):
            assert answer.json()["code"] == "not_found"
        assert "It does not exist" in (await they.get(f"/en/members/mem_{'0' * 32}")).text


async def test_signing_in_to_apply_ends_on_the_form(suite: Suite) -> None:
    async with browser(suite) as they:
        to = link(await they.get("/en/join"), "Apply to join")
        assert "legal_name_zh" in HtmlForm(await they.get(f"{to}&login_hint=applicant")).names


async def test_a_renewed_session_still_acts_privately(suite: Suite, scenario: Scenario) -> None:
    """Otherwise the member could read the complaint."""
    unit = scenario.units[2]
    async with browser(suite) as they:
        await they.get(f"/sign-in?login_hint={unit}&to=/en/")
        await they.post("/en/mandates", data={"act_for": "none"})
        for address in ("/en/reports/new", "/files/reports.csv"):
            expire_token(suite, they, f"dev:{unit}")
            page = await they.get(address)
            assert (page.status_code, page.url.raw_path.decode()) == (200, address)
            assert they.cookies[ACTING_FOR_COOKIE] == "none"


async def test_a_form_sent_after_the_token_has_expired_can_be_sent_again(suite: Suite) -> None:
    """A picture on the error page renews the token."""
    async with browser(suite) as they:
        form = HtmlForm(await they.get("/sign-in?login_hint=slow&to=/en/reports/new"))
        expire_token(suite, they, "dev:slow")
        unsent = await they.post(**form.request({"text": "写了很久", "add": "allegations"}))
        assert unsent.status_code == 401
        await they.get(unescape(re.findall(r'<img src="(/sign-in[^"]+)"', unsent.text)[0]))
        again = await they.post(**HtmlForm(unsent).request({}))
        assert (again.status_code, HtmlForm(again).values["text"]) == (200, ["写了很久"])


async def forms_that_ask_for_no_sign_in(suite: Suite, section: str, id: str) -> list[str]:
    """Open each form of a record as a signed-out visitor."""
    forms = [
        re.sub(r"{\w+}", id, address.path.replace("{day}", "2030-01-01"))
        for address in all_addresses()
        if address.path.startswith(f"/{section}/{{id}}/") and "POST" in address.methods
    ]
    assert forms
    pages = {form: await PortalClient(suite).get_page(form) for form in forms}
    return [
        form
        for form, page in pages.items()
        if not page.headers.get("location", "").startswith("/sign-in?")
    ]


async def test_each_form_of_a_member_asks_a_signed_out_visitor_to_sign_in(
    suite: Suite, scenario: Scenario
) -> None:
    assert await forms_that_ask_for_no_sign_in(suite, "members", scenario.units[0]) == []


async def test_each_form_of_a_shared_draft_asks_a_signed_out_visitor_to_sign_in(
    suite: Suite, scenario: Scenario
) -> None:
    author = PortalClient.of_unit(suite, scenario.units[0])
    draft = await create_draft(author, "art_2", "另一写法。")

    assert await forms_that_ask_for_no_sign_in(suite, "proposal-drafts", draft["id"]) == []
