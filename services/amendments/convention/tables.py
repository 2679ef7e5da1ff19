"""Tables for versions, translations and interpretations. The service's other packages share this ``metadata``."""

from sqlalchemy import (
    ARRAY,
    Boolean,
    CheckConstraint,
    Column,
    Date,
    ForeignKey,
    Integer,
    String,
    Table,
    Text,
    text,
)

from services.amendments.convention.domain.provision import ConventionText, Wording
from shared.db.base import IdText, Instant, SubjectText, ValueJson, new_metadata

metadata = new_metadata()

convention = Table(
    "convention",
    metadata,
    Column("only", Boolean, primary_key=True, server_default=text("true")),
    Column("id", IdText, nullable=False),
    Column("rulebook_id", IdText, nullable=False),
    Column("is_applied", Boolean, nullable=False, server_default=text("false")),
    Column(
        "keeps_holidays_off",
        Boolean,
        nullable=False,
        server_default=text("false"),
        comment="The secretary has confirmed that public holidays move no deadline",
    ),
    CheckConstraint('"only"', name="one_row"),
    comment="A single row. It is locked for all changes of versions, the rulebook and interpretations",
)

versions = Table(
    "versions",
    metadata,
    Column("number", Integer, primary_key=True, autoincrement=False),
    Column("text", ValueJson(ConventionText), nullable=False),
    Column("rulebook_version", Integer, nullable=False),
    Column("valid_on", Date),
    Column("in_force_on", Date),
    Column("promulgated_at", Instant),
    Column("source", String(64), nullable=False),
    Column("changed", ARRAY(String(80), as_tuple=True), nullable=False),
    Column("follows", Integer),
    Column("replaced_by", Integer),
    Column(
        "remind_at",
        Instant,
        comment="When members hear that the version has come into force. Null if they have heard",
    ),
    Column("imported_at", Instant, comment="When an import last changed the text"),
)

translations = Table(
    "translations",
    metadata,
    Column("number", Integer, primary_key=True, autoincrement=False),
    Column("provision_id", String(20), nullable=False),
    Column("before", Text),
    Column("after", Text, nullable=False),
    Column("reasons", Text, nullable=False),
    Column("translated_by", SubjectText, nullable=False),
    Column("translated_at", Instant, nullable=False),
    comment="Changes of the English text, which is not legally binding",
)

interpretations = Table(
    "interpretations",
    metadata,
    Column("number", Integer, primary_key=True, autoincrement=False),
    Column("id", IdText, nullable=False, unique=True),
    Column("provision_id", String(20), nullable=False, index=True),
    Column("convention_version", Integer, ForeignKey("versions.number"), nullable=False),
    Column("text", ValueJson(Wording), nullable=False),
    Column("reasons", ValueJson(Wording), nullable=False),
    Column("effective_on", Date, nullable=False),
    Column("in_own_case", Boolean, nullable=False),
    Column("issued_by", SubjectText, nullable=False),
    Column("issued_at", Instant, nullable=False),
    Column("supersedes", IdText),
    Column("superseded_by", IdText),
    Column("house_rules", ARRAY(String(80), as_tuple=True), nullable=False, server_default="{}"),
)
