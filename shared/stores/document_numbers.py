"""The register of the document numbers that a service has used. It keeps them unique, and suggests the next one."""

from typing import Any

from sqlalchemy import (
    BigInteger,
    Column,
    Identity,
    Integer,
    Select,
    Table,
    Text,
    bindparam,
    func,
    select,
)

from shared.db.base import EnumText, IdText, new_metadata
from shared.db.searching import search_column
from shared.db.transaction import Reader, Transaction
from shared.kernel.document_numbers import POINTER, DocumentNumber, DocumentNumberTaken, Series

metadata = new_metadata()

document_numbers = Table(
    "document_numbers",
    metadata,
    Column("prefix", Text, primary_key=True),
    Column("year", Integer, primary_key=True, autoincrement=False),
    Column("serial", Integer, primary_key=True, autoincrement=False),
    Column("text", Text, nullable=False),
    Column("series", EnumText(Series), nullable=False),
    Column("about_id", IdText, nullable=False, index=True),
    Column("position", BigInteger, Identity(), nullable=False),
    search_column("searched_text", "replace(text, '第', '')"),
)

_SEARCHED_NUMBER = select(
    func.nullif(func.searchable(func.replace(bindparam("typed_number", type_=Text), "第", "")), "")
).scalar_subquery()


def select_matching(column: str, series: Series) -> Select[Any]:
    """Build a subquery for ``column`` of the numbers in ``series`` that contain the bind parameter ``typed_number``.

    Brackets, spaces and case are ignored. The enclosing query must check who can see the documents.
    """
    numbers = document_numbers.c
    matches = func.strpos(numbers.searched_text, _SEARCHED_NUMBER) > 0
    return select(numbers[column]).where(numbers.series == series, matches)


async def claim_number(tx: Transaction, series: Series, about_id: str, typed: str) -> str:
    """Record that a document about ``about_id`` has the number ``typed``, and return it in its standard form.

    Raise ``DocumentNumberIncomplete`` or ``DocumentNumberTaken``.
    """
    number = DocumentNumber.parse(typed)
    is_free = await tx.value(
        """
        INSERT INTO document_numbers (prefix, year, serial, text, series, about_id)
        VALUES (:prefix, :year, :serial, :text, :series, :about_id)
        ON CONFLICT DO NOTHING RETURNING true
        """,
        prefix=number.prefix,
        year=number.year,
        serial=number.serial,
        text=number.text,
        series=series.value,
        about_id=about_id,
    )

    if not is_free:
        suggestion = await _next_like(tx, number, number.year)
        raise DocumentNumberTaken(pointers=[POINTER], next_number=suggestion)
    return number.text


async def release_number(tx: Transaction, about_id: str) -> None:
    """Free the number of a document that has not been issued."""
    await tx.run("DELETE FROM document_numbers WHERE about_id = :about_id", about_id=about_id)


async def next_number(db: Reader, series: Series, year: int | None = None) -> str | None:
    """Suggest the next number of ``year``, by default this year, in the form of the series' latest one.

    Return None if the series is empty, or if it is unclear how its numbers restart in a new year.
    """
    latest = await db.value(
        "SELECT text FROM document_numbers WHERE series = :series ORDER BY position DESC LIMIT 1",
        series=series.value,
    )
    if latest is None:
        return None

    number = DocumentNumber.parse(latest)
    year = year or (await db.read_today()).year
    if not number.can_continue_in(year):
        return None
    # The year 0 stands for a form of number that has no year.
    return await _next_like(db, number, year if number.year else 0)


async def _next_like(db: Reader, number: DocumentNumber, year: int) -> str:
    """Return the number after the highest one of ``year`` that has the same prefix as ``number``."""
    highest = await db.value(
        "SELECT max(serial) FROM document_numbers WHERE prefix = :prefix AND year = :year",
        prefix=number.prefix,
        year=year,
    )
    return number.renumbered(year, (highest or 0) + 1)
