"""Store functions have precise return types. Use cases only pass a ``Row`` on to a response and never read its
columns.
"""

import ast
import re

import pytest

from tests.architecture.source_code import ROOT, SERVICES, layer_files, sources, tree_of

UNTYPED = re.compile(r"(?<!Row\[)\bAny\b")


def return_types(trees):
    """The return annotation of each public async function, by name."""
    return [
        (node.name, ast.unparse(node.returns))
        for tree in trees
        for node in ast.walk(tree)
        if isinstance(node, ast.AsyncFunctionDef) and not node.name.startswith("_")
    ]


def rows_read_in(tree, returning_rows):
    """Return the calls of the functions in ``returning_rows`` whose result is neither returned nor discarded."""
    passed_on = {node.value for node in ast.walk(tree) if isinstance(node, ast.Return | ast.Expr)}
    return [
        ast.unparse(node.value.func)
        for node in ast.walk(tree)
        if isinstance(node, ast.Await) and isinstance(node.value, ast.Call)
        if node not in passed_on
        if ast.unparse(node.value.func).rpartition(".")[2] in returning_rows
    ]


@pytest.mark.parametrize("name", SERVICES)
def test_use_cases_get_real_types_from_stores(name):
    service = ROOT / "services" / name
    shared = [
        file for file in sources("shared/db", "shared/stores") if file.name != "transaction.py"
    ]
    returned = return_types(map(tree_of, [*layer_files(service, "store"), *shared]))
    assert len(returned) > 50
    assert [function for function, type_ in returned if UNTYPED.search(type_)] == []
    typed = {function for function, type_ in returned if "Row[" not in type_}
    untyped = {function for function, _ in returned} - typed | {"row", "rows", "one"}
    read = {file: rows_read_in(tree_of(file), untyped) for file in layer_files(service, "usecases")}
    assert {file: calls for file, calls in read.items() if calls} == {}


def test_a_row_that_a_use_case_reads_is_found():
    code = """
async def use(tx):
    await store.get_row(tx)
    name = (await store.get_row(tx)).name
    return await store.get_row(tx)
"""
    assert rows_read_in(ast.parse(code), {"get_row"}) == ["store.get_row"]
