"""Finds the calls that execute SQL, and the SQL strings that they execute."""

import ast
from collections.abc import Iterator
from dataclasses import dataclass
from importlib import import_module
from pathlib import Path

from sqlalchemy import TextClause, text

from tests.architecture.source_code import ROOT, containing, module_name, sources, tree_of

EXECUTING_METHODS = {"one", "row", "rows", "run", "value"}


@dataclass(frozen=True)
class SqlText:
    """An SQL string and its location in the source code.

    ``passed`` holds the names of the bind parameters in the call, or None if the call unpacks a dict.
    """

    place: str
    clause: TextClause
    passed: frozenset[str] | None


def statements_run(tree: ast.AST) -> Iterator[tuple[ast.expr, ast.Call]]:
    """Yield each statement in ``tree`` that a ``Reader`` or ``Transaction`` executes, together with the call."""
    for node in ast.walk(tree):
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and node.args:
            if node.func.attr in EXECUTING_METHODS and _is_reader(node.func.value):
                yield node.args[0], node
            elif node.func.attr == "page" and ast.unparse(node.args[0]).endswith("db"):
                yield node.args[1], node


def running_statements(*folders: str) -> list[Path]:
    """Return the files below ``folders`` in which ``statements_run`` can find anything."""
    return containing(rf"\.({'|'.join(EXECUTING_METHODS)}|page)\(", sources(*folders))


def texts_in(*folders: str) -> Iterator[SqlText]:
    """Yield the SQL strings that the files below ``folders`` execute, whether inline or defined as constants."""
    for file in running_statements(*folders):
        for statement, call in statements_run(tree_of(file)):
            names = frozenset(keyword.arg or "**" for keyword in call.keywords)
            for choice in _choices(statement):
                sql = _value_of(choice, module_name(file))
                if isinstance(sql, str | TextClause):
                    yield SqlText(
                        f"{file.relative_to(ROOT)}:{choice.lineno}",
                        text(sql) if isinstance(sql, str) else sql,
                        None if "**" in names else names,
                    )


def _is_reader(receiver: ast.expr) -> bool:
    return ast.unparse(receiver).rpartition(".")[2] in ("db", "reader", "tx", "_tx")


def _choices(statement: ast.expr) -> list[ast.expr]:
    if isinstance(statement, ast.IfExp):
        return [*_choices(statement.body), *_choices(statement.orelse)]
    return [statement]


def _value_of(statement: ast.expr, module: str) -> object:
    if isinstance(statement, ast.Name):
        return getattr(import_module(module), statement.id, None)
    return statement.value if isinstance(statement, ast.Constant) else None
