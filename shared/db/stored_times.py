"""SQL expressions that tolerate timestamps written while the system clock was running ahead.

Without them, rows written before the clock was corrected would not be processed until the wrong time is reached.
"""


def past_or_epoch(column: str) -> str:
    """Return SQL for the timestamp in ``column``, replaced by the Unix epoch if it is NULL or in the future."""
    return f"CASE WHEN {column} <= clock_timestamp() THEN {column} ELSE to_timestamp(0) END"


def next_attempt_sql(max_delay: float, table: str = "") -> str:
    """Return SQL for the time at which the next attempt to process an event in ``table`` is due.

    The event is due immediately if it has not failed, or if its retry is more than ``max_delay`` seconds away, which
    means that the clock was wrong.
    """
    row = f"{table}." if table else ""
    latest = f"clock_timestamp() + interval '{max_delay} seconds'"
    return f"""
        CASE WHEN {row}last_error IS NULL OR {row}next_attempt_at > {latest} THEN to_timestamp(0)
             ELSE {row}next_attempt_at END
    """
