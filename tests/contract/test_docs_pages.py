"""The content of the documentation pages."""

import re
from typing import Any

import httpx
import pytest

from shared.build_id import build_id
from shared.contracts.catalog import CATALOG, published_examples
from shared.http.docs.assets import NO_SUCH_PAGE
from shared.http.docs.site import describe_type
from shared.http.errors.problems import status_of
from shared.kernel.errors import Conflict, Refusal
from tests.contract.site import HOSTILE, MEMBERSHIP, REFUSALS, Page, host_of, page_at, service_app

HEALTH = {"/livez", "/readyz", "/metrics"}


async def test_the_overview_links_to_the_pages_of_each_service(host: httpx.AsyncClient) -> None:
    page = await page_at(host, "/docs")
    links = page.attributes("href", "a")
    for name in ("membership", "cases"):
        assert f"/docs/{name}" in links
        assert f"/openapi/{name}.json" in links
    assert {"/docs/events", "/asyncapi.json", "/docs/problems", *HEALTH} <= set(links)
    assert page.words.count(f"2 operations, version 1.2.3 ({build_id()})") == 2


@pytest.mark.parametrize("part", ["all", "members", "cases"])
async def test_the_reference_searches_a_copy_with_keywords_and_offers_the_document_without(
    host: httpx.AsyncClient, part: str
) -> None:
    page = await page_at(host, "/docs/cases" if part == "cases" else f"/docs/reference/{part}")

    (searched,) = page.attributes("data-document")
    (offered,) = (attributes["href"] for _, attributes in page.tags if "download" in attributes)

    assert "<!-- Keywords: list " in (await host.get(searched)).text
    assert "<!--" not in (await host.get(str(offered))).raise_for_status().text


async def test_a_single_service_serves_only_its_own_documentation() -> None:
    async with host_of([MEMBERSHIP], title="Membership alone") as alone:
        page = await page_at(alone, "/docs")
        assert "Membership alone" in page.words
        assert "Cases" not in page.words
        assert (await alone.get("/docs/cases")).status_code == 404


@pytest.mark.parametrize("refusal", REFUSALS)
async def test_every_error_has_a_page(host: httpx.AsyncClient, refusal: type[Refusal]) -> None:
    page = await page_at(host, f"/docs/problems/{refusal.code}")
    words = " ".join(page.words.split())
    assert refusal.title.zh in words
    assert refusal.title.en in words
    assert refusal.code in words
    assert f" {status_of(refusal)} " in words
    assert f"/docs/problems/{refusal.code}" in (await host.get("/docs/problems")).text


async def test_a_problem_page_formats_the_docstring(
    host: httpx.AsyncClient,
) -> None:
    html = (await host.get("/docs/problems/period_too_short")).text
    assert "<p>A period has at least one day; <code>least_days</code> says so.</p>" in html
    assert "<p>HTML such as &lt;b&gt;bold&lt;/b&gt; is escaped.</p>" in html


async def test_a_problem_page_lists_the_services_that_return_it(host: httpx.AsyncClient) -> None:
    assert "Membership, Cases" in (await page_at(host, "/docs/problems/not_found")).words
    own = (await host.get("/docs/problems/period_too_short")).text
    assert "<dd>Membership</dd>" in own


async def test_errors_with_the_same_code_share_one_page() -> None:
    other = type("PeriodTooShort", (Conflict,), {"__doc__": "In cases it means another thing."})
    async with host_of([MEMBERSHIP, service_app("cases", other)]) as host:
        words = (await page_at(host, "/docs/problems/period_too_short")).words
    assert "at least one day" in words
    assert "another thing" in words


