"""The table of issued clearance certificates."""

from sqlalchemy import Column, Table, Text

from services.cases.docket.tables import metadata
from shared.db.base import IdText, Instant

clearances = Table(
    "clearances",
    metadata,
    Column("id", IdText, primary_key=True),
    Column("member_id", IdText, nullable=False, index=True),
    Column("original", Text, nullable=False),
    Column("issued_at", Instant, nullable=False),
    info={"only_changes": ()},
)
