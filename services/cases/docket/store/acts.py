"""What is said in each action, as JSON in ``docket_entries.details`` and in requests."""

from collections.abc import Mapping
from dataclasses import fields
from typing import Any, TypeVar

from services.cases.docket.domain.acts import (
    INPUT_TYPES,
    ActionInput,
    Answer,
    Conduct,
    Decision,
    Reconsideration,
)
from services.cases.docket.domain.lifecycle import Action, procedure_of
from shared.db.base import ValueJson

S = TypeVar("S")
_JSON = {kind: ValueJson(kind) for kind in (ActionInput, Conduct, *INPUT_TYPES.values())}
_RARE: Mapping[type[ActionInput], tuple[str, ...]] = {
    Answer: ("provisions", "measure"),
    Decision: ("findings",),
    Reconsideration: ("findings", "measure", "effective_on"),
}
"""Left out while they are empty. A reader of the docket would take them for "no findings" and "no measure"."""


def as_json(payload: ActionInput) -> dict[str, Any]:
    """The fields as JSON values."""
    values: dict[str, Any] = _JSON[type(payload)].json_of(payload)
    rare = _RARE.get(type(payload), ())
    return {name: value for name, value in values.items() if value or name not in rare}


def action_in(stored: str, details: Mapping[str, Any] | None) -> Action:
    """The action of a stored entry. See ``STORED_AS``."""
    return Action.REOPENING if details and details.get("reopens") else Action(stored)


def payload_in(matter_id: str, action: Action, details: Mapping[str, Any] | None) -> ActionInput:
    """What an entry says. ``details``: as stored."""
    kind = INPUT_TYPES.get((procedure_of(matter_id), action), ActionInput)
    payload: ActionInput = _JSON[kind].value_of(details or {})
    return payload


def filled(kind: type[S], sent: Mapping[str, Any]) -> S:
    """Fill a class of ``domain.acts`` with the fields of a request. Raises TypeError if it has no such field."""
    if unknown := sent.keys() - {field.name for field in fields(kind)}:  # type: ignore[arg-type]  # a dataclass
        raise TypeError(f"{kind.__name__} has no {sorted(unknown)}")
    made: S = _JSON[kind].value_of(sent)
    return made
