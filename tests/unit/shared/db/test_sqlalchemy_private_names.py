"""An upgrade of SQLAlchemy that removes a private name fails here first."""

import pytest
from sqlalchemy import Column, MetaData, Table, Text, bindparam, select
from sqlalchemy.engine.result import SimpleResultMetaData

from shared.db.statements import Prepared, order_of

PAGE = "docs/decisions/0017-private-names-of-sqlalchemy.md says what to do"


def test_sqlalchemy_has_the_private_names_that_statements_need() -> None:
    units = Table("units", MetaData(), Column("id", Text), Column("name", Text))
    statement = select(units).where(units.c.id.in_(["a", "b"]), units.c.name == bindparam("name"))
    try:
        Prepared(statement)
        (order,) = order_of(statement.order_by(units.c.name))
        places = SimpleResultMetaData(["id", "name"])._key_to_index
    except (AttributeError, TypeError, ValueError) as fault:
        pytest.fail(f"{fault}: {PAGE}")
    assert order is units.c.name, PAGE
    assert places["name"] == 1, PAGE
