"""The database table for proposal drafts."""

from sqlalchemy import Column, Integer, Table

from services.amendments.convention.domain.changes import ProposalContent
from services.amendments.convention.tables import metadata
from shared.db.base import IdText, Instant, SubjectText, ValueJson

proposal_drafts = Table(
    "proposal_drafts",
    metadata,
    Column("id", IdText, primary_key=True, comment="Random. Whoever has it can read the draft"),
    Column("version", Integer, nullable=False),
    Column("written_by", SubjectText, nullable=False),
    Column("member_id", IdText, index=True, comment="Null if a secretary wrote it for the organ"),
    Column("base_version", Integer, nullable=False),
    Column("draft", ValueJson(ProposalContent), nullable=False),
    Column("proposal_id", IdText, comment="Null until it is submitted"),
    Column("updated_at", Instant, nullable=False),
)
