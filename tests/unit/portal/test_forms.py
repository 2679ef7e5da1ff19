"""What all forms share, tested with a form that has every kind of field and a stand-in for the API."""

import json
import re

import httpx
import pytest
from fastapi import FastAPI, Response
from starlette.applications import Starlette
from starlette.routing import Mount

from services.portal.app import InLanguage
from services.portal.client.endpoints import Endpoints
from services.portal.client.models import Record
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE, SignIn
from services.portal.web import error_pages
from services.portal.web import fields as f
from services.portal.web.file_fields import UploadsField
from services.portal.web.forms import FORM, ActionTexts, FieldGroup, Form, RowsField
from services.portal.web.member_field import MemberField
from services.portal.web.page import Back, CurrentPage, attach_site
from services.portal.web.site import Site
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import text_of
from tests.support.postgres import ZONE


def member(letter, zh, en, identifier="91110108QTY458N227"):
    names = {"legal_name_zh": zh, "legal_name_en": en, "identifier": identifier}
    return {"id": f"mem_{letter * 32}", "status": "member", **names}


A = member("a", "北京示例（上海）网络有限公司", "Example Ltd.")
B = member("b", "北京示例网络有限公司", "Example Network Ltd.", "9111010800000000XY")
TWINS = [member("c", "同名公司", "One Ltd."), member("d", "同名公司", "Other Ltd.")]
WITHHELD = {
    "action": "closing",
    "reason": {"en": "You opened it."},
    "who_can": {"en": "a colleague"},
}


class Incident(FieldGroup):
    facts = f.TextField("Facts")
    on = f.DateField("Day", required=False)


class SampleForm(Form):
    text = f.TextAreaField("Text")
    respondent = MemberField("Member", required=False)
    channel = f.RadioField("Channel", choices={"mail": "Mail", "post": "Post"}, default="mail")
    address = f.TextField("Address", when=("channel", "post"))
    incidents = RowsField(
        Incident, "Incident", max_rows=5, add_label="Add", required=False, min_entries=1
    )
    documents = UploadsField("Files")


class Sample(Record):
    values: dict


class SampleApi(Endpoints):
    async def get(self):
        return await self._get(Sample, "sample")

    async def send(self, body):
        await self._request("POST", "sample", body=body)


class Network:
    """The API. It records the writes, and answers the form's request with ``answer``."""

    def __init__(self):
        self.writes = []
        self.searched = set()
        self.answer = httpx.Response(204)
        self.etag = '"1"'
        self.values = {}

    def __call__(self, request):
        path, query = request.url.path, request.url.params
        if request.method == "POST":
            self.writes.append(request)
            return httpx.Response(201, json={"id": "doc_1"}) if "documents" in path else self.answer
        if path == "/v1/sample":
            record = {
                "allowed_actions": ["change"],
                "withheld_actions": [WITHHELD],
                "values": self.values,
            }
            return httpx.Response(200, json=record, headers={"ETag": self.etag})
        if path == "/v1/members":
            listed = [A, B, *TWINS] if query["status"] == "member" else []
            self.searched.add(query["q"])
            words = query["q"].lower().split()
            found = [m for m in listed if all(w in " ".join(m.values()).lower() for w in words)]
            return httpx.Response(200, json={"items": found, "next_cursor": None})
        return httpx.Response(404, json={"code": "not_found"})

    @property
    def body(self):
        return json.loads(self.writes[-1].content)


async def sample(page: CurrentPage, action: str) -> Response:
    record = await SampleApi(page.connection).get()
    form = await page.form(SampleForm, record, action, **record.values)
    if await form.is_valid():
        with form.sending() as api:
            body = {
                "text": form.text.value,
                "respondent": form.respondent.member_id,
                "address": form.address.value,
                "incidents": [{"facts": row.facts.value} for row in form.incidents.rows],
                "documents": form.documents.attachments,
            }
            await SampleApi.send(api.lookups, body)  # with the form's headers
            return page.redirect("sample/change", "Saved.")
    return await page.render_form(form, ActionTexts("Change", "", ""), Back("", "Home"))


async def crash(page: CurrentPage) -> Response:
    raise RuntimeError("secret detail")


@pytest.fixture
def api():
    return Network()


