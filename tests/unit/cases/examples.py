"""Builders for matters, entries and deadlines in unit tests."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from enum import StrEnum
from typing import Any

from services.cases.docket.domain.acts import NOTHING, ActionInput, Allegation, Finding
from services.cases.docket.domain.lifecycle import Action, Capacity, Procedure
from services.cases.docket.domain.matter import Deadline, DocketEntry, Matter, Participant
from services.cases.docket.domain.rules import RequestedAction
from shared.kernel.actor import Subject
from shared.kernel.chain import EMPTY_HEAD

NOW = datetime(2026, 10, 1, 4, tzinfo=UTC)
TODAY = date(2026, 10, 1)
A, B, C = (f"mem_{letter * 32}" for letter in "abc")
OFFICER, DECIDER = (Subject("https://issuer.example", sub) for sub in ("officer", "decider"))


def a_matter(
    procedure: Procedure,
    people: Mapping[str, Capacity],
    *entries: DocketEntry[Any],
    status: StrEnum | None = None,
    deadlines: Sequence[Deadline] = (),
) -> Matter:
    """A matter with participants (capacity by holder), entries and deadlines."""
    return Matter(
        id=f"{procedure.prefix}_{'0' * 32}",
        file_id=f"{procedure.prefix}_{'0' * 32}",
        source_id=None,
        status=status or procedure.start,
        version=len(entries),
        rulebook_version=1,
        visible_to=frozenset(),
        units=[holder for holder in people if holder.startswith("mem_")],
        head=EMPTY_HEAD,
        created_at=NOW,
        participants=[Participant(holder, c, NOW) for holder, c in people.items()],
        entries=[replace(entry, number=n) for n, entry in enumerate(entries, start=1)],
        deadlines={deadline.rule: deadline for deadline in deadlines},
    )


def an_entry(
    action: Action, payload: ActionInput = NOTHING, by: str | Subject | None = None
) -> DocketEntry[Any]:
    """An entry by a unit, by an officer or by the service."""
    unit = by if isinstance(by, str) else None
    return DocketEntry(0, action, NOW, payload, by if isinstance(by, Subject) else None, unit)


def an_act(
    action: Action, payload: ActionInput = NOTHING, by: str | None = None
) -> RequestedAction[Any]:
    """Return an action requested at ``NOW`` by a unit, or by an officer who is not involved in the matter."""
    return RequestedAction(action, payload, NOW, TODAY, DECIDER, by)


def a_deadline(rule: str, days: int, **changes: Any) -> Deadline:
    """A deadline that ends ``days`` after ``NOW``."""
    ends_at = NOW + timedelta(days=days)
    return Deadline(rule, "22", ends_at.date(), ends_at, **changes)


def an_allegation(number: int = 1, provision: str = "art_13") -> Allegation:
    return Allegation(number, provision, 1, TODAY, TODAY, "未经许可使用数据。")


def a_finding(
    allegation: int = 1, *, breach: bool = True, adverse: bool = True, verified: bool = True
) -> Finding:
    """A finding. By default, the three conditions of Art. 23 hold."""
    return Finding(allegation, breach, adverse, verified, "证据确凿。")
