"""No file imports a test file or a ``conftest.py``. Code that tests share belongs in ``tests/support``."""

import ast
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.architecture.source_code import ROOT, containing, sources, tree_of

IMPORT_FUNCTIONS = {"__import__", "import_module", "importorskip", "resolve_name"}


def strings_in(parent: ast.AST) -> Iterator[str]:
    for node in ast.walk(parent):
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            yield node.value


def imported_names(tree: ast.Module) -> Iterator[str]:
    """Yield the dotted names in import statements, in calls of import functions and in ``pytest_plugins``.

    A relative name starts with a dot. Names that are computed at run time are not found.
    """
    for node in ast.walk(tree):
        match node:
            case ast.Import(names=aliases):
                yield from (alias.name for alias in aliases)
            case ast.ImportFrom(module=module, names=aliases, level=level):
                origin = "." * level + (module or "")
                yield from (f"{origin}.{alias.name}" for alias in aliases)
            case ast.Call(ast.Name(name) | ast.Attribute(attr=name)) if name in IMPORT_FUNCTIONS:
                yield from strings_in(node)
            case ast.Assign([ast.Name("pytest_plugins")]) | ast.AnnAssign(
                ast.Name("pytest_plugins")
            ):
                yield from strings_in(node)


def is_in_test_file(dotted_name: str) -> bool:
    """Check whether this names a test file, a ``conftest.py`` or something in them.

    Names in other packages, such as the table ``test_clock``, do not count.
    """
    parts = dotted_name.replace(":", ".").split(".")
    is_below_tests = dotted_name.startswith(("tests.", "."))
    candidates = parts if is_below_tests else parts[:1]
    return any(part == "conftest" or part.startswith("test_") for part in candidates)


def forbidden_imports(file: Path) -> list[str]:
    return [name for name in imported_names(tree_of(file)) if is_in_test_file(name)]


def test_no_file_imports_a_test_file_or_a_conftest() -> None:
    violations = [
        f"{file.relative_to(ROOT)}: {name}"
        for file in containing(r"(?<!def )\btest_|conftest", sources("tests"))
        for name in forbidden_imports(file)
    ]
    assert violations == [], "move the shared code to tests/support"


@pytest.mark.parametrize(
    ("source", "violations"),
    [
        ("from tests.unit.test_votes import vote", 1),
        ("from tests.unit.test_votes import *", 1),
        ("from tests.unit import test_votes as votes", 1),
        ("import os, tests.unit.test_votes", 1),
        ("import test_votes", 1),
        ("from . import test_votes", 1),
        ("from ..unit.test_votes import vote", 1),
        ("from tests.conftest import postgres", 1),
        ("def vote(): import tests.unit.test_votes", 1),
        ("importlib.import_module('tests.unit.test_votes')", 1),
        ("__import__('tests.unit.test_votes')", 1),
        ("pytest.importorskip('tests.unit.test_votes')", 1),
        ("pkgutil.resolve_name('tests.conftest:postgres')", 1),
        ("pytest_plugins = ['tests.unit.test_votes']", 1),
        ("from tests.support.postgres import TestPostgres", 0),
        ("from shared.db.event_tables import test_clock", 0),
    ],
)
def test_each_form_of_import_is_checked(source: str, violations: int, tmp_path: Path) -> None:
    (tmp_path / "planted.py").write_text(source)
    assert len(forbidden_imports(tmp_path / "planted.py")) == violations
