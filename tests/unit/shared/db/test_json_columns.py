"""Domain values in JSON columns."""

from dataclasses import dataclass
from datetime import UTC, date, datetime
from typing import Any

import pytest
from sqlalchemy.engine.default import DefaultDialect

from shared.db.base import ValueJson
from shared.kernel.actor import Scope, Subject
from shared.kernel.ratio import Ratio
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Basis, RuleDefinition
from shared.kernel.time_limits import Term

ANN, BOB = Subject("https://id.example", "ann"), Subject("https://id.example", "bob")


@dataclass(frozen=True, slots=True)
class Order:
    """A value with a field of each supported type."""

    by: Subject
    scope: Scope
    on: date
    at: datetime
    basis: Basis | None = None
    notes: tuple[str, ...] = ()


ORDER = Order(ANN, Scope.VOTE, date(2026, 2, 28), datetime(2026, 2, 28, 16, 0, 0, 1, UTC))


def _round_trip(kind: Any, value: Any) -> Any:
    """Serialize ``value`` for a JSON column and return the deserialized result."""
    column, dialect = ValueJson(kind), DefaultDialect()
    write, read = column.bind_processor(dialect), column.result_processor(dialect, None)
    assert write is not None
    assert read is not None
    return read(write(value))


@pytest.mark.parametrize(
    ("kind", "value"),
    [
        (Order, ORDER),
        (Order, Order(BOB, Scope.ALL, ORDER.on, ORDER.at, Basis("a", "27", 1), ("x", "y"))),
        (list[Order], [ORDER, ORDER]),
        (tuple[Order, ...], (ORDER,)),
        (frozenset[Subject], frozenset({ANN, BOB})),
        (Ratio | Term, Ratio(2, 3, of="voting_term")),
        (Ratio | Term, Term(days=30)),
        (Ratio | Term, Term()),
        (tuple[RuleDefinition, ...], tuple(REFERENCE_RULEBOOK.entries.values())),
    ],
)
def test_value_is_read_back_with_its_types(kind: Any, value: Any) -> None:
    read = _round_trip(kind, value)
    assert read == value
    assert type(read) is type(value)


def test_none_is_stored_as_null() -> None:
    write = ValueJson(Order).bind_processor(DefaultDialect())
    assert write is not None
    assert write(None) is None


def test_reading_invalid_json_raises() -> None:
    read = ValueJson(Order).result_processor(DefaultDialect(), None)
    assert read is not None
    with pytest.raises(ValueError, match="sub"):
        read('{"by": {"issuer": "https://id.example"}}')
