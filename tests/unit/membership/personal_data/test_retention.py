"""Retention periods include their last day and apply only once the association sets them."""

from datetime import date

import pytest

from services.membership.personal_data.domain.held import (
    DataLocation,
    HeldData,
    has_retention_periods,
    is_past_retention,
    is_past_retention_and_grace,
)
from shared.kernel.personal import PlaceKind
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Rulebook, RuleDefinition
from shared.kernel.time_limits import Term

FAR = date(2099, 1, 1)


def personal_data(kind: str, over_on: date | None = date(2026, 1, 31)) -> HeldData:
    place = DataLocation(PlaceKind(kind), "id")
    return HeldData(place=place, path="", unit_zh="", unit_en="", values={}, over_on=over_on)


def with_retention_period(key: str, months: int = 1) -> Rulebook:
    entry = RuleDefinition(key, Term(months=months), "18", "house")
    return Rulebook(2, (*REFERENCE_RULEBOOK.entries.values(), entry))


def test_no_retention_period_is_set_by_default() -> None:
    assert not has_retention_periods(REFERENCE_RULEBOOK)
    assert not is_past_retention(personal_data("contact"), REFERENCE_RULEBOOK, FAR)


@pytest.mark.parametrize(
    ("key", "kinds"),
    [
        ("keeping.applications", ["application"]),
        ("keeping.representatives", ["mandate", "invitation"]),
        ("keeping.contacts", ["contact"]),
    ],
)
def test_retention_period_applies_only_to_its_kinds_of_data(key: str, kinds: list[str]) -> None:
    rulebook, every = (
        with_retention_period(key),
        ("application", "mandate", "invitation", "contact"),
    )
    assert has_retention_periods(rulebook)
    assert [
        kind for kind in every if is_past_retention(personal_data(kind), rulebook, FAR)
    ] == kinds


def test_data_is_retained_through_the_last_day_and_while_in_use() -> None:
    rulebook = with_retention_period("keeping.contacts")
    assert not is_past_retention(personal_data("contact"), rulebook, date(2026, 2, 28))
    assert is_past_retention(personal_data("contact"), rulebook, date(2026, 3, 1))
    assert not is_past_retention(personal_data("contact", over_on=None), rulebook, FAR)


def test_new_or_shorter_retention_has_a_grace_period_but_longer_applies_at_once() -> None:
    month, year = (
        with_retention_period("keeping.contacts"),
        with_retention_period("keeping.contacts", months=12),
    )
    contact, today = personal_data("contact"), date(2026, 6, 1)
    assert not is_past_retention_and_grace(contact, [REFERENCE_RULEBOOK, month], today)
    assert not is_past_retention_and_grace(contact, [year, month], today)
    assert not is_past_retention_and_grace(contact, [month, year], today)
    assert is_past_retention_and_grace(contact, [month], today)
    assert is_past_retention_and_grace(contact, [year, month], FAR)
