"""The table of encrypted oversight reports and answers."""

from sqlalchemy import Boolean, Column, LargeBinary, String, Table

from services.cases.docket.tables import metadata
from shared.db.base import IdText, Instant

oversight_reports = Table(
    "oversight_reports",
    metadata,
    Column("id", IdText, primary_key=True),
    Column("thread", String(64), nullable=False, index=True),
    Column("reply_key", LargeBinary, nullable=False),
    Column("from_authority", Boolean, nullable=False),
    Column("answers", IdText, comment="The report that the authority answers"),
    Column("authority_key", LargeBinary, comment="The public key that was set then"),
    Column("sealed", LargeBinary, nullable=False),
    Column("hour", Instant, nullable=False),
    Column("retry_key", String(64), index=True),
)
