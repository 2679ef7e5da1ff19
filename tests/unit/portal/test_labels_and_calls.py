"""The words of the pages, and the calls that they make."""

import re
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import pytest

from services import portal
from services.cases.docket.domain.lifecycle import PROCEDURES
from services.portal.answers import SHOWN_ONCE, TO_READ
from services.portal.pages import ALL_PAGES
from services.portal.schema import Calls, Field
from services.portal.words import Words, acts, names
from tests.support.postgres import ZONE

PAGES = Path(portal.__file__).parent / "pages"


TECHNICAL = {
    "lang",
    "existing",
    "resource",
    "after",
    "after_version",
    "latest_first",
    "by_day",
    "from",
    "about",
    *("officer_id", "printed", "given", "new_phone"),
}
"""Parameters of lists that the pages do not offer, and what only sign-in sends."""


BY_MACHINES = (
    "PUT amendments-agenda",
    "PUT cases-agenda",
    "PUT membership-agenda",
    "PUT notifications-agenda",
    "DELETE amendments-agenda",
    "DELETE cases-agenda",
    "DELETE membership-agenda",
    "DELETE notifications-agenda",
    "POST documents",
    "POST inbox/{notice_id}/reply/files",
    "POST notices/{notice_id}/replies/{member_id}/files",
    "POST officers/self/codes",
    "POST inbox/unsubscriptions",
    "POST receivers/bounces",
    "POST /operations/{service}/poison-messages",
)
"""The calls that no form makes."""


def words_in(fields: Sequence[Field]) -> Iterator[str]:
    """The names and the options of fields, at any depth."""
    for field in fields:
        yield from (field.name, *field.options)
        yield from words_in(field.parts)


def test_every_name_in_a_form_has_words_in_both_languages(documents: list[dict[str, Any]]) -> None:
    calls = Calls(documents)
    bodies = [op.body for _, op in calls.operations if op.body]
    queries = [field for _, op in calls.operations for field in op.query]
    filters = [field for fields in calls.filters.values() for field in fields]
    used = set(words_in([*bodies, *queries, *filters])) - TECHNICAL
    used = {word for word in used if word and not word.isdecimal() and "." not in word}
    assert {word.replace("-", "_") for word in used} - {
        n.replace("-", "_") for n in names()
    } == set()


def shown_names(document: dict[str, Any]) -> Iterator[str]:
    """The names of all fields in the responses, and the values that they can have."""
    schemas = document["components"]["schemas"]
    waiting: list[Any] = [
        answer
        for path, operations in document["paths"].items()
        if "/operations/" not in path and "-agenda" not in path and path != "/v1/me"
        if path != "/v1/proposals/{proposal_id}/record"  # the pages offer it as a file
        for operation in operations.values()
        for status, answer in operation["responses"].items()
        if status.startswith("2")
    ]
    seen = set[str]()
    while waiting:
        part = waiting.pop()
        if isinstance(part, list):
            waiting += part
        if not isinstance(part, dict):
            continue
        name = str(part.get("$ref", "")).rpartition("/")[2]
        if name and name not in seen:
            seen.add(name)
            waiting.append(schemas[name])
        yield from part.get("properties", ())
        yield from (value for value in part.get("enum", ()) if isinstance(value, str))
        waiting += [part[key] for key in part.keys() - {"enum", "example", "examples"}]


def test_every_field_and_status_in_a_response_has_words(documents: list[dict[str, Any]]) -> None:
    """Except those that no page shows, and event types, whose words the API has."""
    parts = (PAGES / "parts.html").read_text(encoding="utf-8")
    unseen = set(" ".join(re.findall(r"set (?:unseen|elsewhere) = '(.*?)'", parts)).split())
    used = {name for document in documents for name in shown_names(document)}
    missing = {
        n for n in used - unseen if not n.endswith(".v1") and n.replace("-", "_") not in names()
    }
    assert missing == set()


def test_every_act_has_a_name_and_a_sentence_in_both_languages(
    documents: list[dict[str, Any]],
) -> None:
    calls = {operation.call for _, operation in Calls(documents).operations}
    assert acts().keys() <= calls
    assert {call for call in calls - acts().keys() if not call.startswith(BY_MACHINES)} == set()
    assert all(len(words) == 4 for words in acts().values())


