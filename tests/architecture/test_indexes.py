"""Rows of a growing table are found through an index. Without one, a subquery scans the table for each outer row."""

from collections import defaultdict
from collections.abc import Iterator
from importlib import import_module

from sqlalchemy import (
    BinaryExpression,
    ClauseElement,
    Column,
    Select,
    Table,
    UniqueConstraint,
    exists,
)
from sqlalchemy.sql import operators, visitors

from services.membership.register.tables import mandates, periods
from tests.architecture.source_code import SERVICES, declared, module_name, sources

SMALL_TABLES = {"bulletins", "interpretations", "mergers", "officers", "proposals", "recusals"}
"""Tables that get at most a few dozen rows a year, however many members there are."""

UNINDEXED_FOREIGN_KEYS = {
    "mandates.period_id": "queries name the member too, and periods are never deleted",
}

OUTER_COLUMNS = {
    "electors.period_id": "the value by which a correlated subquery looks up a period",
    "replies.member_id": "the value by which correlated subqueries look up what the member owes",
}

COMPARISONS = {operators.eq, operators.lt, operators.le, operators.gt, operators.ge}


def leading_columns(table: Table) -> set[str]:
    """Return the name of the first column of each index."""
    keys = [one for one in table.constraints if isinstance(one, UniqueConstraint)]
    return {
        one.columns[0].name for one in (table.primary_key, *keys, *table.indexes) if one.columns
    }


def test_each_foreign_key_of_a_growing_table_has_an_index() -> None:
    unindexed = {
        f"{table.name}.{key.column_keys[0]}"
        for service in SERVICES
        for metadata in declared(service).tables
        for table in metadata.tables.values()
        for key in table.foreign_key_constraints
        if table.name not in SMALL_TABLES and key.column_keys[0] not in leading_columns(table)
    }
    assert unindexed == set(UNINDEXED_FOREIGN_KEYS)


def compared_columns(condition: ClauseElement) -> Iterator[Column]:
    """Yield the columns on either side of a comparison, leaving out subqueries."""
    if isinstance(condition, BinaryExpression) and condition.operator in COMPARISONS:
        yield from (one for one in (condition.left, condition.right) if isinstance(one, Column))
    for child in condition.get_children():
        if not isinstance(child, Select):
            yield from compared_columns(child)


def unindexed_lookups(expression: ClauseElement) -> Iterator[str]:
    """Yield the id columns that a SELECT compares without comparing an indexed column of the same table."""
    for query in (one for one in visitors.iterate(expression) if isinstance(one, Select)):
        names = defaultdict(set)
        for column in compared_columns(query):
            names[column.table].add(column.name)
        for source, compared in names.items():
            table = getattr(source, "element", source)
            is_growing = isinstance(table, Table) and table.name not in SMALL_TABLES
            if is_growing and compared.isdisjoint(leading_columns(table)):
                yield from (f"{table.name}.{name}" for name in compared if name.endswith("_id"))


def test_queries_look_up_ids_through_an_index() -> None:
    """Checks the SQLAlchemy expressions that are module constants, but not SQL in plain text."""
    found = {
        lookup: f"{module_name(file)}.{name}"
        for file in sources("shared", "services")
        if "sqlalchemy" in file.read_text(encoding="utf-8")
        for name, value in vars(import_module(module_name(file))).items()
        if isinstance(value, ClauseElement)
        for lookup in unindexed_lookups(value)
    }
    assert found.keys() == OUTER_COLUMNS.keys(), found


def test_lookup_without_an_index_is_detected() -> None:
    by_period = exists().where(mandates.c.period_id == periods.c.id)
    by_member = by_period.where(mandates.c.member_id == periods.c.member_id)
    assert list(unindexed_lookups(by_period)) == ["mandates.period_id"]
    assert list(unindexed_lookups(by_member)) == []
