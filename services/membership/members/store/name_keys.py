"""The cache of the keys by which names are sorted.

A key belongs to a name, not to a member, so it is never out of date, however the name was written.
"""

from collections.abc import Iterable, Sequence

from shared.db.transaction import Reader


async def names_without_key(db: Reader) -> list[str]:
    rows = await db.rows("""
        SELECT DISTINCT legal_name_zh FROM particulars
        WHERE NOT EXISTS (SELECT FROM name_keys WHERE name = legal_name_zh) ORDER BY legal_name_zh
        """)
    return [row.legal_name_zh for row in rows]


async def searchable_forms(db: Reader, characters: Iterable[str]) -> dict[str, str]:
    """Return the normalized form that searches use for each character."""
    rows = await db.rows(
        "SELECT given, searchable(given) AS form FROM unnest(CAST(:characters AS text[])) AS given",
        characters=list(characters),
    )
    return {row.given: row.form for row in rows}


async def cache_keys(db: Reader, names: Sequence[str], keys: Sequence[str]) -> None:
    """Store the keys of ``names``. Requests may do so at the same time, so this needs no transaction."""
    await db.rows(
        """
        INSERT INTO name_keys (name, sort_key) SELECT * FROM unnest(CAST(:names AS text[]), CAST(:keys AS text[]))
        ON CONFLICT DO NOTHING
        """,
        names=names,
        keys=keys,
    )
