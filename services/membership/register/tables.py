"""Tables of the member register. The service's other packages add their tables to the ``metadata`` defined here."""

from typing import Any

from sqlalchemy import (
    ARRAY,
    Boolean,
    CheckConstraint,
    Column,
    Date,
    ForeignKey,
    Index,
    Integer,
    String,
    Table,
    Text,
    func,
    literal_column,
    text,
)

from services.membership.register.domain.mandate import MandateKind, Revocation
from services.membership.register.domain.period import (
    AccessionBasis,
    Ending,
    EndingObjection,
    EndingOutcome,
    EndingReversal,
    RegisterCorrection,
)
from shared.db.base import EnumText, IdText, Instant, SubjectText, ValueJson, new_metadata
from shared.db.searching import search_column
from shared.kernel.actor import Subject
from shared.kernel.chain import EMPTY_HEAD

metadata = new_metadata()

NAMES = ("legal_name_zh", "legal_name_en")


def name_expressions(table: Table) -> list[Any]:
    """Build the SQL expressions that extract the Chinese and the English name from the table's ``searched_names``.

    They use literals, because bound parameters would prevent PostgreSQL from using the indexes on these expressions.
    """
    space = literal_column("' '", Text)
    return [
        func.split_part(table.c.searched_names, space, literal_column(position))
        for position in "12"
    ]


def index_names(table: Table) -> list[Index]:
    """Create hash indexes on the table's normalized Chinese and English names."""
    names = enumerate(name_expressions(table), start=1)
    return [
        Index(f"ix_{table.name}_name_{position}", name, postgresql_using="hash")
        for position, name in names
    ]


members = Table(
    "members",
    metadata,
    Column("id", IdText, primary_key=True),
    Column("identifier", String(18), nullable=False, unique=True),
    Column("former_identifiers", ARRAY(Text), nullable=False, server_default="{}"),
    Column("due_at", Instant),
    Column("correction", ValueJson(RegisterCorrection)),
    Column("post_returned", Boolean, nullable=False, server_default=text("false")),
    Column("reached_at", Instant),
    Column("version", Integer, nullable=False),
    Column("created_at", Instant, nullable=False),
    Column("updated_at", Instant, nullable=False),
    Column("listed_as_left_at", Instant),
)
Index(
    "ix_members_listed_as_left",
    members.c.id,
    postgresql_where=members.c.listed_as_left_at.is_not(None),
)
Index("ix_members_former_identifiers", members.c.former_identifiers, postgresql_using="gin")
Index("ix_members_due_at", members.c.due_at, postgresql_where=members.c.due_at.is_not(None))

endings = Table(
    "endings",
    metadata,
    Column("id", IdText, primary_key=True),
    Column("member_id", IdText, ForeignKey("members.id"), nullable=False, index=True),
    Column("kind", EnumText(Ending), nullable=False),
    Column("effective_at", Instant, nullable=False),
    Column("effective_on", Date, nullable=False),
    Column("announced_at", Instant, nullable=False),
    Column("case_id", IdText),
    Column("decision_number", String(80)),
    Column("deciders", ValueJson(frozenset[Subject]), nullable=False),
    Column("successor_id", IdText, ForeignKey("members.id")),
    Column("dissolved_on", Date),
    Column("evidence", Text),
    Column("entered_by", ValueJson(Subject)),
    Column("confirmed_by", ValueJson(Subject)),
    Column(
        "objections", ValueJson(tuple[EndingObjection, ...]), nullable=False, server_default="[]"
    ),
    Column("reasons", Text),
    Column("reversal", ValueJson(EndingReversal)),
    Column("entered_by_mistake", Boolean, nullable=False, server_default=text("false")),
    Column("outcome", EnumText(EndingOutcome)),
    Column("settled_at", Instant),
    Column("ended_by", EnumText(Ending)),
    Column("ended_on", Date),
    CheckConstraint("(kind = 'merged') = (successor_id IS NOT NULL)", name="merged_into_one"),
    comment="Announced endings. outcome: null while pending or in effect, otherwise why it has no effect",
)
Index(
    "ix_endings_successor_id",
    endings.c.successor_id,
    postgresql_where=endings.c.successor_id.is_not(None),
)

Index("ix_endings_mistakes", endings.c.id, postgresql_where=endings.c.entered_by_mistake)