@pytest.mark.parametrize(
    "path",
    [
        "/docs/problems/no-such-code-9137",
        "/docs/problems/%3Cscript%3E9137",
        "/docs/service9137",
        "/openapi/service9137.json",
        "/openapi/for/audience9137.json",
        "/docs/reference/audience9137",
        "/docs/search/audience9137.json",
        "/docs/assets/redoc.standalone.js",
        "/docs/assets/..%2fdocs.py",
        "/docs/assets/hub.html",
    ],
)
async def test_an_unknown_page_returns_404_without_repeating_the_path(
    host: httpx.AsyncClient, path: str
) -> None:
    response = await host.get(path)
    assert response.status_code == 404
    assert "9137" not in response.text
    assert "script" not in response.text
    assert response.headers["content-type"].startswith("text/plain")
    if "%2f" not in path:
        assert response.text == NO_SUCH_PAGE


async def test_html_in_the_summary_of_a_service_is_escaped(host: httpx.AsyncClient) -> None:
    html = (await host.get("/docs")).text
    assert HOSTILE not in html
    page = Page(html)
    assert HOSTILE in page.words
    assert not [tag for tag, _ in page.tags if tag == "script"]


async def test_the_events_page_describes_every_event(host: httpx.AsyncClient) -> None:
    html = (await host.get("/docs/events")).text
    page = Page(html)
    ids = page.attributes("id")
    for type_, entry in CATALOG.items():
        assert type_ in ids
        section = html.partition(f'aria-labelledby="{type_}"')[2].partition("</section>")[0]
        for field in entry.event.model_fields:
            assert re.search(rf"<dt><code>{field}(\[\])?</code></dt>", section), field
        assert f"<dd>{entry.event.classification.value}</dd>" in section
        assert ", ".join(sorted(entry.listeners)) in section


async def test_the_events_page_describes_the_types_of_fields(host: httpx.AsyncClient) -> None:
    html = (await host.get("/docs/events")).text
    rulebook = html.partition('aria-labelledby="amendments.rulebook.in_force.v1"')[2]
    section = rulebook.partition("</section>")[0]
    rows = dict(re.findall(r"<dt><code>(.+?)</code></dt><dd>(.*?)</dd>", section))
    assert rows["rulebook_version"] == "integer, at least 1"
    assert rows["in_force_at"] == "instant"
    assert rows["entries[]"] == "list: RulebookEntry"
    assert rows["entries[].value"] == "RatioValue or TermValue"
    assert rows["entries[].value.inclusive"] == "true or false"
    assert rows["entries[].given_by"] == "one of text, members, house"


@pytest.mark.parametrize(
    ("part", "words"),
    [
        ({"type": "string", "const": "opening"}, "always opening"),
        ({"type": "integer", "enum": [1, 2]}, "one of 1, 2"),
        ({"type": "string", "pattern": "^mem_[0-9a-f]{32}$"}, "mem_ and 32 hex digits"),
        ({"type": "string", "pattern": "^C-"}, "text"),
        ({"type": "string", "format": "uri"}, "uri"),
        ({"anyOf": [{"type": "string", "format": "date"}, {"type": "null"}]}, "day or null"),
        ({"type": "array", "items": {"$ref": "#/$defs/Unit"}}, "list: Unit"),
        ({"type": "object", "title": "Data", "additionalProperties": True}, "object"),
        ({}, "any JSON"),
    ],
)
def test_json_schema_types_are_described_in_words(part: dict[str, Any], words: str) -> None:
    unit = {"type": "object", "title": "Unit", "properties": {"name": {"type": "string"}}}
    assert describe_type(part, {"Unit": unit}) == words


async def test_the_openapi_and_asyncapi_documents_are_served(host: httpx.AsyncClient) -> None:
    openapi = await host.get("/openapi/membership.json")
    assert openapi.headers["content-type"] == "application/json"
    assert openapi.json() == MEMBERSHIP.openapi()
    asyncapi = (await host.get("/asyncapi.json")).json()
    assert list(asyncapi["channels"]) == list(CATALOG) == list(published_examples())
    assert asyncapi["info"]["version"] == "1.2.3"
    assert asyncapi["info"]["x-build"] == build_id()
