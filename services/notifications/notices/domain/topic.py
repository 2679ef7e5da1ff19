"""Notices with the same topic say how one thing stands, so the latest makes the others obsolete.

People get only the latest by e-mail and in their groups. Inboxes and webhooks have all.
"""

import hashlib
from collections.abc import Iterable, Sequence
from datetime import datetime, timedelta

HOLD = timedelta(minutes=10)
"""How long the message to people waits, in case what it says is a slip and taken back."""


def topic_of(words: str) -> str:
    """The topic that a template names, in a form that has no names in it. Empty for none."""
    return hashlib.sha256(words.encode()).hexdigest()[:32] if words else ""


def held_until(issued: Iterable[datetime]) -> datetime:
    """When people hear of the last of the notices that were ``issued`` on one topic.

    A notice that replaces a waiting one takes its time. So nobody can keep a unit from hearing by changing it again and again.
    """
    first, *later = sorted(issued)
    until = first + HOLD
    for at in later:
        if at >= until:
            until = at + HOLD
    return until


def is_repeated(issued: Sequence[datetime]) -> bool:
    """Whether the last of these notices came while an earlier one was held. Only then does an urgent e-mail wait."""
    return len(issued) > 1 and held_until(issued) < max(issued) + HOLD
