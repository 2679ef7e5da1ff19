"""Files have at most 650 lines of code, functions at most 60. Blank lines, comments and docstrings do not count."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.architecture.source_code import SOURCE_PACKAGES, sources, tree_of

MAX_FILE_LINES = 650
MAX_FUNCTION_LINES = 60


def statements_in(parent: ast.AST) -> Iterator[ast.AST]:
    """Yield the statements at any depth. Unlike ``ast.walk``, skip the expressions, which are most of a tree."""
    for node in ast.iter_child_nodes(parent):
        if not isinstance(node, ast.expr):
            yield node
            yield from statements_in(node)


def code_lines(file: Path) -> set[int]:
    """Return the numbers of the lines that are not blank, a comment or part of a docstring."""
    lines = enumerate(file.read_text(encoding="utf-8").split("\n"), start=1)
    numbers = {number for number, line in lines if line.strip()[:1] not in ("", "#")}

    for node in statements_in(tree_of(file)):
        match node:
            case ast.Expr(ast.Constant(str())):
                numbers -= lines_of(node)
    return numbers


def lines_of(node: ast.stmt) -> set[int]:
    return set(range(node.lineno, node.end_lineno + 1))


def is_plainly_short(source: str) -> bool:
    """Tell without parsing that the file and each top-level definition are within the limits, comments included."""
    definitions = re.split(r"^(?=class |def |async def )", source, flags=re.MULTILINE)
    lengths = [len(list(filter(None, text.split("\n")))) for text in definitions]
    return sum(lengths) <= MAX_FILE_LINES and max(lengths) <= MAX_FUNCTION_LINES


def too_long(file: Path) -> Iterator[str]:
    """Yield ``file`` and each of its functions if they exceed the line limits."""
    if is_plainly_short(file.read_text(encoding="utf-8")):
        return

    code = code_lines(file)
    if len(code) > MAX_FILE_LINES:
        yield str(file)

    for node in statements_in(tree_of(file)):
        is_function = isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef)
        if is_function and len(code & lines_of(node)) > MAX_FUNCTION_LINES:
            yield f"{file}: {node.name}"


def test_no_file_or_function_is_too_long() -> None:
    found = [name for file in sources(*SOURCE_PACKAGES, "tests") for name in too_long(file)]
    assert found == [], "split a file by job, and a function into named steps; do not pack lines"


@pytest.mark.parametrize(
    ("source", "violations"),
    [
        ("x = 1\n" * 650, 0),
        ("x = 1\n" * 651, 1),
        ("def f():\n" + "    x = 1\n" * 59, 0),
        ("async def f():\n" + "    x = 1\n" * 60, 1),
        ("class C:\n  def f():\n" + "    x = 1\n" * 60, 1),
        ('x = 1\n"""A\ndocstring."""\n\n# A comment.\n' * 650, 0),
        ('def f():\n    """A docstring."""\n' + "\n    # A comment.\n    x = 1\n" * 59, 0),
        ('def f():\n    x = """\n' + "SQL\n" * 58 + '"""\n', 1),
    ],
    ids=[
        "longest file",
        "file too long",
        "longest function",
        "function too long",
        "method",
        "documented file",
        "documented function",
        "long string",
    ],
)
def test_the_limits_are_exact(source: str, violations: int, tmp_path: Path) -> None:
    (tmp_path / "planted.py").write_text(source)
    assert len(list(too_long(tmp_path / "planted.py"))) == violations
