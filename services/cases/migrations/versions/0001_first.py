"""Create the tables of the cases service."""

import sqlalchemy as sa
from alembic import op

from shared.db.migrations import create_common_tables, drop_all_tables

revision = "0001"
down_revision = None

ID = sa.String(64, collation="C")
INSTANT = sa.DateTime(timezone=True)


def upgrade() -> None:
    create_common_tables(keeps_roster=True)
    op.create_table(
        "convention_versions",
        sa.Column("number", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("in_force_on", sa.Date, nullable=False),
        sa.Column("changed", sa.ARRAY(sa.String(40)), nullable=False),
        sa.PrimaryKeyConstraint("number", name="pk_convention_versions"),
    )
    op.create_table(
        "documents",
        sa.Column("id", ID, nullable=False),
        sa.Column("sha256", sa.String(64), nullable=False),
        sa.Column("size", sa.BigInteger, nullable=False),
        sa.Column("media_type", sa.String(100), nullable=False),
        sa.Column("uploaded_by", sa.Text, nullable=False),
        sa.Column("member_id", ID, comment="The unit for which it was uploaded"),
        sa.Column(
            "existing",
            sa.Boolean,
            nullable=False,
            comment="True if older than the dispute in which it is filed",
        ),
        sa.Column("in_dispute", sa.Boolean, comment="Null until it is filed"),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("erased_at", INSTANT),
        sa.Column("erased_because", sa.Text),
        sa.PrimaryKeyConstraint("id", name="pk_documents"),
        sa.UniqueConstraint("id", "in_dispute", name="uq_documents_id_in_dispute"),
    )
    op.create_index("ix_documents_sha256", "documents", ["sha256"])
    op.create_index(
        "ix_documents_unfiled",
        "documents",
        ["created_at"],
        postgresql_where=sa.text("in_dispute IS NULL"),
    )
    op.create_table(
        "matters",
        sa.Column("id", ID, nullable=False, comment="The prefix shows the kind of matter"),
        sa.Column(
            "file_id",
            ID,
            nullable=False,
            comment="The case to which a report belongs, otherwise the own id",
        ),
        sa.Column("source_id", ID, comment="The matter that led to this one"),
        sa.Column("status", sa.String(20), nullable=False),
        sa.Column("version", sa.Integer, nullable=False, comment="Number of docket entries"),
        sa.Column("rulebook_version", sa.Integer, nullable=False),
        sa.Column(
            "visible_to",
            sa.ARRAY(sa.String(20)),
            nullable=False,
            comment="All capacities that can see an entry",
        ),
        sa.Column(
            "units", sa.ARRAY(ID), nullable=False, comment="All units of the file, for recusals"
        ),
        sa.Column("head", sa.String(64), nullable=False),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("updated_at", INSTANT, nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_matters"),
    )
    op.create_index("ix_matters_file_id", "matters", ["file_id"])
    op.create_index("ix_matters_source_id", "matters", ["source_id"])
    op.create_index(
        "uq_matters_assessment",
        "matters",
        ["source_id", "units"],
        unique=True,
        postgresql_where=sa.text("id LIKE 'asm%'"),
    )
    op.create_table(
        "oversight_reports",
        sa.Column("id", ID, nullable=False),
        sa.Column("thread", sa.String(64), nullable=False),
        sa.Column("reply_key", sa.LargeBinary, nullable=False),
        sa.Column("from_authority", sa.Boolean, nullable=False),
        sa.Column("sealed", sa.LargeBinary, nullable=False),
        sa.Column("hour", INSTANT, nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_oversight_reports"),
    )
    op.create_index("ix_oversight_reports_thread", "oversight_reports", ["thread"])
    op.create_table(
        "recusals",
        sa.Column("id", ID, nullable=False),
        sa.Column("subject", sa.Text, nullable=False),
        sa.Column("unit", ID),
        sa.Column("file_id", ID),
        sa.Column(
            "kinds",
            sa.ARRAY(sa.String(3)),
            nullable=False,
            comment="Id prefixes of the hidden matters",
        ),
        sa.Column("reason", sa.Text, nullable=False),
        sa.Column("since", INSTANT, nullable=False),
        sa.Column("lifted_at", INSTANT),
        sa.CheckConstraint("(unit IS NULL) <> (file_id IS NULL)", name="ck_recusals_unit_or_file"),
        sa.PrimaryKeyConstraint("id", name="pk_recusals"),
    )
    op.create_index("ix_recusals_subject", "recusals", ["subject"])
    op.create_table(
        "deadlines",
        sa.Column("matter_id", ID, nullable=False),
        sa.Column("rule", sa.String(60), nullable=False),
        sa.Column("article", sa.String(20), nullable=False),
        sa.Column("due_on", sa.Date, nullable=False),
        sa.Column("ends_at", INSTANT, nullable=False),
        sa.Column("remind_at", INSTANT),
        sa.Column("met_at", INSTANT),
        sa.Column("missed_at", INSTANT),
        sa.ForeignKeyConstraint(["matter_id"], ["matters.id"], name="fk_deadlines_matter_id"),
        sa.PrimaryKeyConstraint("matter_id", "rule", name="pk_deadlines"),
    )
    op.create_index(
        "ix_deadlines_reminders",
        "deadlines",
        ["remind_at"],
        postgresql_where=sa.text("met_at IS NULL AND missed_at IS NULL AND remind_at IS NOT NULL"),
    )
    op.create_index(
        "ix_deadlines_running",
        "deadlines",
        ["ends_at"],
        postgresql_where=sa.text("met_at IS NULL AND missed_at IS NULL"),
    )
    op.create_table(
        "docket_entries",
        sa.Column("matter_id", ID, nullable=False),
        sa.Column("number", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("action", sa.String(40), nullable=False),
        sa.Column("entered_at", INSTANT, nullable=False),
        sa.Column("capacity", sa.String(40)),
        sa.Column("subject", sa.Text),
        sa.Column("member_id", ID),
        sa.Column("visible_to", sa.ARRAY(sa.String(20)), nullable=False),
        sa.Column("text", sa.Text),
        sa.Column("details", sa.JSON(none_as_null=True)),
        sa.Column("salt", sa.String(32), nullable=False),
        sa.Column(
            "digest", sa.String(64), nullable=False, comment="SHA-256 of the salt and the content"
        ),
        sa.Column(
            "head", sa.String(64), nullable=False, comment="Head of the hash chain with this entry"
        ),
        sa.Column("in_dispute", sa.Boolean, sa.Computed("matter_id LIKE 'dsp%'", persisted=True)),
        sa.CheckConstraint(
            "matter_id NOT LIKE 'dsp%' OR NOT visible_to && '{organ,members,authority}'",
            name="ck_docket_entries_dispute_is_confidential",
        ),
        sa.CheckConstraint(
            "matter_id NOT LIKE 'rpt%' OR NOT visible_to && '{reported,respondent,members}'",
            name="ck_docket_entries_reporter_is_hidden",
        ),
        sa.ForeignKeyConstraint(["matter_id"], ["matters.id"], name="fk_docket_entries_matter_id"),
        sa.PrimaryKeyConstraint("matter_id", "number", name="pk_docket_entries"),
        sa.UniqueConstraint(
            "matter_id",
            "number",
            "in_dispute",
            name="uq_docket_entries_matter_id_number_in_dispute",
        ),
    )
    op.create_table(
        "document_chunks",
        sa.Column("document_id", ID, nullable=False),
        sa.Column("number", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("data", sa.LargeBinary, nullable=False),
        sa.ForeignKeyConstraint(
            ["document_id"],
            ["documents.id"],
            name="fk_document_chunks_document_id",
            ondelete="CASCADE",
        ),
        sa.PrimaryKeyConstraint("document_id", "number", name="pk_document_chunks"),
    )
    op.create_table(
        "participants",
        sa.Column("matter_id", ID, nullable=False),
        sa.Column("holder", sa.Text(collation="C"), nullable=False),
        sa.Column("capacity", sa.String(40), nullable=False),
        sa.Column("since", INSTANT, nullable=False),
        sa.Column("until", INSTANT),
        sa.ForeignKeyConstraint(["matter_id"], ["matters.id"], name="fk_participants_matter_id"),
        sa.PrimaryKeyConstraint("matter_id", "holder", name="pk_participants"),
        comment="By its key, a unit or person has only one capacity in a matter",
    )
    op.create_index("ix_participants_holder", "participants", ["holder", "matter_id"])
    op.create_table(
        "results",
        sa.Column("number", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("edition", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("case_id", ID, nullable=False),
        sa.Column("measure", sa.String(20)),
        sa.Column("member_id", ID, comment="Null if no breach was established"),
        sa.Column("provisions", sa.ARRAY(sa.String(40)), nullable=False),
        sa.Column("text_zh", sa.Text, nullable=False),
        sa.Column("text_en", sa.Text),
        sa.Column("redactions", sa.JSON, nullable=False),
        sa.Column(
            "days",
            sa.Integer,
            nullable=False,
            comment="From the opening of the case to the publication",
        ),
        sa.Column("missed_deadlines", sa.Integer, nullable=False),
        sa.Column("published_at", INSTANT, nullable=False),
        sa.ForeignKeyConstraint(["case_id"], ["matters.id"], name="fk_results_case_id"),
        sa.PrimaryKeyConstraint("number", "edition", name="pk_results"),
    )
    op.create_index("ix_results_case_id", "results", ["case_id"])
    op.create_table(
        "exhibits",
        sa.Column("matter_id", ID, nullable=False),
        sa.Column("number", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("document_id", ID, nullable=False),
        sa.Column("title", sa.Text, nullable=False),
        sa.Column("in_dispute", sa.Boolean, nullable=False),
        sa.ForeignKeyConstraint(
            ["document_id", "in_dispute"],
            ["documents.id", "documents.in_dispute"],
            name="fk_exhibits_document_id_in_dispute",
        ),
        sa.ForeignKeyConstraint(
            ["matter_id", "number", "in_dispute"],
            ["docket_entries.matter_id", "docket_entries.number", "docket_entries.in_dispute"],
            name="fk_exhibits_matter_id_number_in_dispute",
        ),
        sa.PrimaryKeyConstraint("matter_id", "number", "document_id", name="pk_exhibits"),
        comment="The composite keys keep documents of disputes out of other matters, and the reverse",
    )
    op.create_index("ix_exhibits_document_id", "exhibits", ["document_id"])


def downgrade() -> None:
    drop_all_tables()
