"""SQL for stored times. The clock that gave them may have been ahead, and has been set right since.

Without this, what was recorded then would wait until the wrong time has come.
"""


def past(column: str) -> str:
    """When something happened, according to ``column``. Long ago if that is in the future, or if it is not known."""
    return f"CASE WHEN {column} <= clock_timestamp() THEN {column} ELSE to_timestamp(0) END"


def due_at(longest_pause: float, table: str = "") -> str:
    """When the next attempt at an event in ``table`` is due, where no pause is longer than ``longest_pause`` seconds."""
    row = f"{table}." if table else ""
    latest = f"clock_timestamp() + interval '{longest_pause} seconds'"
    return f"""
        CASE WHEN {row}last_error IS NULL OR {row}next_attempt_at > {latest} THEN to_timestamp(0)
             ELSE {row}next_attempt_at END
    """
