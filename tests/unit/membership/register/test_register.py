"""The register's hash chain head, and the dates for which the register can be queried."""

from datetime import UTC, date, datetime

import pytest

from services.membership.register.domain.register import (
    NO_MEMBERS_YET,
    RegisterHead,
    empty_register_message,
)
from services.membership.register.errors import DayInTheFuture
from shared.contracts.membership import RepresentativeRemoved
from shared.kernel.chain import EMPTY_HEAD
from tests.unit.membership.examples import TODAY


def test_the_head_hash_matches_the_hash_computed_from_the_published_event() -> None:
    event = RepresentativeRemoved(
        member_id="mem_" + "0" * 32,
        register_version=1,
        register_head=EMPTY_HEAD,
        salt="0" * 32,
        recorded_at=datetime(2026, 3, 10, 4, 0, tzinfo=UTC),
        representative_id="rep_1",
        period_id="per_1",
        removed_at=datetime(2026, 3, 10, 4, 0, tzinfo=UTC),
    )
    change = event.model_dump(mode="json", exclude={"register_head"})
    assert RegisterHead().next(change) == RegisterHead(1, event.head_after(EMPTY_HEAD))


@pytest.mark.parametrize("version", [0, 1, 3])
def test_a_change_must_have_the_next_version(version: int) -> None:
    with pytest.raises(ValueError, match="next register version"):
        RegisterHead(1, "a" * 64).next({"register_version": version})


def test_a_future_day_is_refused() -> None:
    with pytest.raises(DayInTheFuture) as refusal:
        empty_register_message(date(2026, 3, 11), first_change_on=TODAY, today=TODAY)
    assert refusal.value.facts == {"latest_on": "2026-03-10"}


@pytest.mark.parametrize(
    ("as_of", "first_change_on", "explained"),
    [
        (date(1999, 1, 1), date(2026, 3, 1), True),
        (date(2026, 2, 28), date(2026, 3, 1), True),
        (date(2026, 3, 1), date(2026, 3, 1), False),
        (TODAY, date(2026, 3, 1), False),
        (TODAY, None, True),
    ],
)
def test_an_empty_register_before_the_first_change_is_explained(
    as_of: date, first_change_on: date | None, explained: bool
) -> None:
    why = empty_register_message(as_of, first_change_on=first_change_on, today=TODAY)
    assert why == (NO_MEMBERS_YET if explained else None)
