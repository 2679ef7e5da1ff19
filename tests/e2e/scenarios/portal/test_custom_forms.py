"""The forms that are written by hand, and the pages for a wrong address, a break and a refusal."""

import re
import time
from html import unescape
from random import Random
from typing import Any
from urllib.parse import parse_qs, urlsplit

import httpx
import pytest
import pytest_asyncio
from markupsafe import Markup

from deploy.demo.member_list import invented_identifier
from services.portal.sign_in import MEMBER, TOKEN, TRIED
from services.signin.signer import LIFETIME_SECONDS
from shared.kernel.actor import Role
from tests.support.portal_client import PortalClient, main_of
from tests.support.scenario import Scenario, association
from tests.support.topologies import Suite

pytestmark = pytest.mark.asyncio(loop_scope="module")

APPLY = ("/applications?do=new", "POST applications")
WRITE = ("/circulars?do=new", "POST circulars")
A_CIRCULAR = {
    "category": "policy",
    "title.zh": "通知",
    "body.zh": "请自查。",
    "audience.kind": "all",
}


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def scenario(suite: Suite) -> Scenario:
    async with association(suite, 3) as made:
        return made


def made_by(answer: httpx.Response) -> str:
    """The page of what a form has made, without the language."""
    assert answer.status_code == 303, Markup(main_of(answer)).striptags()
    return answer.headers["location"].removeprefix("/en")


def link(html: str, text: str) -> str:
    """The address of the link with this text."""
    return unescape(re.findall(rf'href="([^"]+)"[^>]*>{text}', html)[0])


def application(seed: int, **more: str) -> dict[str, Any]:
    return {
        "identifier": invented_identifier(Random(seed)),
        "particulars.legal_name_zh": f"北京第{seed}新成员有限公司",
        "particulars.legal_name_en": "",
        "particulars.sectors": "application_service",
        "particulars.legal_representative": "张磊",
        "particulars.contact_email": "a@unit.example",
        "is_legal_representative": "true",
        "accepts_rules": "true",
        **more,
    }


def browser(suite: Suite) -> httpx.AsyncClient:
    """A client that keeps cookies and follows redirects."""
    return httpx.AsyncClient(base_url=suite.http.base_url, follow_redirects=True, trust_env=False)


def take_a_break(suite: Suite, client: httpx.AsyncClient, sub: str) -> None:
    """Leave the cookies as they are when the token's time is over."""
    over = suite.issuer.token(sub=sub, now=lambda: time.time() - 2 * LIFETIME_SECONDS)
    (cookie,) = (one for one in client.cookies.jar if one.name == TOKEN)
    assert (cookie.expires or 0) > time.time() + 2 * LIFETIME_SECONDS
    cookie.value = over
    client.cookies.delete(TRIED)


@pytest.mark.parametrize(
    ("wrong", "text"),
    [
        ({"is_legal_representative": ""}, "Choose yes or no"),
        ({"is_legal_representative": "false"}, "the legal representative cannot sign"),
        ({"accepts_rules": ""}, "Only those who accept the rules can join"),
    ],
)
async def test_an_application_is_not_filed_with_an_open_question(
    suite: Suite, wrong: dict[str, str], text: str
) -> None:
    lawyer = PortalClient(suite, "hasty")
    page = await lawyer.submit_form(*APPLY, **application(1, **wrong))
    assert page.status_code == 422
    assert page.text.count(text) == 2, "above the form, and at its field"
    assert 'value="北京第1新成员有限公司"' in page.text
    assert (await lawyer.api.get("/v1/applications"))["items"] == []


async def test_a_lawyer_applies_twice_for_a_company_without_an_english_name(suite: Suite) -> None:
    lawyer, registrar = (
        PortalClient(suite, "lawyer"),
        PortalClient(suite, "registrar", Role.REGISTRAR),
    )
    boss = {"is_legal_representative": "false", "legal_representative_subject.sub": "boss"}
    page = made_by(await lawyer.submit_form(*APPLY, **application(2, **boss)))
    filed = await lawyer.api.get(f"/v1{page}")
    assert filed["legal_representative_subject"]["sub"] == "boss"
    assert filed["particulars"]["legal_name_en"] == "北京第2新成员有限公司"
    assert not re.search("英文名称|无法联系|审核逾期", await lawyer.text(page, "zh"))
    await registrar.api.act(filed, "returning", {"missing": ["营业执照"]})
    form = await lawyer.html(f"{page}?do=resubmission")
    assert "<li>营业执照</li>" in form
    assert 'name="is_legal_representative" value="false" required checked' in form
    assert 'value="boss"' in form
    assert "They must have an account" in form
    assert 'name="particulars.legal_name_en" type="text" value=""' in form
    assert 'name="identifier"' not in form


async def test_a_wrong_chinese_name_is_no_mistake_in_the_empty_english_one(suite: Suite) -> None:
    named = application(3, **{"particulars.legal_name_zh": "=公司"})
    page = await PortalClient(suite, "typist").submit_form(*APPLY, **named)
    assert re.findall(r'<a href="#(particulars[^"]*)"', page.text) == ["particulars.legal_name_zh"]


