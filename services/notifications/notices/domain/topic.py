"""Notice topics. Notices with the same topic report the state of the same thing, so the latest supersedes the others.

Only the latest is sent by e-mail and to group chats. Inboxes and webhooks receive all of them.
"""

import hashlib
from collections.abc import Iterable, Sequence
from datetime import datetime, timedelta

TOPIC_DELAY = timedelta(minutes=10)
"""The delay before e-mails and chat posts about a notice with a topic are sent.

The delay leaves time to undo a change that was made by mistake.
"""


def hash_topic(topic: str) -> str:
    """Hash a notice template's rendered topic, so that the stored value reveals no names. Return "" for no topic."""
    return hashlib.sha256(topic.encode()).hexdigest()[:32] if topic else ""


def held_until(issued: Iterable[datetime]) -> datetime:
    """Return the earliest time to send e-mails and chat posts for the latest of several notices on the same topic.

    ``issued`` holds the notices' issue times. A notice that supersedes a delayed one inherits its send time, so that
    repeated changes cannot postpone the notification indefinitely.
    """
    first, *later = sorted(issued)
    send_at = first + TOPIC_DELAY
    for issued_at in later:
        if issued_at >= send_at:
            send_at = issued_at + TOPIC_DELAY
    return send_at


def is_issued_during_delay(issued: Sequence[datetime]) -> bool:
    """Check whether the latest notice on a topic was issued while the e-mail for an earlier one was still delayed.

    ``issued`` holds the notices' issue times. An urgent e-mail is delayed only in this case.
    """
    return len(issued) > 1 and held_until(issued) < max(issued) + TOPIC_DELAY
