"""The table of issued certificates."""

from sqlalchemy import Column, Date, ForeignKey, Table, Text

from services.membership.applications.domain.application import SignedText
from services.membership.register.tables import members, metadata
from shared.db.base import IdText, Instant, ValueJson

certificates = Table(
    "certificates",
    metadata,
    Column("id", IdText, primary_key=True),
    Column("member_id", IdText, ForeignKey(members.c.id), nullable=False, index=True),
    Column("original", Text, nullable=False),
    Column("issued_at", Instant, nullable=False),
    Column("signed_text", ValueJson(SignedText)),
    Column("ended_on", Date),
    info={"only_changes": ()},
)
