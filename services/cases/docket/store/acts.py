"""Converts action payloads to and from the JSON in ``docket_entries.details`` and in requests."""

from collections.abc import Mapping
from dataclasses import fields
from typing import Any

from services.cases.docket.domain.acts import (
    INPUT_TYPES,
    ActionInput,
    Answer,
    CommitmentReport,
    Conduct,
    Decision,
    ErrorMark,
    Offer,
    Reconsideration,
    RecordedAnswer,
    Reopening,
    Statement,
)
from services.cases.docket.domain.lifecycle import Action
from services.cases.docket.domain.papers import IssuedDates
from services.cases.docket.domain.procedures import ASSESSMENT, DISPUTE, procedure_of
from shared.db.base import ValueJson

_JSON = {
    kind: ValueJson(kind)
    for kind in (
        ActionInput,
        CommitmentReport,
        Conduct,
        ErrorMark,
        IssuedDates,
        RecordedAnswer,
        *INPUT_TYPES.values(),
    )
}
_OMIT_IF_EMPTY: Mapping[type[ActionInput], tuple[str, ...]] = {
    Answer: ("provisions", "measure"),
    CommitmentReport: ("postpone_to", "postponed_from"),
    Decision: ("findings",),
    Reconsideration: ("findings", "measure", "effective_on"),
    Offer: ("commitments",),
    Reopening: ("precedes_delivery",),
    Statement: ("received_on", "stay"),
}
"""Payload fields that are omitted from the JSON when empty.

Readers of the docket would otherwise misread them as "no findings" and "no measure".
"""


def as_json(payload: ActionInput) -> dict[str, Any]:
    """Serialize an action payload to a JSON-compatible dict."""
    values: dict[str, Any] = _JSON[type(payload)].json_of(payload)
    optional_fields = _OMIT_IF_EMPTY.get(type(payload), ())
    return {name: value for name, value in values.items() if value or name not in optional_fields}


def dates_as_details(dates: IssuedDates) -> dict[str, Any]:
    """Return the details in which a paper's entry stores its dates."""
    return {"as_issued": _JSON[IssuedDates].json_of(dates)}


def action_in(stored: str, details: Mapping[str, Any] | None) -> Action:
    """Return the real action of a stored docket entry, reversing the ``STORED_AS`` mapping."""
    return Action.REOPENING if details and details.get("reopens") else Action(stored)


def payload_in(matter_id: str, action: Action, details: Mapping[str, Any] | None) -> ActionInput:
    """Deserialize the stored ``details`` of a docket entry into the payload class of its action."""
    kind = INPUT_TYPES.get((procedure_of(matter_id), action), ActionInput)
    if details and "letter_in_error" in details:
        kind = ErrorMark
    elif details and "received_on" in details and procedure_of(matter_id) is ASSESSMENT:
        kind = RecordedAnswer
    elif details and "watched_day" in details and procedure_of(matter_id) is DISPUTE:
        kind = CommitmentReport
    payload: ActionInput = _JSON[kind].value_of(details or {})
    return payload


def build_payload[S](kind: type[S], request_fields: Mapping[str, Any]) -> S:
    """Build an instance of the ``domain.acts`` class ``kind`` from request fields. Raises ``TypeError`` for unknown
    fields.
    """
    if unknown := request_fields.keys() - {field.name for field in fields(kind)}:  # type: ignore[arg-type]  # a dataclass
        raise TypeError(f"{kind.__name__} has no {sorted(unknown)}")
    instance: S = _JSON[kind].value_of(request_fields)
    return instance
