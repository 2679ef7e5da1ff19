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
from services.cases.docket.store.acts import as_json, build_payload, payload_in

CASE = f"cas_{'0' * 32}"


def test_stored_payload_is_loaded_as_the_input_class_of_its_action() -> None:
    stored = as_json(Decision("cancellation", date(2026, 10, 2)))
    assert stored == {"measure": "cancellation", "effective_on": "2026-10-02"}
    assert payload_in(CASE, Action.DECISION, stored) == Decision("cancellation", date(2026, 10, 2))
    assert payload_in(CASE, Action.NOTE, None) == ActionInput()


def test_a_reconsideration_names_a_measure_only_if_it_changes_one() -> None:
    assert as_json(Reconsideration("confirmed")).keys().isdisjoint({"measure", "findings"})
    assert as_json(Reconsideration("replaced", measure="none"))["measure"] == "none"


def test_fields_missing_from_old_entries_get_their_default() -> None:
    assert payload_in(CASE, Action.RESPONSE, {}) == Statement(complete=False)


def test_input_with_unknown_or_missing_fields_is_rejected() -> None:
    """Otherwise the field would be dropped silently, and the rules would not see it."""
    with pytest.raises(TypeError, match="remedy"):
        build_payload(Decision, {"measure": None, "remedy": "circular"})
    with pytest.raises(ValueError, match="until"):
        build_payload(Extension, {"deadline": "dispute.answer_term"})
