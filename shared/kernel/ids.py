"""Identifiers such as ``mem_…``, made of a prefix and the 32 hex digits of a UUIDv7. They sort by creation time."""

import re
from datetime import datetime

from uuid_utils import uuid7

ID_DIGITS = 32


def new_id(prefix: str) -> str:
    """Generate an id with ``prefix``. It sorts after all ids that this process generated earlier."""
    return f"{prefix}_{uuid7().hex}"


def min_id_at(prefix: str, at: datetime) -> str:
    """Return a lower bound for the ids created at or after ``at``, for use in range comparisons."""
    return f"{prefix}_{int(at.timestamp() * 1000):012x}{'0' * 20}"


def id_pattern(prefix: str) -> str:
    """Return the regular expression that matches ids with ``prefix``."""
    return f"^{re.escape(prefix)}_[0-9a-f]{{{ID_DIGITS}}}$"


def short_id(id: str) -> str:
    """Return a short label made of the id's last six (random) digits, such as ``#C7B8C1``.

    The label distinguishes cases and other matters where their content must not be shown.
    """
    return f"#{id[-6:].upper()}"
