"""Pages, messages and the deployment tools use the terms of docs/reference/glossary.md."""

import ast
import re
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from babel.messages.pofile import read_po
from jinja2 import Environment, nodes

from services.portal.web.i18n import CATALOGUE
from shared.kernel.errors import Refusal
from tests.architecture.source_code import tree_of
from tests.support.checks.openapi_checks import openapi_documents
from tests.support.pages.jargon import JARGON

ROOT = Path(__file__).parents[2]
PREFERRED = {
    "官员": "工作人员",
    "登记员": "会籍管理员",
    "登记人员": "会籍管理员",
    "运维人员": "系统管理员",
    "通函": "通知",
    "收件箱": "消息",
    "成员通报": "成员变动公告",
    "登记册": "成员名册",
    "复议": "复核",
    "违约": "违反公约",
    "指称": "涉嫌事实",
    "指控": "涉嫌事实",
    "举报": "投诉",
    "放行": "审批通过",
    "屏蔽": "撤回",
    "内部规则": "工作规则",
}
"""Each banned term, with the term to use instead."""


SOURCES = ["services", "shared", "deploy"]
EXEMPT = {
    # The convention has its own vocabulary, and changes only by amendment.
    ROOT / "services/amendments/convention/summary.json",
    # The sheet names and headings of the membership record are a released file format.
    ROOT / "services/portal/views/members/record.py",
    # These words are looked for in what users type, and are never shown.
    ROOT / "services/cases/docket/domain/name_words.py",
}

ASCII = re.compile(r"[\x00-\x7f]+")
TEXT_FILES = {".md", ".html", ".json", ".conf", ".txt", ".po", ""}


def texts_of(file: Path) -> Iterator[tuple[int, str]]:
    """Yield the string literals of a Python file, or the lines of another text file, with their line numbers."""
    if file.suffix == ".py":
        for node in ast.walk(tree_of(file)):
            if isinstance(node, ast.Constant) and isinstance(node.value, str):
                yield node.lineno, node.value
    elif file.suffix in TEXT_FILES:
        yield from enumerate(file.read_text("utf-8").splitlines(), start=1)


def banned_terms_in(file: Path) -> list[str]:
    banned = re.compile("|".join(PREFERRED))
    # Few files need parsing. Without its ASCII characters, a term that is split over two literals is whole.
    if file.suffix == ".py" and not banned.search(ASCII.sub("", file.read_text("utf-8"))):
        return []

    return [
        f"{file.name}:{line}: write {PREFERRED[term]} instead of {term}"
        for line, text in texts_of(file)
        for term in banned.findall(text)
    ]


@pytest.mark.parametrize("source", SOURCES)
def test_texts_contain_no_banned_term(source: str) -> None:
    files = [
        file
        for file in (ROOT / source).rglob("*")
        if file.suffix in {".py", *TEXT_FILES} and file.is_file() and file not in EXEMPT
    ]
    assert files
    found = {str(file.relative_to(ROOT)): banned_terms_in(file) for file in files}
    assert {file: terms for file, terms in found.items() if terms} == {}


@pytest.mark.parametrize(
    ("name", "content"),
    [
        ("errors.py", 'x = 1\ntitle = f"须由另一名官" f"员审批{x}"\n'),
        ("notice.md", "# 待审批\n须由另一名官员审批。\n"),
    ],
)
def test_banned_term_is_reported_with_its_line_and_replacement(
    tmp_path: Path, name: str, content: str
) -> None:
    (tmp_path / name).write_text(content, "utf-8")
    assert banned_terms_in(tmp_path / name) == [f"{name}:2: write 工作人员 instead of 官员"]


def page_texts() -> Iterator[str]:
    with CATALOGUE.open("rb") as po:
        messages = [message for message in read_po(po) if message.id]
    for message in messages:
        texts = (
            (*message.id, *message.string) if message.pluralizable else (message.id, message.string)
        )
        yield from (re.sub(r"%\(\w+\)", "", text) for text in texts)


def template_texts(source: str) -> Iterator[str]:
    """Yield the text of a Jinja template, and its string literals except identifiers."""
    tree = Environment(autoescape=True).parse(source)
    written = " ".join(node.data for node in tree.find_all(nodes.TemplateData))
    yield from re.sub(r"<[^>]*>", "", written).splitlines()
    literals = (str(node.value) for node in tree.find_all(nodes.Const))
    yield from (text for text in literals if not re.fullmatch(r"[a-z0-9_./-]*", text))


def notice_texts() -> Iterator[str]:
    for file in (ROOT / "services/notifications/templates").glob("*.md"):
        yield from template_texts(re.sub(r"(?m)^category: .*", "", file.read_text("utf-8")))


def error_texts(base: type[Refusal] = Refusal) -> Iterator[str]:
    openapi_documents()  # imports the error classes of all services
    for error in base.__subclasses__():
        explanation = re.sub("``.+?``", "", (error.__doc__ or "").partition("\n\n")[0])
        yield from (" ".join(explanation.split()), error.zh, *error.title, *(error.who_can or ()))
        yield from (text for reason in error.reasons.values() for text in reason)
        yield from error_texts(error)


@pytest.mark.parametrize("texts", [page_texts, notice_texts, error_texts])
def test_users_read_no_jargon(texts: Callable[[], Iterator[str]]) -> None:
    found = list(texts())
    assert found
    assert [text for text in found if JARGON.search(text)] == []


def test_jargon_is_found_in_the_texts_of_a_template_but_not_in_its_identifiers() -> None:
    source = """<th id="docket">Docket {{ 'By the organ' if by == 'organ' else docket }}</th>"""
    found = [text.strip() for text in template_texts(source) if JARGON.search(text)]
    assert found == ["Docket", "By the organ"]