@pytest.fixture
async def browser(api):
    http = httpx.AsyncClient(transport=httpx.MockTransport(api), base_url="http://api.test")
    sign_in = SignIn(
        http, http, provider="", client_id="", audience="", url="", roles_claim="roles"
    )
    app = FastAPI()
    attach_site(app, Site(http, "https://x", ZONE, sign_in))
    app.add_api_route("/sample/{action}", sample, methods=FORM)
    app.add_api_route("/crash", crash, methods=FORM)
    app.add_api_route("/list", crash)
    error_pages.install(app)
    site = Starlette(routes=[Mount("/en", InLanguage(app, "en"))])
    transport = httpx.ASGITransport(site, raise_app_exceptions=False)
    cookies = {ACCESS_TOKEN_COOKIE: "a.b.c", ACTING_FOR_COOKIE: A["id"]}
    async with httpx.AsyncClient(
        transport=transport, base_url="http://x", cookies=cookies
    ) as client:
        yield client


async def send(browser, fields, page=None, **options):
    """Submit the form on ``page``, or else a new one with a text."""
    if page is None:
        page, fields = await browser.get("/en/sample/change"), {"text": "一页长的说明", **fields}
    return await browser.post(**HtmlForm(page).request(fields), **options)


def refusal(status, **problem):
    return httpx.Response(status, json={"title": "No", **problem})


async def test_an_accepted_form_redirects_with_its_confirmation(browser, api):
    sent = await send(browser, {})
    assert (sent.status_code, sent.headers["location"]) == (303, "/en/sample/change")
    assert "Secure" in sent.headers["set-cookie"], "a proxy in front ends TLS"
    assert api.writes[0].headers["if-match"] == '"1"'


async def test_a_double_click_sends_the_same_idempotency_key(browser, api):
    page = await browser.get("/en/sample/change")
    for _ in range(2):
        await send(browser, {"text": "说明"}, page)
    await send(browser, {})
    first, second, other = (one.headers["idempotency-key"] for one in api.writes)
    assert first == second != other


@pytest.mark.parametrize(
    ("status", "code", "is_same_key"),
    [
        (503, "unavailable", True),
        (422, "invalid_request", True),
        (422, "key_used_differently", False),
    ],
)
async def test_a_form_keeps_its_key_until_that_has_been_used(
    browser, api, status, code, is_same_key
):
    api.answer = refusal(status, code=code)
    await send(browser, {}, await send(browser, {}))
    first, second = (one.headers["idempotency-key"] for one in api.writes)
    assert (first == second) == is_same_key


async def test_a_refused_form_keeps_its_input_as_text_and_marks_the_field(browser, api):
    api.answer = refusal(422, errors=[{"pointer": "/text", "message": "Too short"}])
    page = await send(browser, {"text": "</textarea><b>"})
    assert page.status_code == 422
    assert '<a href="#text">Text: Too short</a>' in page.text
    assert (HtmlForm(page).values["text"], HtmlForm(page).invalid) == (["</textarea><b>"], {"text"})


@pytest.mark.parametrize(
    "place", [{"pointer": "/unknown"}, {"pointer": ""}, {"parameter": "x"}, {}]
)
async def test_an_error_without_a_field_is_shown_above_the_form(browser, api, place):
    api.answer = refusal(422, errors=[{**place, "message": "Not like this"}])
    assert "Not like this" in text_of(await send(browser, {}))


async def test_a_change_by_somebody_else_is_reported_once(browser, api):
    page = await browser.get("/en/sample/change")
    api.etag, api.answer = '"2"', refusal(412, code="outdated")
    invalid = await send(browser, {"text": ""}, page)
    outdated = await send(browser, {"text": "说明"}, invalid)
    assert "Somebody changed this record" in text_of(outdated)
    await send(browser, {}, outdated)
    assert [one.headers["if-match"] for one in api.writes] == ['"1"', '"2"']


OPENED = {"text": "原文", "channel": "mail", "incidents": [{"facts": "一"}]}


async def opened_before(browser, api, changes):
    """Return a form that was opened before a colleague saved ``changes``."""
    api.values = OPENED
    page = await browser.get("/en/sample/change")
    api.values, api.etag = OPENED | changes, '"2"'
    return page


async def test_untouched_fields_get_a_colleague_s_values_and_nothing_is_saved(browser, api):
    theirs = {
        "channel": "post",
        "address": "示例路",
        "incidents": [{"facts": "一"}, {"facts": "二"}],
    }
    merged = await send(browser, {"text": "我的"}, await opened_before(browser, api, theirs))
    assert (merged.status_code, api.writes) == (412, [])
    await send(browser, {}, merged)
    assert (
        api.body.items()
        >= {"text": "我的", "address": "示例路", "incidents": theirs["incidents"]}.items()
    )
    assert api.writes[0].headers["if-match"] == '"2"'


