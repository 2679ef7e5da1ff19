"""SQL fragments that tell real membership periods from annulled entries, as ``Member`` does in Python.

Each function takes the name under which the statement selects the table.
"""

# ruff: noqa: S608 - only the names of tables are inserted


def annulled_at(period: str) -> str:
    """Return the time at which a period was annulled as entered by mistake. It is null for a real period."""
    return f"""(
        SELECT annulment.announced_at FROM endings AS annulment
        WHERE annulment.id = {period}.ending_id AND annulment.entered_by_mistake)"""


def is_real(period: str) -> str:
    """Return the condition that a period was not annulled as entered by mistake."""
    return f"({period}.ending_id IS NULL OR {annulled_at(period)} IS NULL)"


def is_latest_real(period: str) -> str:
    """Return the condition that a period is real, and that no real period follows it."""
    return f"""({is_real(period)} AND NOT EXISTS (
        SELECT FROM periods AS later
        WHERE later.member_id = {period}.member_id AND later.opened_version > {period}.opened_version
          AND {is_real("later")}))"""


def is_superseded(period: str) -> str:
    """Return the condition that an ended period cannot be reopened. See ``Member.find_reopenable_period``."""
    return f"""EXISTS (
        SELECT FROM periods AS other
        WHERE other.member_id = {period}.member_id
          AND (other.ending_id IS NULL OR other.ended_version > {period}.ended_version)
          AND ({is_real("other")} OR NOT {is_real(period)}))"""


def retained_from(period: str) -> str:
    """Return the time from which the retention of a period's data counts: its annulment, or else its end."""
    return f"coalesce({annulled_at(period)}, {period}.ended_at)"


def details_annulled_at(particulars: str) -> str:
    """Return the time at which the entry that recorded these details was annulled, or null."""
    return f"""(
        SELECT max({annulled_at("entry")}) FROM periods AS entry
        WHERE entry.member_id = {particulars}.member_id
          AND {particulars}.entered_version BETWEEN entry.opened_version AND entry.ended_version)"""
