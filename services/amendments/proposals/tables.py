"""Database tables for proposals, supporters, objections, voter rolls and votes."""

from sqlalchemy import (
    ARRAY,
    Boolean,
    CheckConstraint,
    Column,
    Date,
    ForeignKey,
    Index,
    Integer,
    LargeBinary,
    String,
    Table,
    Text,
)

from services.amendments.convention.domain.changes import ProposalContent
from services.amendments.convention.tables import metadata
from services.amendments.proposals.domain.entry import ChangeWithoutBallot
from services.amendments.proposals.domain.lifecycle import ProposalStatus
from services.amendments.proposals.domain.proposal import Extension, VoterRoll
from services.amendments.proposals.domain.tally import RequiredShare, Tally
from services.amendments.proposals.domain.vote import Choice
from shared.db.base import EnumText, IdText, Instant, SubjectText, ValueJson

proposals = Table(
    "proposals",
    metadata,
    Column("id", IdText, primary_key=True),
    Column("status", EnumText(ProposalStatus), nullable=False),
    Column("version", Integer, nullable=False),
    Column("proposed_by", SubjectText, nullable=False),
    Column("member_id", IdText, comment="Null if the organ made the proposal"),
    Column("draft", ValueJson(ProposalContent), nullable=False),
    Column("touched", ARRAY(String(80), as_tuple=True), nullable=False),
    Column("base_version", Integer, ForeignKey("versions.number"), nullable=False),
    Column("rule", ValueJson(RequiredShare), nullable=False),
    Column("due_at", Instant, comment="End of the current stage"),
    Column("roll", ValueJson(VoterRoll)),
    Column("opened_at", Instant),
    Column("remind_at", Instant),
    Column("closed_at", Instant),
    Column("extensions", ValueJson(tuple[Extension, ...]), nullable=False),
    Column("first_close", Instant),
    Column("tally", ValueJson(Tally)),
    Column("seal", String(64)),
    Column("promulgate_by", Date),
    Column("convention_version", Integer, ForeignKey("versions.number")),
    Column("document_number", Text),
    Column("entry", ValueJson(ChangeWithoutBallot)),
    Column("data_lost_at", Instant, comment="When a restore or a repair found the ballot open"),
    Column("roll_requested_at", Instant, comment="Real time, not procedure time"),
    Column("created_at", Instant, nullable=False),
    Column("updated_at", Instant, nullable=False),
    Column("overtaken_by", IdText, comment="The amendment that ended the proposal"),
    CheckConstraint("(tally IS NULL) = (seal IS NULL)", name="sealed_when_counted"),
)
Index("ix_proposals_due_at", proposals.c.due_at, postgresql_where=proposals.c.due_at.is_not(None))
Index("ix_proposals_created", proposals.c.created_at, proposals.c.id)

supports = Table(
    "supports",
    metadata,
    Column("proposal_id", IdText, ForeignKey("proposals.id"), primary_key=True),
    Column("member_id", IdText, primary_key=True),
    Column(
        "period_id",
        IdText,
        nullable=False,
        comment="The support counts only during this membership",
    ),
    Column("supported_by", SubjectText, nullable=False),
    Column("supported_at", Instant, nullable=False),
)

objections = Table(
    "objections",
    metadata,
    Column("proposal_id", IdText, ForeignKey("proposals.id"), primary_key=True),
    Column("period_id", IdText, primary_key=True),
    Column("member_id", IdText, nullable=False),
    Column("objected_by", SubjectText, nullable=False),
    Column("objected_at", Instant, nullable=False),
)

electors = Table(
    "electors",
    metadata,
    Column("proposal_id", IdText, ForeignKey("proposals.id"), primary_key=True),
    Column("member_id", IdText, primary_key=True),
    Column("period_id", IdText, nullable=False),
    comment="The units on the roll of each ballot. Rows never change",
)

vote_chains = Table(
    "vote_chains",
    metadata,
    Column("proposal_id", IdText, ForeignKey("proposals.id"), primary_key=True),
    Column("opening", LargeBinary, nullable=False),
    Column("sequence", Integer, nullable=False),
    Column("head", LargeBinary, nullable=False),
    Column("acted_at", Instant),
    Column(
        "confirmed",
        Integer,
        nullable=False,
        comment="Sequence of the last vote that was confirmed to its unit",
    ),
    comment="Hash chain of each ballot after its last vote. The row is locked to vote, extend or count",
)

votes = Table(
    "votes",
    metadata,
    Column("proposal_id", IdText, primary_key=True),
    Column("sequence", Integer, primary_key=True, autoincrement=False),
    Column("member_id", IdText, nullable=False),
    Column("choice", EnumText(Choice), nullable=False),
    Column("acted_at", Instant, nullable=False),
    Column("mandate_id", IdText, nullable=False),
    Column("acted_by", SubjectText, nullable=False),
    Column("salt", LargeBinary, nullable=False),
    Column("leaf", LargeBinary, nullable=False),
    Column("head", LargeBinary, nullable=False),
    Column("counts", Boolean, nullable=False, comment="True for the last vote of its unit"),
    info={"only_changes": ("counts",)},
)
Index(
    "uq_votes_counting",
    votes.c.member_id,
    votes.c.proposal_id,
    unique=True,
    postgresql_where=votes.c.counts,
)
Index("ix_votes_unit", votes.c.member_id, votes.c.proposal_id, votes.c.sequence)
Index("ix_votes_choice", votes.c.proposal_id, votes.c.choice, postgresql_where=votes.c.counts)
