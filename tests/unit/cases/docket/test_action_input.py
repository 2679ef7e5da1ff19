"""JSON serialization of the input of docket actions."""

from datetime import date

import pytest

from services.cases.docket.domain.acts import (
    ActionInput,
    Decision,
    Extension,
    Reconsideration,
    Statement,
)
from services.cases.docket.domain.lifecycle import Action
from services.cases.docket.store.acts import as_json, filled, payload_in

CASE = f"cas_{'0' * 32}"


def test_what_is_stored_is_read_as_the_class_of_its_action() -> None:
    stored = as_json(Decision("cancellation", date(2026, 10, 2)))
    assert stored == {"measure": "cancellation", "effective_on": "2026-10-02"}
    assert payload_in(CASE, Action.DECISION, stored) == Decision("cancellation", date(2026, 10, 2))
    assert payload_in(CASE, Action.NOTE, None) == ActionInput()


def test_a_reconsideration_names_a_measure_only_if_it_changes_one() -> None:
    assert as_json(Reconsideration("confirmed")).keys().isdisjoint({"measure", "findings"})
    assert as_json(Reconsideration("replaced", measure="none"))["measure"] == "none"


def test_entries_from_before_a_field_existed_have_its_default() -> None:
    assert payload_in(CASE, Action.RESPONSE, {}) == Statement(complete=False)


def test_a_request_with_a_field_of_another_name_is_refused() -> None:
    """Otherwise the field would be dropped silently, and the rules would not see it."""
    with pytest.raises(TypeError, match="remedy"):
        filled(Decision, {"measure": None, "remedy": "circular"})
    with pytest.raises(ValueError, match="until"):
        filled(Extension, {"deadline": "dispute.answer_term"})
