"""The JSON schemas of a docket entry's ``details``, generated from the payload classes for the API reference."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from pydantic import TypeAdapter

from services.cases.docket.domain.acts import INPUT_TYPES
from services.cases.docket.domain.papers import IssuedDates
from shared.http.docs.json_schema import SCHEMAS, Schema, transform_objects, without_default
from shared.kernel.actor import Subject


@dataclass(frozen=True)
class Common:
    """Fields that the details of any entry can have, in addition to those of its action.

    ``document_number`` is the office's own number for the document that the entry issues. A ``reminder`` with
    ``watched_day`` reports on a dated commitment: ``words`` is its text, and ``is_done`` says whether it was met.
    With ``postpone_to``, it proposes or agrees to a new date, which applies from the entry that has ``postponed_from``.
    ``settlements`` and ``broken_terms`` quote an earlier dispute that a new matter follows. ``received_on`` marks a
    member's letter that a case officer recorded, and ``is_in_time`` says whether it arrived before its deadline ended.
    ``present_parties`` lists the parties to a dispute at the time of an offer. After a merger, ``party_order`` lists
    them in the order of their labels (Party A, Party B).
    ``merged_cases`` lists the merged cases whose statements a ``decision`` or ``reconsideration`` quotes. A
    ``reconsideration`` with ``lifted_before_effect`` lifts a cancellation that had not ended the membership. A ``note``
    with ``removed_decider`` names the officer whose assignment ended because another case was merged into this one.
    An entry that issues a paper to the respondent, and a ``tip``, have their dates in ``as_issued``, unless a release up to 0.5.0 made it.
    ``names_cleared_member`` is the choice of the officer who published or corrected a result.

    A ``reminder`` with ``letter_in_error`` marks the recorded letter with that entry number as entered in error.
    ``letter_action``, ``letter_received_on`` and ``letter_recorded_at`` describe the letter.
    """

    document_number: str | None = None
    watched_day: str | None = None
    words: str | None = None
    is_done: bool | None = None
    settlements: Sequence[str] = ()
    broken_terms: Sequence[str] = ()
    present_parties: Sequence[str] = ()
    received_on: date | None = None
    is_in_time: bool | None = None
    merged_cases: Sequence[str] = ()
    party_order: Sequence[str] = ()
    letter_in_error: int | None = None
    letter_action: str | None = None
    letter_received_on: date | None = None
    letter_recorded_at: datetime | None = None
    lifted_before_effect: bool | None = None
    removed_decider: Subject | None = None
    as_issued: IssuedDates | None = None
    names_cleared_member: bool | None = None
    postpone_to: date | None = None
    postponed_from: date | None = None


def _reference(kind: type) -> dict[str, str]:
    return {"$ref": f"{SCHEMAS}{kind.__name__}Details"}


def add_details_references(schema: Schema) -> None:
    """Add ``x-details`` to the schema of ``details``: the schema for each kind of matter and action."""
    references: dict[str, Any] = {"*": {"*": _reference(Common)}}
    for (procedure, action), kind in INPUT_TYPES.items():
        references.setdefault(procedure.name, {})[action.value] = _reference(kind)
    schema["x-details"] = references


def details_schemas() -> dict[str, Schema]:
    """Return the schemas by name. All end in ``Details``, because request bodies have the classes' own names."""
    kinds: list[type] = [Common, *dict.fromkeys(INPUT_TYPES.values())]
    _, definitions = TypeAdapter.json_schemas(
        [(kind, "validation", TypeAdapter(kind)) for kind in kinds],
        ref_template=f"{SCHEMAS}{{model}}Details",
    )

    named_schemas = definitions["$defs"].items()
    return {
        f"{name}Details": transform_objects(schema, without_default)
        for name, schema in named_schemas
    }
