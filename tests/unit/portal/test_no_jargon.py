"""People read the words of an office. docs/reference/glossary.md has their names in the API."""

import ast
import re
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from jinja2 import Environment, nodes
from services.portal.words import table

from shared.kernel.errors import Refusal

JARGON = re.compile(
    r"\b(organs?|claim codes?|scopes?|numerator|denominator|addend(um|a)|errat(um|a)|petitions?|issuer"
    r"|bearer token|accession|promulgat(e|es|ed|ion)|recus(al|als|ed)|dockets?|moot|take it on)\b"
    r"|执行机构|认领|签发方",
    re.IGNORECASE,
)
PORTAL = Path("services/portal")


def is_for_people(text: object) -> bool:
    """Names of the API are in lower case, and one word or joined by underscores."""
    return isinstance(text, str) and (
        not text.isascii() or ("_" not in text and bool(re.search(r"^[A-Z][a-z]|\w \w+\W* ", text)))
    )


def in_template(source: str) -> Iterator[str]:
    tree = Environment(autoescape=True).parse(source)
    written = " ".join(node.data for node in tree.find_all(nodes.TemplateData))
    yield from re.sub(r"<[^>]*>", "", written).splitlines()
    yield from (node.value for node in tree.find_all(nodes.Const) if is_for_people(node.value))


def in_tables() -> Iterator[str]:
    for file in PORTAL.glob("*.txt"):
        for row in table(file.name):
            yield from row[1:] if file.name in ("words.txt", "acts.txt") else row[1:3]


def in_pages() -> Iterator[str]:
    for file in (PORTAL / "pages").rglob("*.html"):
        yield from in_template(file.read_text("utf-8"))


def in_modules() -> Iterator[str]:
    for file in PORTAL.rglob("*.py"):
        found = list(ast.walk(ast.parse(file.read_text("utf-8"))))
        docstrings = {node.value for node in found if isinstance(node, ast.Expr)}
        texts = (n.value for n in found if isinstance(n, ast.Constant) and n not in docstrings)
        yield from (str(text) for text in texts if is_for_people(text))


def in_notices() -> Iterator[str]:
    for file in Path("services/notifications/templates").glob("*.md"):
        yield from in_template(re.sub(r"(?m)^category: .*", "", file.read_text("utf-8")))


def in_refusals(kind: type[Refusal] = Refusal) -> Iterator[str]:
    for one in kind.__subclasses__():
        explained = re.sub("``.+?``", "", (one.__doc__ or "").partition("\n\n")[0])
        yield from (" ".join(explained.split()), one.zh, *one.title, *(one.who_can or ()))
        yield from (text for reason in one.reasons.values() for text in reason)
        yield from in_refusals(one)


@pytest.mark.usefixtures("documents")  # it loads the refusals of all services
@pytest.mark.parametrize("texts", [in_tables, in_pages, in_modules, in_notices, in_refusals])
def test_people_read_no_jargon(texts: Callable[[], Iterator[str]]) -> None:
    found = list(texts())
    assert found
    assert [text for text in found if JARGON.search(text)] == []


def test_jargon_is_found_in_the_texts_of_a_template_and_not_in_its_names() -> None:
    source = (
        """<th scope="row">Docket {{ t('甲', 'By the organ') if by == 'organ' else docket }}</th>"""
    )
    assert [t.strip() for t in in_template(source) if JARGON.search(t)] == [
        "Docket",
        "By the organ",
    ]
