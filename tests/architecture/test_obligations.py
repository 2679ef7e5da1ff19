"""The tests that docs/reference/obligations.md cites exist, and ``make check`` runs them."""

import re
from importlib import import_module

import pytest

from tests.architecture.source_code import ROOT, module_name

PAGE = (ROOT / "docs/reference/obligations.md").read_text(encoding="utf-8")
CITED = sorted(set(re.findall(r"`([\w/]+\.py)::(test_\w+)`", PAGE)))
NOT_IN_CHECK = {"soak", "deploy"}


def marks_of(holder):
    marks = getattr(holder, "pytestmark", [])
    return {mark.name for mark in (marks if isinstance(marks, list) else [marks])}


def test_every_procedure_cites_a_test_by_name():
    rows = re.findall(r"^\| \d.*", PAGE.partition("## Procedures")[2], re.MULTILINE)

    assert rows
    assert [row for row in rows if "::test_" not in row] == []


@pytest.mark.parametrize(("file", "name"), CITED)
def test_a_cited_test_runs_in_make_check(file, name):
    module = import_module(module_name(ROOT / "tests" / file))

    marks = marks_of(module) | marks_of(getattr(module, name))

    assert marks.isdisjoint(NOT_IN_CHECK)
