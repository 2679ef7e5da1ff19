"""Queries for the notices about approvals."""

from collections.abc import Sequence

from services.cases.docket.domain.lifecycle import PROCEDURES
from shared.db.work import Work


async def is_hidden_from_an_officer(work: Work, matter_ids: Sequence[str]) -> bool:
    """True if an officer has declared a conflict of interest with a unit in one of these matters."""
    found: bool = await work.value(
        """
        SELECT EXISTS (
            SELECT FROM matters AS m JOIN recusals AS r ON r.unit = ANY (m.units)
            WHERE m.id = ANY (:ids) AND r.lifted_at IS NULL AND cardinality(r.kinds) = :all_kinds
        )
        """,
        ids=list(matter_ids),
        all_kinds=len(PROCEDURES),
    )
    return found
