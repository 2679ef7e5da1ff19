"""Compares the automatic actions that an agenda announces with those that took place."""

from datetime import datetime, timedelta

TIME_TOLERANCE = timedelta(
    seconds=30
)  # Tolerance for the delay of timers and events on a slow machine.

AutomaticAction = tuple[str, str, datetime]
"""An automatic action: the resource's path, the action's name and its time."""


def unmatched_actions(
    acts: set[AutomaticAction], others: set[AutomaticAction]
) -> set[AutomaticAction]:
    """Return the items of ``acts`` that have no match in ``others``."""
    return {a for a in acts if not any(is_same_action(a, b) for b in others)}


def is_same_action(a: AutomaticAction, b: AutomaticAction) -> bool:
    """Check whether two actions match, allowing for the delay of timers and events."""
    return a[:2] == b[:2] and abs(a[2] - b[2]) < TIME_TOLERANCE