async def test_a_customer_complains_from_the_page_of_a_member(
    suite: Suite, scenario: Scenario
) -> None:
    """She names neither the unit, nor a rule, nor a last day."""
    public, she, unit = PortalClient(suite), PortalClient(suite, "customer"), scenario.units[0]
    assert link(await public.html("/"), "Complain about a member") == "/en/complain"
    first = link(await public.html(f"/members/{unit}"), "Complain about this member")
    told = await public.html(first.removeprefix("/en"))
    for words in ("within 15 days", "cannot order a refund", "12315", "Only members read"):
        assert words in told
    (form,) = parse_qs(urlsplit(link(told, "Sign in and write")).query)["to"]
    form = form.removeprefix("/en")
    assert f'type="hidden" name="respondent" value="{unit}"' in await she.html(form)
    incident = {"allegations.0.facts": "多扣了费。", "allegations.0.from_on": "2026-01-05"}
    empty = {"allegations.1.facts": "", "allegations.1.provision": ""}
    sent = await she.submit_form(
        form, "POST reports", respondent=unit, text="请查。", **incident, **empty
    )
    docket = await scenario.with_role(Role.CASE_OFFICER).get(f"/v1{made_by(sent)}/docket")
    (alleged,) = docket["items"][0]["details"]["allegations"]
    assert (alleged["facts"], alleged["to_on"]) == ("多扣了费。", "2026-01-05")
    assert "decides within 15 days" in await she.text(made_by(sent))
    assert f'{made_by(sent)}">Handling of your complaint' in await she.html("/")
    for place in (form, made_by(sent), "/reports"):
        assert not re.findall(".{9}(?:举报|线索)", await she.text(place, "zh"))


async def test_somebody_who_may_only_vote_for_a_unit_is_led_to_complain_in_person(
    suite: Suite, scenario: Scenario
) -> None:
    mandate = {"kind": "entrusted", "name": "李敏", "subject": {"sub": "dev:voter"}}
    path = f"/v1/members/{scenario.units[0]}/representatives"
    await scenario.unit(0).post(path, {**mandate, "scopes": ["vote"]}, expect=201)
    async with browser(suite) as they:
        refused = await they.get("/sign-in?login_hint=voter&to=/en/reports?do=new")
        choice = link(main_of(refused), "Act for yourself or")
        assert "Which member is it" in (await they.post(choice, data={"act_for": "none"})).text


@pytest.mark.parametrize("member", ["mem_1", ".", "{x}", "../register"])
async def test_a_link_with_an_unknown_member_leads_to_the_empty_form(
    suite: Suite, member: str
) -> None:
    she = PortalClient(suite, "customer")
    assert "<h1>Complain about a member</h1>" in await she.html(f"/complain?member={member}")
    assert 'name="respondent" type="text"' in await she.html(f"/reports?do=new&respondent={member}")


async def test_a_first_dispute_has_three_questions_that_lead_to_each_other(
    suite: Suite, scenario: Scenario
) -> None:
    form = await PortalClient.of_unit(suite, scenario.units[1]).html("/disputes?do=new")
    assert re.findall(r"<small>(\d of \d)</small>", form) == ["1 of 3", "2 of 3", "3 of 3"]
    assert re.findall(r'href="#(question-\d)"', form) == re.findall(r'id="(question-[23])"', form)
    assert 'name="follows"' not in form
    she = PortalClient.of_unit(suite, scenario.units[1])
    own = await scenario.public().get(f"/v1/members/{scenario.units[1]}")
    (mark,) = re.findall(r"S\d+", own["legal_name_zh"])  # the only part that all three names have
    asked = main_of(
        await she.submit_form("/disputes?do=new", "POST disputes", parties=mark, text="欠款")
    )
    assert [f'name="unit:{mark}" value="{unit}"' in asked for unit in scenario.units] == [
        True,
        False,
        True,
    ]


async def test_a_circular_leaves_out_what_belongs_to_an_answer_that_was_changed(
    suite: Suite,
) -> None:
    """Such fields are hidden, but the browser still sends them."""
    she = PortalClient(suite, "writer", Role.SECRETARY)
    hidden = {"audience.members": "没有", "audience.sector": "x", "acknowledge_by": "2199-01-01"}
    draft = await she.api.get(
        f"/v1{made_by(await she.submit_form(*WRITE, **A_CIRCULAR, **hidden))}"
    )
    assert (draft["audience"]["kind"], draft["acknowledgement_required"]) == ("all", False)


