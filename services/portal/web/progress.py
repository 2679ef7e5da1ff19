"""The progress line of a record."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date
from typing import Literal


@dataclass(frozen=True)
class Stage:
    label: str
    state: Literal["done", "current", "ahead"]
    done_on: date | None = None


def progress_line(
    labels: Mapping[str, str], current: str | None, dates: Mapping[str, date | None]
) -> list[Stage]:
    """Build the line from the stages' labels in order. If ``current`` is none of them, all are done."""
    position = list(labels).index(current) if current and current in labels else len(labels)

    stages = []
    for index, (name, label) in enumerate(labels.items()):
        if index < position:
            stages.append(Stage(label, "done", dates.get(name)))
        elif index == position:
            stages.append(Stage(label, "current"))
        else:
            stages.append(Stage(label, "ahead"))
    return stages
