"""The single-row table that stores the founding of the convention."""

from sqlalchemy import Boolean, CheckConstraint, Column, Date, Integer, String, Table, text

from services.amendments.convention.tables import metadata
from services.amendments.founding.domain.founding import InitiatingUnit
from services.amendments.founding.domain.lifecycle import FoundingStatus
from shared.db.base import EnumText, Instant, ValueJson
from shared.kernel.rulebook import Basis

foundings = Table(
    "foundings",
    metadata,
    Column("only", Boolean, primary_key=True, server_default=text("true")),
    Column("status", EnumText(FoundingStatus), nullable=False),
    Column("text_digest", String(64), nullable=False),
    Column("units", ValueJson(list[InitiatingUnit]), nullable=False),
    Column("named_at", Instant, nullable=False),
    Column("valid_at", Instant),
    Column("valid_on", Date),
    Column("publish_by", Date),
    Column("basis", ValueJson(Basis)),
    Column("published_at", Instant),
    Column("published_on", Date),
    Column("version", Integer, nullable=False),
    Column("updated_at", Instant, nullable=False),
    CheckConstraint('"only"', name="one_row"),
)