async def test_a_draft_that_somebody_else_has_changed_keeps_the_typed_text(suite: Suite) -> None:
    she = PortalClient(suite, "writer", Role.SECRETARY)
    page = made_by(await she.submit_form(*WRITE, **A_CIRCULAR))
    edit = (f"{page}?do=draft", f"PUT {page[1:]}/draft")
    form = await she.html(edit[0])
    assert ">请自查。</textarea>" in form
    assert re.search(r"If you leave it empty: \d+ days", form)
    assert 'name="audience.kind" value="all" required checked' in form
    etag = unescape(re.findall(r'name="etag" value="([^"]+)"', form)[0])
    made_by(await she.submit_form(*edit, etag=etag, **A_CIRCULAR | {"body.zh": "别人的。"}))
    late = main_of(await she.submit_form(*edit, etag=etag, **A_CIRCULAR | {"body.zh": "我的。"}))
    assert "Somebody else changed this while you had it open" in late
    assert ">我的。</textarea>" in late


async def test_one_missing_field_unfolds_only_what_was_filled_in(suite: Suite) -> None:
    she, act = PortalClient(suite, "founder", Role.SECRETARY), "POST founding"
    form = await she.html("/founding?do=new&each=1")
    empty = dict.fromkeys(re.findall(r'name="(units\.[^"]+)" type="text"', form), "")
    assert "units.0.entrusted_subject.sub" in empty
    page = await she.submit_form("/founding?do=new", act, **empty | {"units.0.legal_name_zh": "甲"})
    assert page.status_code == 422
    assert '<details id="units.0.entrusted_subject">' in page.text


async def test_people_get_a_page_for_a_typing_error_and_programs_a_problem(suite: Suite) -> None:
    html = {"Accept": "text/html", "Accept-Language": "en"}
    async with browser(suite) as they:
        for typed in ("/en/member", "/member"):
            page = await they.get(typed, headers=html)
            assert page.status_code == 404
            assert link(main_of(page), "/en/") == "/en/members"
        assert (await they.get("/docs", headers=html)).url.path == "/docs"
        for answer in (await they.get("/v1/member", headers=html), await they.get("/member")):
            assert answer.json()["code"] == "not_found"
        assert "This does not exist" in (await they.get(f"/en/members/mem_{'0' * 32}")).text


async def test_signing_in_to_apply_ends_on_the_form(suite: Suite) -> None:
    async with browser(suite) as they:
        to = link(main_of(await they.get("/en/join")), "Apply to join")
        assert "Which company wants" in (await they.get(f"{to}&login_hint=applicant")).text


async def test_after_a_break_people_go_on_as_they_were(suite: Suite, scenario: Scenario) -> None:
    """Also as a private person: else the unit could read the report."""
    unit = scenario.units[2]
    async with browser(suite) as they:
        await they.get(f"/sign-in?login_hint={unit}&to=/en/")
        await they.post("/en/mandates", data={"act_for": "none"})
        for address in ("/en/reports?do=new", "/files/reports.csv"):
            take_a_break(suite, they, f"dev:{unit}")
            page = await they.get(address)
            assert (page.status_code, page.url.raw_path.decode()) == (200, address)
            assert they.cookies[MEMBER] == "none"


@pytest.mark.parametrize(
    ("page", "form"),
    [
        ("/en/reports?do=new", {"act": "POST reports", "more": "allegations"}),
        ("/en/inbox", {"act": "POST inbox/read"}),
    ],
)
async def test_a_form_that_is_sent_after_a_break_is_kept(
    suite: Suite, page: str, form: dict[str, str]
) -> None:
    """Unless another site has sent it."""
    async with browser(suite) as they:
        await they.get("/sign-in?login_hint=slow&to=/en/")
        take_a_break(suite, they, "dev:slow")
        typed = {**form, "text": "写了很久"}
        kept = (await they.post(page, data=typed)).text
        assert 'name="text" value="写了很久"' in kept
        foreign = await they.post(page, data=typed, headers={"Sec-Fetch-Site": "cross-site"})
        assert "写了很久" not in foreign.text
        await they.get(unescape(re.findall(r'<img src="(/sign-in[^"]+)"', kept)[0]))
        assert "Not sent yet" not in (await they.post(page, data=typed)).text


async def test_all_faults_of_an_application_stand_at_their_fields(suite: Suite) -> None:
    wrong = {"identifier": "123", "particulars.sectors": "bakery", "particulars.contact_email": "x"}
    sent = await PortalClient(suite, "hasty").submit_form(*APPLY, **application(1, **wrong))
    assert sent.status_code == 422
    at_fields = " ".join(re.findall('class="mistake">([^<]+)', main_of(sent)))
    for text in ("must have 18 characters", "not in the rulebook", "one complete e-mail address"):
        assert text in at_fields


@pytest.mark.usefixtures("scenario")
async def test_a_day_that_a_rule_refuses_is_marked_at_its_field(suite: Suite) -> None:
    secretary = PortalClient(suite, "secretary", Role.SECRETARY)
    draft = made_by(await secretary.submit_form(*WRITE, **A_CIRCULAR))
    page, act = f"{draft}?do=scheduling", f"POST {draft[1:]}/scheduling"
    sent = await secretary.submit_form(page, act, issue_at="2001-01-01T08:00", etag="*")
    assert 'class="mistake">A circular can only be scheduled' in main_of(sent)
