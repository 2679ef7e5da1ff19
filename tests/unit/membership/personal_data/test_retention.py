"""Retention periods include their last day and apply only once the association sets them."""

from datetime import date

import pytest

from services.membership.personal_data.domain import (
    Held,
    Place,
    has_terms,
    is_outdated,
    is_outdated_after_grace,
)
from shared.kernel.personal import PlaceKind
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Entry, Rulebook
from shared.kernel.terms import Term

FAR = date(2099, 1, 1)


def held(kind: str, over_on: date | None = date(2026, 1, 31)) -> Held:
    place = Place(PlaceKind(kind), "id")
    return Held(place=place, path="", unit_zh="", unit_en="", values={}, over_on=over_on)


def with_term(key: str, months: int = 1) -> Rulebook:
    entry = Entry(key, Term(months=months), "18", "house")
    return Rulebook(2, (*REFERENCE_RULEBOOK.entries.values(), entry))


def test_no_term_is_set_at_first() -> None:
    assert not has_terms(REFERENCE_RULEBOOK)
    assert not is_outdated(held("contact"), REFERENCE_RULEBOOK, FAR)


@pytest.mark.parametrize(
    ("key", "kinds"),
    [
        ("keeping.applications", ["application"]),
        ("keeping.representatives", ["mandate", "invitation"]),
        ("keeping.contacts", ["contact"]),
    ],
)
def test_a_term_applies_only_to_its_kinds(key: str, kinds: list[str]) -> None:
    rulebook, every = with_term(key), ("application", "mandate", "invitation", "contact")
    assert has_terms(rulebook)
    assert [kind for kind in every if is_outdated(held(kind), rulebook, FAR)] == kinds


def test_data_stay_on_the_last_day_and_while_they_are_in_use() -> None:
    rulebook = with_term("keeping.contacts")
    assert not is_outdated(held("contact"), rulebook, date(2026, 2, 28))
    assert is_outdated(held("contact"), rulebook, date(2026, 3, 1))
    assert not is_outdated(held("contact", over_on=None), rulebook, FAR)


def test_a_new_or_shorter_term_waits_for_the_grace_and_a_longer_one_holds_at_once() -> None:
    month, year = with_term("keeping.contacts"), with_term("keeping.contacts", months=12)
    contact, today = held("contact"), date(2026, 6, 1)
    assert not is_outdated_after_grace(contact, [REFERENCE_RULEBOOK, month], today)
    assert not is_outdated_after_grace(contact, [year, month], today)
    assert not is_outdated_after_grace(contact, [month, year], today)
    assert is_outdated_after_grace(contact, [month], today)
    assert is_outdated_after_grace(contact, [year, month], FAR)