@pytest.mark.parametrize(
    ("theirs", "mine", "shown"),
    [
        ({"text": "<b>同事的"}, {"text": "我的"}, "<b>同事的"),
        ({"text": ""}, {"text": "我的"}, "(empty)"),
        ({"incidents": [{"facts": "一"}, {"facts": "二"}]}, {"incidents-0-facts": "改"}, "一 二"),
    ],
)
async def test_a_field_that_both_changed_shows_both_values(browser, api, theirs, mine, shown):
    merged = await send(browser, mine, await opened_before(browser, api, theirs))
    assert (merged.status_code, api.writes) == (412, [])
    assert f"would replace theirs: {shown}" in text_of(merged)
    assert all(HtmlForm(merged).values[name] == [value] for name, value in mine.items())
    assert (await send(browser, {}, merged)).status_code == 303


async def test_the_same_change_by_both_is_no_conflict(browser, api):
    page = await opened_before(browser, api, {"text": "新的\r\n一行 "})
    assert (await send(browser, {"text": "新的\n一行"}, page)).status_code == 303


async def test_a_form_that_does_not_merge_sends_exactly_what_was_entered(browser, api, monkeypatch):
    monkeypatch.setattr(SampleForm, "merges", False)
    await send(browser, {}, await opened_before(browser, api, {"text": "同事的"}))
    assert (api.body["text"], api.writes[0].headers["if-match"]) == ("原文", '"1"')


@pytest.mark.parametrize(("path", "status"), [("/en/gone", 404), ("/en/list", 405)])
async def test_a_form_from_before_an_upgrade_keeps_its_text(browser, api, path, status):
    page = await browser.post(path, data={"text": "一页长的说明", "key": "secret-key"})
    assert (page.status_code, api.writes) == (status, [])
    assert "has been upgraded" in page.text
    assert ">一页长的说明</textarea>" in page.text


async def test_a_revealed_field_counts_only_if_its_option_is_selected(browser, api):
    assert HtmlForm(await send(browser, {"channel": "post"})).invalid == {"address"}
    await send(browser, {"channel": "mail", "address": "示例路1号"})
    assert api.body["address"] == ""


async def test_an_invalid_date_stays_as_it_was_typed(browser):
    page = await send(browser, {"incidents-0-facts": "一", "incidents-0-on": "5月6日"})
    assert HtmlForm(page).invalid == {"incidents-0-on"}
    assert HtmlForm(page).values["incidents-0-on"] == ["5月6日"]


async def test_rows_are_added_and_removed_without_sending_the_form(browser, api):
    page = await send(browser, {"incidents-0-facts": "一", "add": "incidents"})
    page = await send(browser, {"incidents-1-facts": "二", "add": "incidents"}, page)
    page = await send(browser, {"remove": "incidents-0"}, page)
    assert (page.status_code, api.writes) == (200, [])
    await send(browser, {}, page)
    assert api.body["incidents"] == [{"facts": "二"}]


async def test_an_error_in_a_row_skips_the_blank_rows_before_it(browser, api):
    api.answer = refusal(422, errors=[{"pointer": "/incidents/0/facts", "message": "No"}])
    page = await send(browser, {"add": "incidents"})
    page = await send(browser, {"incidents-1-facts": "二"}, page)
    assert HtmlForm(page).invalid == {"incidents-1-facts"}


async def test_a_refused_form_keeps_its_files(browser, api):
    page = await send(browser, {"text": "", "documents": ("证据 1.pdf", b"%PDF-1.7")})
    await send(browser, {"text": "说明"}, page)
    assert [one.url.path for one in api.writes] == ["/v1/documents", "/v1/sample"]
    assert api.body["documents"] == [{"id": "doc_1", "title": "证据 1.pdf"}]


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        (B["legal_name_zh"], B),
        (" 北京示例(上海)网\u200b络 有限公司", A),
        ("ＥＸＡＭＰＬＥ　ltd.", A),
        ("example network ltd.", B),
        (B["id"], B),
    ],
)
async def test_a_whole_name_means_its_member(browser, api, typed, meant):
    await send(browser, {"respondent": typed})
    assert api.body["respondent"] == meant["id"]


