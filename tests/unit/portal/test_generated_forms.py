"""Forms that are made from the OpenAPI documents, and the words of the pages."""

import base64
import json
import re
import time
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

import httpx
import pytest
from jinja2 import Environment, FileSystemLoader
from jinja2.filters import do_striptags as striptags
from starlette.applications import Starlette

from deploy.issuer import DevelopmentIssuer
from services import portal
from services.amendments.convention.domain.redline import diff_texts
from services.portal.api import MEMBER_HEADER, Visitor
from services.portal.app import portal_routes
from services.portal.sign_in import TOKEN, SignIn, own_path
from services.portal.web.site import Site
from services.signin.signer import LIFETIME_SECONDS
from tests.support.postgres import ZONE

PAGES = Path(portal.__file__).parent / "pages"


NOTHING = httpx.Response(
    404, json={"title": "None"}, headers={"Content-Type": "application/problem+json"}
)
"""The API does not have this."""

DATA = (
    "/v1/officers/names",
    "/v1/rulebook",
    "/v1/convention",
    "/v1/event-types",
    "/v1/association",
)
"""What the association's own words come from."""


def test_a_redline_can_be_read_without_colours_and_lines() -> None:
    """In print, in copied text and read aloud, only the words are left."""
    wordings = {
        "zh": ("须经三分之二以上同意。", "须经四分之三以上同意。"),
        "en": ("at least two thirds agree", "at least three quarters agree"),
    }
    runs = {
        language: [
            {"kind": o.kind, "old": o.old_text, "new": o.new_text} for o in diff_texts(*texts)
        ]
        for language, texts in wordings.items()
    }
    parts = Environment(loader=FileSystemLoader(PAGES), autoescape=True).get_template("parts.html")
    read = {language: striptags(parts.module.redlined(runs, language)) for language in runs}
    assert read == {
        "zh": "须经[删去：三分之二] [增加：四分之三]以上同意。",
        "en": "at least [deleted: two thirds] [inserted: three quarters] agree",
    }


async def send(
    documents: list[dict[str, Any]], path: str, form: dict[str, str], answer: httpx.Response
) -> tuple[httpx.Response, httpx.Request]:
    """Send a form as a visitor who is signed in. Returns the page, and the request that the API got and answered."""
    sent: list[httpx.Request] = []

    def api(request: httpx.Request) -> httpx.Response:
        if request.method == "GET":
            return NOTHING
        sent.append(request)
        return answer

    http = httpx.AsyncClient(transport=httpx.MockTransport(api), base_url="http://api.test")
    sign_in = SignIn(
        http, http, provider="", client_id="x", audience="x", url="http://x", roles_claim="roles"
    )
    app = Starlette(routes=portal_routes(Site(http, "https://x", ZONE, sign_in)))
    async with httpx.AsyncClient(
        transport=httpx.ASGITransport(app), base_url="http://x", cookies={TOKEN: "a.b.c"}
    ) as visitor:
        page = await visitor.post(path, data=form)
    (request,) = sent
    return page, request


async def test_a_complaint_about_the_organ_is_sent_without_the_identity(
    documents: list[dict[str, Any]],
) -> None:
    """Also if its author is signed in. Otherwise the log would show who complains."""
    form = {"act": "POST oversight-reports", "text": "办案人员收受礼品。"}
    created = httpx.Response(200, json={"code": "X"})
    page, request = await send(documents, "/en/oversight", form, created)
    assert page.status_code == 200
    assert not {"authorization", "cookie"} & set(request.headers)


async def test_the_authority_answers_a_complaint_with_its_token(
    documents: list[dict[str, Any]],
) -> None:
    form = {"act": f"POST oversight-reports/ovs_{'0' * 32}/answer", "sealed": "AAAA"}
    page, request = await send(documents, "/en/oversight", form, httpx.Response(204))
    assert request.headers["authorization"] == "Bearer a.b.c"
    assert "Secure" in page.headers["set-cookie"], "a proxy in front ends TLS"


