"""The copy of the officers."""

from collections.abc import Sequence
from typing import Any

from shared.db.work import Reading


async def read_copies(reading: Reading) -> Sequence[Any]:
    """The rows of all officers, also of those who have left."""
    return await reading.rows(
        "SELECT id, account, roles, only_case, version FROM officers ORDER BY id"
    )