@pytest.mark.parametrize(
    ("typed", "offered"),
    [
        ("上海", [A]),
        ("示例", [A, B]),
        ("同名公司", TWINS),
        (B["identifier"].lower(), [B]),
        ("没有", []),
        ("（）", []),
    ],
)
async def test_a_doubtful_name_is_a_question(browser, api, typed, offered):
    page = await send(browser, {"respondent": typed})
    assert (page.status_code, api.writes) == (422, [])
    assert re.findall(r'name="respondent:[^"]+" value="(\w+)"', page.text) == [
        m["id"] for m in offered
    ]
    assert ("The form was not sent" in page.text) == (not offered)
    for one in offered:
        answer = {f"respondent:{typed}": one["id"]}
        await send(browser, answer, page)
        assert api.body["respondent"] == one["id"]
        changed = await send(browser, {**answer, "respondent": "同名"}, page)
        assert changed.status_code == 422, "the answer counts only for the text that it is about"


async def test_only_the_first_of_many_pasted_names_are_searched_for(browser, api):
    names = [f"没有{number}" for number in range(30)]

    page = await send(browser, {"respondent": "\n".join(names)})

    assert api.searched == set(names[:20])
    assert f"not recognized either: {', '.join(names[20:])}" in text_of(page)


@pytest.mark.parametrize(
    ("cookie", "value", "status"),
    [(ACCESS_TOKEN_COOKIE, "", 401), (ACTING_FOR_COOKIE, B["id"], 409)],
)
async def test_input_survives_an_expired_session_and_a_switch_of_member(
    browser, api, cookie, value, status
):
    page, text = await browser.get("/en/sample/change"), "第一行\n第二行"
    before = browser.cookies[cookie]
    browser.cookies.set(cookie, value)
    unsent = await send(browser, {"text": text}, page)
    assert (unsent.status_code, api.writes) == (status, [])
    browser.cookies.set(cookie, before)
    await send(browser, {}, unsent)
    assert api.body["text"] == text


async def test_uploaded_files_survive_a_token_that_the_api_rejects(browser, api):
    api.answer = refusal(401)
    unsent = await send(browser, {"documents": ("证据.pdf", b"%PDF-1.7")})
    assert HtmlForm(unsent).values["documents"] == ["doc_1 证据.pdf"]


async def test_a_form_from_another_site_is_neither_sent_nor_offered_again(browser, api):
    page = await send(browser, {}, headers={"Sec-Fetch-Site": "cross-site"})
    assert (page.status_code, api.writes) == (403, [])
    assert "一页长的说明" not in page.text


@pytest.mark.parametrize("origin", ["https://other.example", "null", ""])
async def test_an_older_browser_cannot_send_a_form_from_another_origin(browser, api, origin):
    page = await send(browser, {}, headers={"Origin": origin})
    assert (page.status_code, api.writes) == (403, [])


async def test_an_older_browser_can_send_a_form_from_our_own_page(browser, api):
    page = await send(browser, {}, headers={"Origin": "https://x"})
    assert (page.status_code, len(api.writes)) == (303, 1)


async def test_a_request_that_needs_approval_leads_to_its_page(browser, api):
    pending = {"object": "pending_act", "url": "http://x/v1/membership-pending-acts/act_1"}
    api.answer = httpx.Response(202, json=pending)
    assert (await send(browser, {})).headers["location"] == "/en/membership-pending-acts/act_1"


async def test_the_form_of_a_withheld_action_explains_who_can_take_it(browser):
    page = await browser.get("/en/sample/closing")
    assert page.status_code == 403
    assert "You opened it. Who can do it: a colleague." in text_of(page)


@pytest.mark.parametrize(("path", "status"), [("/en/crash", 500), ("/en/nothing", 404)])
async def test_an_error_is_a_page_with_the_request_id(browser, path, status):
    page = await browser.get(path, headers={"Accept": "application/json"})
    assert (page.status_code, page.headers["content-type"]) == (status, "text/html; charset=utf-8")
    assert re.search(r"Request ID: req_\w+", text_of(page))
    assert "secret detail" not in page.text


async def test_input_survives_a_crash(browser):
    page = await browser.post("/en/crash", data={"text": "说明"})
    assert (page.status_code, HtmlForm(page).values) == (500, {"text": ["说明"]})


async def test_an_officer_who_represented_a_party_is_offered_the_disclaimer(browser, api):
    api.answer = refusal(403, code="represents_unit")
    assert 'href="/en/disclaimers/new"' in (await send(browser, {})).text