async def test_a_refused_form_keeps_what_was_typed_in(documents: list[dict[str, Any]]) -> None:
    form = {"act": "POST oversight-reports", "text": "一页长的说明", "member": "<某单位>"}
    problem = {"title": "Too long", "status": 422}
    refused = httpx.Response(
        422, json=problem, headers={"Content-Type": "application/problem+json"}
    )
    page, _ = await send(documents, "/en/oversight", form, refused)
    assert page.status_code == 422
    assert 'role="alert"' in page.text
    assert ">一页长的说明</textarea>" in page.text
    assert 'value="&lt;某单位&gt;"' in page.text


async def test_a_mistake_stands_at_its_field_with_a_link_from_the_top(
    documents: list[dict[str, Any]],
) -> None:
    wrong = [{"pointer": "/text", "message": "Too short"}]
    refused = httpx.Response(
        422,
        json={"title": "Not valid", "status": 422, "errors": wrong},
        headers={"Content-Type": "application/problem+json"},
    )
    form = {"act": "POST oversight-reports", "text": "短"}
    page, _ = await send(documents, "/en/oversight", form, refused)
    assert '<a href="#text">' in page.text
    assert re.search(r'<label for="text">.*?<strong class="mistake">Too short', page.text, re.S)


async def test_a_form_gets_one_more_row_and_keeps_the_others(
    documents: list[dict[str, Any]],
) -> None:
    first = {"allegations.0.facts": "一", "more": "allegations"}
    page, sent = await fill_in(documents, **report_of("没有"), **first)
    assert sent == []
    assert page.status_code == 200
    assert re.search(r'name="allegations.0.facts"[^>]*>一</textarea>', page.text)
    assert 'name="allegations.1.facts"' in page.text


async def test_a_form_that_is_sent_after_the_sign_in_has_ended_is_kept(
    documents: list[dict[str, Any]],
) -> None:
    form = {"act": "POST petitions", "key": "k1", "text.zh": "第一行\n" + "很长的说明。" * 50}
    problem = {"title": "Sign in", "status": 401}
    ended = httpx.Response(401, json=problem, headers={"Content-Type": "application/problem+json"})
    page, _ = await send(documents, "/en/petitions", form, ended)
    assert page.status_code == 401
    assert f">\n{form['text.zh']}</textarea>" in page.text
    assert 'name="act" value="POST petitions"' in page.text
    assert 'name="key" value="k1"' in page.text


def unit(letter: str, zh: str, en: str, identifier: str = "91110108QTY458N227") -> dict[str, str]:
    names = {"legal_name_zh": zh, "legal_name_en": en, "identifier": identifier}
    return {"id": f"mem_{letter * 32}", **names}


A = unit("a", "北京示例（上海）网络有限公司", "Example Ltd.")
B = unit("b", "北京示例网络有限公司", "Example Network Ltd.", "9111010800000000XY")
TWINS = [unit("c", "同名公司", "One Ltd."), unit("d", "同名公司", "Other Ltd.")]


async def fill_in(
    described: list[dict[str, Any]], at: str = "reports", **fields: Any
) -> tuple[httpx.Response, list[httpx.Request]]:
    """Send a form with the units A, B and TWINS on the register, which finds only parts of names.

    Returns the page, and all requests but reads. The API refuses every form.
    """
    sent: list[httpx.Request] = []

    def api(request: httpx.Request) -> httpx.Response:
        path, asked = request.url.path, request.url.params
        if path in DATA:
            return NOTHING
        if request.method == "GET":
            units = [A, B, *TWINS] if asked.get("status", "member") == "member" else []
            words = asked.get("q", "").lower().split()
            found = [u for u in units if all(w in " ".join(u.values()).lower() for w in words)]
            return httpx.Response(200, json={"items": found, "next_cursor": None})
        sent.append(request)
        if path == "/v1/documents":
            return httpx.Response(201, json={"id": "doc_1"})
        problem = {"title": "No", "status": 422}
        return httpx.Response(422, json=problem, headers={"Content-Type": "application/json"})

    http = httpx.AsyncClient(transport=httpx.MockTransport(api), base_url="http://api.test")
    sign_in = SignIn(
        http, http, provider="", client_id="x", audience="x", url="http://x", roles_claim="roles"
    )
    app = Starlette(routes=portal_routes(Site(http, "http://x", ZONE, sign_in)))
    files = {name: value for name, value in fields.items() if isinstance(value, tuple)}
    async with httpx.AsyncClient(
        transport=httpx.ASGITransport(app), base_url="http://x", cookies={TOKEN: "a.b.c"}
    ) as visitor:
        data = {name: value for name, value in fields.items() if name not in files}
        page = await visitor.post(f"/en/{at}?do=new", data=data, files=files or None)
    return page, sent


