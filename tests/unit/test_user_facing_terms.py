"""Texts of the API services, the shared code and the deployment tools use the terms of docs/reference/glossary.md."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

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

SOURCES = [
    *(f"services/{name}" for name in ("amendments", "cases", "membership", "notifications")),
    "shared",
    "deploy",
]
CONVENTION = ROOT / "services/amendments/convention/summary.json"
"""The convention has its own vocabulary, and changes only by amendment."""

TEXT_FILES = {".md", ".html", ".json", ".conf", ".txt", ""}


def texts_of(file: Path) -> Iterator[tuple[int, str]]:
    """Yield the string literals of a Python file, or the lines of another text file, with their line numbers."""
    if file.suffix == ".py":
        for node in ast.walk(ast.parse(file.read_text("utf-8"))):
            if isinstance(node, ast.Constant) and isinstance(node.value, str):
                yield node.lineno, node.value
    elif file.suffix in TEXT_FILES:
        yield from enumerate(file.read_text("utf-8").splitlines(), start=1)


def banned_terms_in(file: Path) -> list[str]:
    return [
        f"{file.name}:{line}: write {PREFERRED[term]} instead of {term}"
        for line, text in texts_of(file)
        for term in re.findall("|".join(PREFERRED), text)
    ]


@pytest.mark.parametrize("source", SOURCES)
def test_texts_contain_no_banned_term(source: str) -> None:
    files = [file for file in (ROOT / source).rglob("*") if file.is_file() and file != CONVENTION]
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
