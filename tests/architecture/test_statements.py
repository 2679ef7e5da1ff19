"""SQL statements are built once, not per call: as plain text, as constants, or in cached functions.

SQLAlchemy computes the cache key of a statement object once. Building a large expression for each call takes longer
than running it.
"""

import ast
from enum import Enum
from importlib import import_module
from types import NoneType, UnionType
from typing import Any, get_args, get_origin, get_type_hints

from sqlalchemy import Executable, Table

from tests.architecture.source_code import ROOT, containing, module_name, sources, tree_of
from tests.architecture.sql_in_code import running_statements, statements_run

FILES = containing("@cache", containing("sqlalchemy", sources("shared", "services")))
BOUNDED_TYPES = (bool, Enum, NoneType, Table, frozenset)


def cached_functions(tree: ast.AST) -> set[str]:
    """The names of the functions in ``tree`` with the decorator ``cache``."""
    return {
        node.name
        for node in ast.walk(tree)
        if isinstance(node, ast.FunctionDef)
        and any(isinstance(d, ast.Name) and d.id == "cache" for d in node.decorator_list)
    }


CACHED = {name for file in FILES for name in cached_functions(tree_of(file))}


def is_built_once(statement: ast.expr) -> bool:
    """True for plain text, a constant, a choice between them, and the result of a cached function."""
    if isinstance(statement, ast.Constant | ast.JoinedStr | ast.BinOp):
        return isinstance(statement, ast.Constant)
    if isinstance(statement, ast.IfExp):
        return is_built_once(statement.body) and is_built_once(statement.orelse)
    if isinstance(statement, ast.Call):
        return ast.unparse(statement.func).rpartition(".")[2] in CACHED
    return ast.unparse(statement).rpartition(".")[2].isupper()


def unbounded_parameter_types(function: Any) -> list[Any]:
    """Return the parameter types of a cached statement builder that allow an unbounded number of values."""
    hints = get_type_hints(function.__wrapped__)
    made = hints.pop("return")
    if not issubclass(get_origin(made) or made, Executable):
        return []
    kinds = [k for hint in hints.values() for k in classes_in_hint(hint)]
    return [kind for kind in kinds if not issubclass(kind, BOUNDED_TYPES)]


def classes_in_hint(hint: Any) -> list[type]:
    """The classes in a type hint."""
    if isinstance(hint, UnionType):
        return list(get_args(hint))
    return [get_origin(hint) or hint]


def test_no_statement_is_built_per_call() -> None:
    built = [
        f"{file.relative_to(ROOT)}:{statement.lineno}"
        for file in running_statements("services", "shared/db", "shared/stores", "shared/messaging")
        for statement, _ in statements_run(tree_of(file))
        if not is_built_once(statement)
    ]
    assert built == []


def test_cached_statements_do_not_depend_on_values() -> None:
    """Otherwise the cache would grow with every new value."""
    cached = {
        name: values
        for file in FILES
        for name in cached_functions(tree_of(file))
        if (values := unbounded_parameter_types(getattr(import_module(module_name(file)), name)))
    }
    assert cached == {}


def test_a_statement_built_per_call_is_detected() -> None:
    source = "tx.row(select(t).where(t.c.id == id)); db.rows(found); db.rows(_ALL)"
    found = [is_built_once(statement) for statement, _ in statements_run(ast.parse(source))]
    assert found == [False, False, True]


def test_interpolated_or_concatenated_sql_is_detected() -> None:
    source = 'tx.row("SELECT :id", id=1); tx.row(f"SELECT {ID}"); tx.row("SELECT " + ID)'
    found = [is_built_once(statement) for statement, _ in statements_run(ast.parse(source))]
    assert found == [True, False, False]