async def test_the_form_of_a_circular_needs_no_rulebook(documents: list[dict[str, Any]]) -> None:
    page, _ = await fill_in(documents, "circulars", act="POST circulars")
    assert 'name="acknowledge_by"' in page.text


def report_of(typed: str) -> dict[str, Any]:
    return {"act": "POST reports", "respondent": typed, "text": "一页长的说明"}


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
async def test_a_whole_name_means_its_unit(
    documents: list[dict[str, Any]], typed: str, meant: dict[str, str]
) -> None:
    _, (request,) = await fill_in(documents, **report_of(typed))
    assert json.loads(request.content)["respondent"] == meant["id"]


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
async def test_a_doubtful_name_is_a_question(
    documents: list[dict[str, Any]], typed: str, offered: list[dict[str, str]]
) -> None:
    """Nothing is sent, the form keeps what was typed, and the answer counts only for this text."""
    page, sent = await fill_in(documents, **report_of(typed))
    assert (page.status_code, sent) == (422, [])
    assert re.findall(r'name="unit:[^"]+" value="(\w+)"', page.text) == [u["id"] for u in offered]
    assert ">一页长的说明</textarea>" in page.text
    assert f'value="{typed}"' in page.text
    for one in offered:
        assert f"{one['legal_name_zh']}, {one['legal_name_en']}" in page.text
        answer = {f"unit:{typed}": one["id"]}
        _, (request,) = await fill_in(documents, **report_of(typed), **answer)
        assert json.loads(request.content)["respondent"] == one["id"]
        _, sent = await fill_in(documents, **report_of("同名"), **answer)
        assert sent == []


async def test_a_representative_can_act_for_itself_until_somebody_else_signs_in() -> None:
    """Otherwise a unit would learn from the pages which of its own people reported it."""
    issuer = DevelopmentIssuer(None, issuer="http://p", environment="development")
    tokens = {name: issuer.token(sub=name) for name in ("a", "b")}
    sent: list[httpx.Request] = []

    def network(request: httpx.Request) -> httpx.Response:
        sent.append(request)
        if "openid-configuration" in request.url.path:
            places = {"authorization_endpoint": "http://p/a", "token_endpoint": "http://p/t"}
            return httpx.Response(200, json=places)
        if request.url.path == "/t":
            code = parse_qs(request.content.decode())["code"][0]
            return httpx.Response(200, json={"access_token": tokens[code]})
        if request.url.path in DATA:
            return NOTHING
        items = [{**A, "member_id": A["id"], "kind": "entrusted", "scopes": ["all"]}]
        return httpx.Response(
            200, json={"items": items, "paths": {}, "components": {"schemas": {}}}
        )

    http = httpx.AsyncClient(transport=httpx.MockTransport(network), base_url="http://api.test")
    sign_in = SignIn(
        http, http, provider="http://p", client_id="", audience="", url="http://x", roles_claim=""
    )
    app = Starlette(routes=portal_routes(Site(http, "http://x", ZONE, sign_in)))
    async with httpx.AsyncClient(
        transport=httpx.ASGITransport(app), base_url="http://x"
    ) as visitor:

        async def acts_for(person: str) -> str:
            """For whom ``person`` acts after signing in, once more or for the first time."""
            start = await visitor.get("/sign-in")
            state = parse_qs(urlsplit(start.headers["location"]).query)["state"][0]
            await visitor.get("/signed-in", params={"state": state, "code": person})
            await visitor.get("/en/mandates")
            return next(r for r in reversed(sent) if "mandates" in r.url.path).headers[
                MEMBER_HEADER
            ]

        assert await acts_for("a") == A["id"]
        await visitor.post("/en/mandates", data={"act_for": "none"})
        assert "You act for yourself now" in (await visitor.get("/en/mandates")).text
        assert await acts_for("a") == "none"
        assert await acts_for("b") == A["id"]


