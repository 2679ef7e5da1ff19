"""Identifiers such as ``mem_…``: a prefix and the 32 hex digits of a UUIDv7. They sort by creation time."""

import re
from datetime import datetime

from uuid_utils.compat import uuid7

ID_DIGITS = 32


def new_id(prefix: str) -> str:
    """A new identifier. It sorts after all earlier ones of this process."""
    return f"{prefix}_{uuid7().hex}"


def least_id(prefix: str, at: datetime) -> str:
    """The lower bound of the identifiers that were created at or after ``at``, for use in comparisons."""
    return f"{prefix}_{int(at.timestamp() * 1000):012x}{'0' * 20}"


def id_pattern(prefix: str) -> str:
    """The regular expression for identifiers with ``prefix``."""
    return f"^{re.escape(prefix)}_[0-9a-f]{{{ID_DIGITS}}}$"


def short_id(id: str) -> str:
    """The random end of an identifier, such as ``#C7B8C1``. It tells matters apart where their content must not be shown."""
    return f"#{id[-6:].upper()}"
