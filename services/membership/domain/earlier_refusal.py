"""A refusal that was corrected or taken back. Its words stay in the record of the application."""

from dataclasses import dataclass
from datetime import datetime


@dataclass(frozen=True, slots=True)
class EarlierRefusal:
    """``taken_back_because``: None if only its words were corrected."""

    ground: str | None
    reasons: str | None
    decided_at: datetime | None
    replaced_at: datetime
    taken_back_because: str | None = None