def test_a_form_begins_with_the_names_of_units() -> None:
    """The API has only their ids. Those without a known name stay as they are."""
    parts = Environment(loader=FileSystemLoader(PAGES), autoescape=True, trim_blocks=True)
    shown = parts.get_template("parts.html").make_module({"named": {A["id"]: A}})
    assert shown.by_name(f"{A['id']}\n{B['id']}") == f"{A['legal_name_zh']}\n{B['id']}"


async def test_a_refused_form_keeps_its_files(documents: list[dict[str, Any]]) -> None:
    """A browser cannot fill them in again, so a report would lose its evidence."""
    file = ("证据 1.pdf", b"%PDF-1.7", "application/pdf")
    page, (upload,) = await fill_in(documents, **report_of("示例"), documents=file)
    assert upload.url.path == "/v1/documents"
    (kept,) = re.findall(r'type="checkbox" name="documents" value="([^"]+)" checked', page.text)
    _, (request,) = await fill_in(documents, **report_of(B["legal_name_zh"]), documents=kept)
    assert json.loads(request.content)["documents"] == [{"id": "doc_1", "title": "证据 1.pdf"}]


async def test_pages_keep_their_token_while_the_provider_is_down() -> None:
    """Halfway through its time, a page asks for a new token."""

    def network(request: httpx.Request) -> httpx.Response:
        if "openid-configuration" in request.url.path:
            raise httpx.ConnectError("no provider")
        if request.url.path in DATA:
            return NOTHING
        empty = {"paths": {}, "components": {"schemas": {}}, "items": []}
        return httpx.Response(200, json=empty)

    http = httpx.AsyncClient(transport=httpx.MockTransport(network), base_url="http://api.test")
    sign_in = SignIn(
        http, http, provider="http://p", client_id="", audience="", url="http://x", roles_claim=""
    )
    app = Starlette(routes=portal_routes(Site(http, "http://x", ZONE, sign_in)))
    issuer = DevelopmentIssuer(None, issuer="http://p", environment="development")
    old = issuer.token(sub="a", now=lambda: time.time() - LIFETIME_SECONDS + 60)
    async with httpx.AsyncClient(
        transport=httpx.ASGITransport(app), base_url="http://x", cookies={TOKEN: old}
    ) as visitor:
        assert (
            await visitor.get("/en/oversight")
        ).status_code == 200  # never leads to the provider
        page = await visitor.get("/en/mandates", follow_redirects=True)
        assert [answer.status_code for answer in (*page.history, page)] == [303, 303, 200]
        assert visitor.cookies[TOKEN] == old
        assert (await visitor.get("/sign-in")).status_code == 503


@pytest.mark.parametrize(
    "claims", ["1", "[]", "null", "{", '{"roles": 1, "iat": "a", "exp": 2}', '{"roles": {"a": 1}}']
)
def test_a_damaged_token_gives_no_role_and_no_error(claims: str) -> None:
    visitor = Visitor(f"a.{base64.urlsafe_b64encode(claims.encode()).decode()}.c")
    assert visitor.roles == frozenset()
    assert not visitor.is_half_over(time.time())


async def test_the_page_of_the_public_log_says_if_there_is_none() -> None:
    http = httpx.AsyncClient(
        transport=httpx.MockTransport(lambda _: NOTHING), base_url="http://api.test"
    )
    app = Starlette(routes=portal_routes(Site(http, "http://x", ZONE)))
    async with httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://x") as them:
        assert "The association keeps no public log" in (await them.get("/en/log")).text
        assert "协会没有公开日志" in (await them.get("/zh/log")).text


@pytest.mark.parametrize(
    "to", ["https://evil.example/", "//evil.example", "/\\evil.example", "evil"]
)
def test_sign_in_returns_only_to_own_pages(to: str) -> None:
    assert own_path(to) == "/"
    assert own_path("/en/inbox?unread=true") == "/en/inbox?unread=true"
