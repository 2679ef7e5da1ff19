"""Tables for membership applications, their documents, and the convention versions that applicants sign."""

from sqlalchemy import (
    Boolean,
    Column,
    Date,
    ForeignKey,
    Index,
    Integer,
    LargeBinary,
    String,
    Table,
    Text,
    text,
)

from services.membership.applications.domain.application import (
    ApplicationKind,
    Clerk,
    ClosingReason,
    EarlierRefusal,
    EntrustedMandate,
    PaperInstrument,
    RefusalGround,
    SignedText,
)
from services.membership.members.domain.lifecycle import ApplicationStatus
from services.membership.register.domain.particulars import Particulars
from services.membership.register.tables import NAMES, index_names, metadata
from shared.db.base import EnumText, IdText, Instant, SubjectText, ValueJson
from shared.db.searching import search_column
from shared.kernel.actor import Subject
from shared.kernel.rulebook import Basis

applications = Table(
    "applications",
    metadata,
    Column("id", IdText, primary_key=True),
    Column("kind", EnumText(ApplicationKind), nullable=False),
    Column("status", EnumText(ApplicationStatus), nullable=False),
    Column("applicant", SubjectText, nullable=False),
    Column("identifier", String(18), nullable=False),
    Column("particulars", ValueJson(Particulars), nullable=False),
    search_column("searched_names", *(f"particulars ->> '{name}'" for name in NAMES)),
    Column("legal_representative_subject", SubjectText, nullable=False),
    Column("accepts_rules", Boolean, nullable=False),
    Column("entrusted", ValueJson(list[EntrustedMandate]), nullable=False),
    Column("member_id", IdText),
    Column("cancellation_deciders", ValueJson(frozenset[Subject]), nullable=False),
    Column("handlers", ValueJson(frozenset[Subject]), nullable=False),
    Column("submitted_at", Instant, nullable=False),
    Column("review_due_on", Date, nullable=False),
    Column("review_basis", ValueJson(Basis), nullable=False),
    Column("missing", ValueJson(tuple[str, ...]), nullable=False),
    Column("ground", EnumText(RefusalGround)),
    Column("reasons", Text),
    Column("decided_at", Instant),
    Column("decided_by", SubjectText),
    Column("signed_at", Instant),
    Column("signed_by", SubjectText),
    Column("signed_text", ValueJson(SignedText)),
    Column("retracted_at", Instant),
    Column("signature_due_on", Date),
    Column("closed_because", EnumText(ClosingReason)),
    Column("approved_by_mistake", Boolean, nullable=False, server_default=text("false")),
    Column("remark", Text),
    Column(
        "earlier_refusals",
        ValueJson(tuple[EarlierRefusal, ...]),
        nullable=False,
        server_default="[]",
    ),
    Column("clerk", ValueJson(Clerk)),
    Column("paper", ValueJson(PaperInstrument), nullable=False, server_default="{}"),
    Column("reminded_at", Instant),
    Column("version", Integer, nullable=False),
    Column("updated_at", Instant, nullable=False),
)
Index("ix_applications_applicant_id", applications.c.applicant, applications.c.id)
Index("ix_applications_status_id", applications.c.status, applications.c.id)
index_names(applications)
Index("ix_applications_identifier", applications.c.identifier)

application_documents = Table(
    "application_documents",
    metadata,
    Column("id", IdText, primary_key=True),
    Column("application_id", IdText, ForeignKey("applications.id"), nullable=False, index=True),
    Column("title", String(200), nullable=False),
    Column("size", Integer, nullable=False),
    Column("sha256", String(64), nullable=False),
    Column("uploaded_at", Instant, nullable=False),
)

application_chunks = Table(
    "application_chunks",
    metadata,
    Column(
        "document_id",
        IdText,
        ForeignKey("application_documents.id", ondelete="CASCADE"),
        primary_key=True,
    ),
    Column("number", Integer, primary_key=True, autoincrement=False),
    Column("data", LargeBinary, nullable=False),
)

convention_versions = Table(
    "convention_versions",
    metadata,
    Column("number", Integer, primary_key=True, autoincrement=False),
    Column("in_force_on", Date, nullable=False),
    Column("text_digest", String(64), nullable=False),
)