periods = Table(
    "periods",
    metadata,
    Column("id", IdText, primary_key=True),
    Column("member_id", IdText, ForeignKey("members.id"), nullable=False, index=True),
    Column("opened_on", Date, nullable=False),
    Column("opened_at", Instant, nullable=False),
    Column("opened_version", Integer, nullable=False),
    Column("basis", EnumText(AccessionBasis), nullable=False),
    Column("application_id", IdText),
    Column("ending_id", IdText, ForeignKey("endings.id")),
    Column("ended_on", Date),
    Column("ended_at", Instant),
    Column("ended_version", Integer),
    Column("is_joined", Boolean, nullable=False, server_default=text("false")),
    Column("readmitted_on", Date),
    CheckConstraint("(ending_id IS NULL) = (ended_on IS NULL)", name="ended_whole"),
    CheckConstraint("ended_on >= opened_on", name="ends_after_it_opens"),
)
Index("ix_periods_days", periods.c.opened_on, periods.c.ended_on)
Index(
    "ix_periods_ending_id", periods.c.ending_id, postgresql_where=periods.c.ending_id.is_not(None)
)
Index(
    "uq_periods_running",
    periods.c.member_id,
    unique=True,
    postgresql_where=periods.c.ending_id.is_(None),
)

particulars = Table(
    "particulars",
    metadata,
    Column("member_id", IdText, ForeignKey("members.id"), primary_key=True),
    Column("entered_version", Integer, primary_key=True),
    Column("valid_from", Date, nullable=False),
    Column("valid_until", Date),
    Column("legal_name_zh", Text, nullable=False),
    Column("legal_name_en", Text, nullable=False),
    Column("sectors", ARRAY(String(40)), nullable=False),
    Column("legal_representative", Text, nullable=False),
    Column("contact_email", Text, nullable=False),
    Column("contact_phone", Text),
    Column("group", Text),
    Column("unreachable", Boolean, nullable=False),
    Column("email_refused", Boolean, nullable=False, server_default=text("false")),
    Column("is_pending", Boolean, nullable=False, server_default=text("false")),
    Column("by_registrar", Boolean, nullable=False, server_default=text("false")),
    Column("is_name_correction", Boolean, nullable=False, server_default=text("false")),
    search_column("searched_names", *NAMES),
    search_column("searched_contacts", "legal_representative", "contact_email", "contact_phone"),
    Column("contact_person", Text),
    comment="valid_until: the day from which the next row is valid; null for the latest row",
)
index_names(particulars)
Index(
    "ix_particulars_email_refused",
    particulars.c.member_id,
    postgresql_where=particulars.c.email_refused,
)


mandates = Table(
    "mandates",
    metadata,
    Column("id", IdText, primary_key=True),
    Column("member_id", IdText, ForeignKey("members.id"), nullable=False),
    Column("period_id", IdText, ForeignKey("periods.id"), nullable=False),
    Column("kind", EnumText(MandateKind), nullable=False),
    Column("subject", SubjectText, nullable=False),
    Column("name", Text, nullable=False),
    Column("scopes", ARRAY(String(20)), nullable=False),
    Column("valid_from", Instant, nullable=False),
    Column("valid_until", Instant),
    Column("removed_at", Instant),
    Column("revocation", ValueJson(Revocation)),
    Column("took_over_at", Instant),
    Column("reads_all", Boolean, nullable=False, server_default=text("false")),
    Column("is_contact", Boolean, nullable=False, server_default=text("false")),
    Column("first_used_at", Instant),
    Column("announced_at", Instant),  # when the last expiry notice was sent
    search_column("searched_person", "name", "substr(subject, strpos(subject, ' ') + 1)"),
    Column("other_names", ARRAY(Text), nullable=False, server_default="{}"),
)
Index("ix_mandates_member_subject", mandates.c.member_id, mandates.c.subject)
Index("ix_mandates_subject", mandates.c.subject)
Index(
    "ix_mandates_revocation",
    mandates.c.member_id,
    postgresql_where=mandates.c.revocation.is_not(None),
)
Index(
    "ix_mandates_end",
    mandates.c.member_id,
    postgresql_where=func.least(mandates.c.valid_until, mandates.c.removed_at).is_not(None),
)

register_head = Table(
    "register_head",
    metadata,
    Column("only", Boolean, primary_key=True, server_default=text("true")),
    Column("version", Integer, nullable=False, server_default="0"),
    Column("head", String(64), nullable=False, server_default=EMPTY_HEAD),
    Column("digested_on", Date),
    Column("log_checkpoint", Text),
    CheckConstraint('"only"', name="one_row"),
)

register_changes = Table(
    "register_changes",
    metadata,
    Column("version", Integer, primary_key=True),
    Column("head", String(64), nullable=False),
    Column("aggregate_id", IdText, nullable=False),
    Column("type", String(120), nullable=False),
    Column("recorded_at", Instant, nullable=False),
    Column("effective_on", Date, nullable=False),
    comment="All changes of the register with their chain heads; their content is in the retained events",
    info={"only_changes": ()},
)
Index("ix_register_changes_day", register_changes.c.effective_on, register_changes.c.version)