def test_every_entry_and_status_of_a_matter_has_chinese_words() -> None:
    """The API declares them as plain texts, so its documents do not list them."""
    words = Words("zh", ZONE)
    for procedure in PROCEDURES.values():
        shown = [words.entry(procedure.path, action) for action in procedure.rules]
        shown += [words.name(status, "status") for status in procedure.states]
        assert [name for name in shown if name.isascii() or "投票" in name] == []


@pytest.mark.parametrize(
    ("field", "value", "word"),
    [
        ("status", "withdrawn", "已撤回"),
        *((field, "withdrawn", "退出公约") for field in ("kind", "ending", "ended_by")),
        ("kind", "cancelled", "取消成员资格"),
        ("outcome", "confirmed", "维持"),
        ("disabled_reason", "failing", "持续失败"),
        ("capacity", "members", "成员单位"),
    ],
)
def test_a_name_with_two_meanings_has_the_word_of_its_field(
    field: str, value: str, word: str
) -> None:
    assert Words("zh", ZONE).name(value, field) == word


ON_THE_NEXT_PAGE = (
    "POST founding",
    "POST convention/translations",
    "PUT proposals/{proposal_id}/vote",
    "POST recusals",
    "POST applications/{application_id}/documents",
    "POST circulars/{circular_id}/documents",
    "POST petitions/",
    "POST webhook-endpoints/{endpoint_id}/test-event",
    "POST receivers/{endpoint_id}/enabling",
    "POST inbox/read",
    "PUT inbox/",
    "PUT wordings",
    "POST convention/imports",
    "POST /operations/",
)
"""The calls whose answer has no address, and says nothing that the page with their form does not show."""


def test_no_answer_to_a_form_is_lost(documents: list[dict[str, Any]]) -> None:
    """It is an object with an address, or it is drawn, or the page with the form shows the same."""
    lost = set()
    for document in documents:
        for _, operation in Calls([document]).operations:
            path = (
                operation.template if operation.template[0] == "/" else f"/v1/{operation.template}"
            )
            for status, answer in document["paths"][path][operation.method]["responses"].items():
                schema = answer.get("content", {}).get("application/json", {}).get("schema", {})
                if status.startswith("2") and "$ref" in schema:
                    named = document["components"]["schemas"][schema["$ref"].rpartition("/")[2]]
                    if named["properties"].keys().isdisjoint({"url", *SHOWN_ONCE}):
                        lost.add(operation.call)
    known = (*TO_READ, *ON_THE_NEXT_PAGE, *BY_MACHINES)
    assert {call for call in lost if not call.startswith(known)} == set()


@pytest.mark.parametrize(
    ("here", "do", "target"),
    [
        ("members/mem_1", "withdrawal", "members/mem_1/withdrawal"),
        ("petitions", "new", "petitions"),
        ("members/mem_1", "POST members/mem_1/invitations", "members/mem_1/invitations"),
        ("mandates", "POST claims", "claims"),
        ("members/mem_1", "POST members/mem_2/withdrawal", None),
        ("members/mem_1", "POST claims", None),
        ("members/mem_1", "POST members/mem_1/../mem_2/withdrawal", None),
        ("webhook-endpoints", "whe_1", None),
        ("webhook-endpoints", "", None),
        ("join", "new", None),
    ],
)
def test_the_link_to_an_act_works_only_on_the_page_that_it_belongs_to(
    documents: list[dict[str, Any]], here: str, do: str, target: str | None
) -> None:
    """Else somebody could send a link to one thing that changes another."""
    act = Calls(documents).chosen(here, do, "claims" if here == "mandates" else "")
    assert (act and act.target) == target


def test_the_api_has_every_call_of_the_pages_with_its_parameters(
    documents: list[dict[str, Any]],
) -> None:
    """The API refuses unknown parameters, and a page would hide that part."""
    known = {
        re.sub(r"{\w+}", "{}", path): {p["name"] for p in methods["get"].get("parameters", ())}
        for document in documents
        for path, methods in document["paths"].items()
        if "get" in methods
    }
    for page in ALL_PAGES:
        for call in page.calls.values():
            path, _, query = call.rpartition(": ")[2].partition("?")
            asked = set(re.findall(r"(\w+)=", query))
            found = known[re.sub(r"{[^}]+}", "{}", path if path[0] == "/" else f"/v1/{path}")]
            assert asked <= found, f"{page.path}: {call}"
