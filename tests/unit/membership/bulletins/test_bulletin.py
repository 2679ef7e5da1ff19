"""Scheduling and contents of bulletins, the published lists of register changes."""

from dataclasses import fields
from datetime import date

import pytest

from services.membership.bulletins.domain.editions import (
    Edition,
    Movement,
    MovementKind,
    compose_edition,
    due_editions,
    edition_corrected_by,
)
from services.membership.bulletins.errors import EditionUnknown
from services.membership.register.domain.register import RegisterHead
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from shared.kernel.time_limits import Term

MONTHLY = REFERENCE_RULEBOOK.term("bulletin.period")
JANUARY = (date(2026, 1, 1), date(2026, 1, 31))
FEBRUARY = (date(2026, 2, 1), date(2026, 2, 28))


@pytest.mark.parametrize(
    ("last_to_day", "today", "due"),
    [
        (None, date(2026, 1, 31), []),
        (None, date(2026, 2, 1), [JANUARY]),
        (None, date(2026, 3, 1), [JANUARY, FEBRUARY]),
        (JANUARY[1], date(2026, 2, 28), []),
        (JANUARY[1], date(2026, 3, 20), [FEBRUARY]),
        (date(2025, 12, 31), date(2026, 3, 20), [JANUARY, FEBRUARY]),
    ],
)
def test_an_edition_is_due_for_every_month_that_has_ended(
    last_to_day: date | None, today: date, due: list[tuple[date, date]]
) -> None:
    editions = due_editions(
        first_change_on=date(2026, 1, 15), last_to_day=last_to_day, today=today, period=MONTHLY
    )
    assert list(editions) == due


def test_no_edition_is_due_before_the_first_change() -> None:
    assert not list(
        due_editions(first_change_on=None, last_to_day=None, today=date(2026, 3, 1), period=MONTHLY)
    )


def test_the_rulebook_sets_the_period() -> None:
    (quarter,) = due_editions(
        first_change_on=date(2025, 11, 30),
        last_to_day=None,
        today=date(2026, 3, 1),
        period=Term(months=3),
    )

    assert quarter == (date(2025, 11, 1), date(2026, 1, 31))


def test_the_period_cannot_be_empty() -> None:
    with pytest.raises(ValueError, match="longer than zero days"):
        list(
            due_editions(
                first_change_on=date(2026, 1, 1),
                last_to_day=None,
                today=date(2026, 3, 1),
                period=Term(),
            )
        )


def movement(version: int, kind: MovementKind, on: date) -> Movement:
    """Build a register change for a sample unit."""
    return Movement(version, kind, on, f"mem_{version}", "甲公司", "A Co.")


@pytest.fixture
def edition() -> Edition:
    """January's edition. The previous edition ended with register version 5."""
    movements = [
        movement(9, MovementKind.CEASED, date(2026, 1, 31)),
        movement(7, MovementKind.JOINED, date(2026, 1, 1)),
        movement(8, MovementKind.JOINED, date(2026, 1, 1)),
        movement(6, MovementKind.RENAMED, date(2026, 1, 20)),
        movement(5, MovementKind.JOINED, date(2025, 12, 31)),
        movement(10, MovementKind.JOINED, date(2026, 2, 1)),
    ]
    return compose_edition(
        4, *JANUARY, movements, since=5, members_count=30, register=RegisterHead(10, "a" * 64)
    )


def test_edition_lists_the_changes_of_its_period_by_date_and_then_version(edition: Edition) -> None:
    assert [m.register_version for m in edition.movements] == [7, 8, 6, 9]


def test_edition_counts_the_changes_of_its_period_by_kind(edition: Edition) -> None:
    assert (edition.joined_count, edition.ceased_count, edition.renamed_count) == (2, 1, 1)


def test_an_ordinary_edition_is_not_an_erratum() -> None:
    edition = compose_edition(
        4, *JANUARY, [], since=5, members_count=30, register=RegisterHead(10, "a" * 64)
    )

    assert edition.erratum_of is None


def test_bulletin_omits_the_reason_for_a_termination() -> None:
    """The reason for a termination is not published (Art. 23, 28)."""
    assert [kind.value for kind in MovementKind] == ["joined", "ceased", "renamed"]
    assert not {field.name for field in fields(Movement)} & {"reason", "ending", "ground", "case"}


def test_an_erratum_to_an_erratum_corrects_the_original_edition() -> None:
    editions = {1: None, 2: None, 3: 1}
    assert edition_corrected_by(2, editions) == 2
    assert edition_corrected_by(3, editions) == 1
    with pytest.raises(EditionUnknown):
        edition_corrected_by(4, editions)
