"""The question about imported rows that have no join date."""

from collections.abc import Sequence
from dataclasses import replace

from services.membership.imports.domain.member_list import NO_JOIN_DATE, CheckedRow
from services.membership.register.store import members
from shared.db.transaction import Transaction
from shared.lists.doubts import Doubt, DoubtAnswers

DATE_DOUBTS = ("month_only", "ambiguous_date")


async def require_join_dates(
    tx: Transaction, rows: Sequence[CheckedRow], answers: DoubtAnswers
) -> Sequence[CheckedRow]:
    """Return ``rows``, with a doubt added to each row that would admit a unit without a join date.

    A row of a present member needs no date, because it admits nobody.
    """
    undated = {row.unit for row in rows if row.entry and not row.entry.has_day}
    if not undated:
        return rows

    registered = await members.find_members(tx, list(undated))
    undated -= {unit for unit, member in registered.items() if member.is_member}
    return [_with_doubt(row, answers) if row.unit in undated else row for row in rows]


def _with_doubt(row: CheckedRow, answers: DoubtAnswers) -> CheckedRow:
    """Ask whether the unit joins today. Without an answer the row is rejected, unless the import can stop and ask."""
    review = row.review
    # An open question about the row's own date comes first, because its answer can give the date.
    if answers.asks and any(doubt.is_open and doubt.kind in DATE_DOUBTS for doubt in review.doubts):
        return row

    doubt = answers.to(
        Doubt(kind="no_date", reason="no_date", place=row.line, name=review.name, default=None)
    )
    row = replace(row, review=replace(review, doubts=(*review.doubts, doubt)))
    if doubt.answer or answers.asks:
        return row
    return replace(row, entry=None, problems=(*row.problems, NO_JOIN_DATE))
