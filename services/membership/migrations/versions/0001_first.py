"""Create the initial tables of the membership service."""

import sqlalchemy as sa
from alembic import op

from shared.db.migrations import create_common_tables, drop_all_tables

revision = "0001"
down_revision = None

ID = sa.String(64, collation="C")
INSTANT = sa.DateTime(timezone=True)


def index(table: str, name: str, columns: str, where: str | None = None) -> None:
    op.create_index(
        f"ix_{table}_{name}", table, columns.split(), postgresql_where=where and sa.text(where)
    )


def unique_index(table: str, name: str, columns: str, where: str | None = None) -> None:
    op.create_index(
        f"uq_{table}_{name}",
        table,
        columns.split(),
        unique=True,
        postgresql_where=where and sa.text(where),
    )


def upgrade() -> None:
    create_common_tables(keeps_roster=False)
    op.create_table(
        "applications",
        sa.Column("id", ID, nullable=False),
        sa.Column("kind", sa.String(40), nullable=False),
        sa.Column("status", sa.String(40), nullable=False),
        sa.Column("applicant", sa.Text, nullable=False),
        sa.Column("identifier", sa.String(18), nullable=False),
        sa.Column("particulars", sa.JSON, nullable=False),
        sa.Column("legal_representative_subject", sa.Text, nullable=False),
        sa.Column("accepts_rules", sa.Boolean, nullable=False),
        sa.Column("entrusted", sa.JSON, nullable=False),
        sa.Column("member_id", ID),
        sa.Column("cancellation_deciders", sa.JSON, nullable=False),
        sa.Column("submitted_at", INSTANT, nullable=False),
        sa.Column("review_due_on", sa.Date, nullable=False),
        sa.Column("review_basis", sa.JSON, nullable=False),
        sa.Column("missing", sa.JSON, nullable=False),
        sa.Column("ground", sa.String(40)),
        sa.Column("reasons", sa.Text),
        sa.Column("decided_at", INSTANT),
        sa.Column("decided_by", sa.Text),
        sa.Column("signed_at", INSTANT),
        sa.Column("signed_by", sa.Text),
        sa.Column("retracted_at", INSTANT),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("updated_at", INSTANT, nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_applications"),
    )
    index("applications", "applicant_id", "applicant id")
    index("applications", "status_id", "status id")
    op.create_table(
        "bulletins",
        sa.Column("number", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("id", ID, nullable=False),
        sa.Column("erratum_of", sa.Integer),
        sa.Column("from_day", sa.Date, nullable=False),
        sa.Column("to_day", sa.Date, nullable=False),
        sa.Column("published_at", INSTANT, nullable=False),
        sa.Column("content", sa.JSON, nullable=False),
        sa.ForeignKeyConstraint(
            ["erratum_of"], ["bulletins.number"], name="fk_bulletins_erratum_of"
        ),
        sa.PrimaryKeyConstraint("number", name="pk_bulletins"),
        sa.UniqueConstraint("id", name="uq_bulletins_id"),
    )
    unique_index("bulletins", "period", "from_day", "erratum_of IS NULL")
    op.create_table(
        "imports",
        sa.Column("id", ID, nullable=False),
        sa.Column("status", sa.String(12), nullable=False),
        sa.Column("dry_run", sa.Boolean, nullable=False),
        sa.Column("media_type", sa.String(80), server_default="text/csv", nullable=False),
        sa.Column("file", sa.LargeBinary),
        sa.Column("attempts", sa.Integer, server_default="0", nullable=False),
        sa.Column("requested_by", sa.Text, nullable=False),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("finished_at", INSTANT),
        sa.Column("rows_total", sa.Integer),
        sa.Column("rows_checked", sa.Integer, server_default="0", nullable=False),
        sa.Column("rows_accepted", sa.Integer, server_default="0", nullable=False),
        sa.Column("rows_refused", sa.Integer, server_default="0", nullable=False),
        sa.Column("updated_at", INSTANT, nullable=False),
        sa.CheckConstraint(
            "status IN ('queued', 'checking', 'refused', 'checked', 'done', 'failed')",
            name="ck_imports_status_known",
        ),
        sa.PrimaryKeyConstraint("id", name="pk_imports"),
    )
    index("imports", "status_id", "status id")
    op.create_table(
        "live_entities",
        sa.Column("identifier", sa.String(18), nullable=False),
        sa.Column("holder_id", ID, nullable=False),
        sa.PrimaryKeyConstraint("identifier", name="pk_live_entities"),
        comment="The application in progress or the membership of each legal entity",
    )
    op.create_table(
        "members",
        sa.Column("id", ID, nullable=False),
        sa.Column("identifier", sa.String(18), nullable=False),
        sa.Column("due_at", INSTANT),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("updated_at", INSTANT, nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_members"),
        sa.UniqueConstraint("identifier", name="uq_members_identifier"),
    )
    index("members", "due_at", "due_at", "due_at IS NOT NULL")
    op.create_table(
        "register_changes",
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("head", sa.String(64), nullable=False),
        sa.Column("aggregate_id", ID, nullable=False),
        sa.Column("type", sa.String(120), nullable=False),
        sa.Column("recorded_at", INSTANT, nullable=False),
        sa.Column("effective_on", sa.Date, nullable=False),
        sa.PrimaryKeyConstraint("version", name="pk_register_changes"),
        comment="All changes of the register with their chain heads; their content is in the retained events",
    )
    op.create_table(
        "register_head",
        sa.Column("only", sa.Boolean, server_default=sa.text("true"), nullable=False),
        sa.Column("version", sa.Integer, server_default="0", nullable=False),
        sa.Column(
            "head",
            sa.String(64),
            server_default="0000000000000000000000000000000000000000000000000000000000000000",
            nullable=False,
        ),
        sa.CheckConstraint('"only"', name="ck_register_head_one_row"),
        sa.PrimaryKeyConstraint("only", name="pk_register_head"),
    )
    op.create_table(
        "claim_codes",
        sa.Column("id", ID, nullable=False),
        sa.Column("member_id", ID, nullable=False),
        sa.Column("digest", sa.String(64), nullable=False),
        sa.Column("issued_by", sa.Text, nullable=False),
        sa.Column("issued_at", INSTANT, nullable=False),
        sa.Column("expires_at", INSTANT, nullable=False),
        sa.Column("used_at", INSTANT),
        sa.Column("superseded_at", INSTANT),
        sa.ForeignKeyConstraint(["member_id"], ["members.id"], name="fk_claim_codes_member_id"),
        sa.PrimaryKeyConstraint("id", name="pk_claim_codes"),
        sa.UniqueConstraint("digest", name="uq_claim_codes_digest"),
    )
    index("claim_codes", "member_id", "member_id")
    op.create_table(
        "endings",
        sa.Column("id", ID, nullable=False),
        sa.Column("member_id", ID, nullable=False),
        sa.Column("kind", sa.String(40), nullable=False),
        sa.Column("effective_at", INSTANT, nullable=False),
        sa.Column("effective_on", sa.Date, nullable=False),
        sa.Column("announced_at", INSTANT, nullable=False),
        sa.Column("case_id", ID),
        sa.Column("decision_number", sa.String(80)),
        sa.Column("deciders", sa.JSON, nullable=False),
        sa.Column("outcome", sa.String(40)),
        sa.Column("settled_at", INSTANT),
        sa.Column("ended_by", sa.String(40)),
        sa.Column("ended_on", sa.Date),
        sa.Column("successor_id", ID),
        sa.Column("dissolved_on", sa.Date),
        sa.Column("evidence", sa.Text),
        sa.CheckConstraint(
            "(kind = 'merged') = (successor_id IS NOT NULL)", name="ck_endings_merged_into_one"
        ),
        sa.ForeignKeyConstraint(["member_id"], ["members.id"], name="fk_endings_member_id"),
        sa.ForeignKeyConstraint(["successor_id"], ["members.id"], name="fk_endings_successor_id"),
        sa.PrimaryKeyConstraint("id", name="pk_endings"),
        comment="Announced endings. outcome: null while pending or in effect, otherwise why it has no effect",
    )
    index("endings", "member_id", "member_id")
    index("endings", "successor_id", "successor_id", "successor_id IS NOT NULL")
    op.create_table(
        "import_rows",
        sa.Column("import_id", ID, nullable=False),
        sa.Column("line", sa.Integer, nullable=False),
        sa.Column("problems", sa.ARRAY(sa.Text), nullable=False),
        sa.Column("member_id", ID),
        sa.ForeignKeyConstraint(["import_id"], ["imports.id"], name="fk_import_rows_import_id"),
        sa.PrimaryKeyConstraint("import_id", "line", name="pk_import_rows"),
    )
    op.create_table(
        "particulars",
        sa.Column("member_id", ID, nullable=False),
        sa.Column("entered_version", sa.Integer, nullable=False),
        sa.Column("valid_from", sa.Date, nullable=False),
        sa.Column("valid_until", sa.Date),
        sa.Column("legal_name_zh", sa.Text, nullable=False),
        sa.Column("legal_name_en", sa.Text, nullable=False),
        sa.Column("sectors", sa.ARRAY(sa.String(40)), nullable=False),
        sa.Column("legal_representative", sa.Text, nullable=False),
        sa.Column("contact_email", sa.Text, nullable=False),
        sa.Column("contact_phone", sa.Text),
        sa.Column("group", sa.Text),
        sa.Column("unreachable", sa.Boolean, nullable=False),
        sa.ForeignKeyConstraint(["member_id"], ["members.id"], name="fk_particulars_member_id"),
        sa.PrimaryKeyConstraint("member_id", "entered_version", name="pk_particulars"),
        comment="valid_until: the day from which the next row is valid; null for the latest row",
    )
    op.create_table(
        "periods",
        sa.Column("id", ID, nullable=False),
        sa.Column("member_id", ID, nullable=False),
        sa.Column("opened_on", sa.Date, nullable=False),
        sa.Column("opened_at", INSTANT, nullable=False),
        sa.Column("opened_version", sa.Integer, nullable=False),
        sa.Column("basis", sa.String(40), nullable=False),
        sa.Column("application_id", ID),
        sa.Column("ending_id", ID),
        sa.Column("ended_on", sa.Date),
        sa.Column("ended_at", INSTANT),
        sa.Column("ended_version", sa.Integer),
        sa.CheckConstraint(
            "(ending_id IS NULL) = (ended_on IS NULL)", name="ck_periods_ended_whole"
        ),
        sa.CheckConstraint("ended_on >= opened_on", name="ck_periods_ends_after_it_opens"),
        sa.ForeignKeyConstraint(["ending_id"], ["endings.id"], name="fk_periods_ending_id"),
        sa.ForeignKeyConstraint(["member_id"], ["members.id"], name="fk_periods_member_id"),
        sa.PrimaryKeyConstraint("id", name="pk_periods"),
    )
    index("periods", "days", "opened_on ended_on")
    index("periods", "member_id", "member_id")
    unique_index("periods", "running", "member_id", "ending_id IS NULL")
    op.create_table(
        "mandates",
        sa.Column("id", ID, nullable=False),
        sa.Column("member_id", ID, nullable=False),
        sa.Column("period_id", ID, nullable=False),
        sa.Column("kind", sa.String(40), nullable=False),
        sa.Column("subject", sa.Text, nullable=False),
        sa.Column("name", sa.Text, nullable=False),
        sa.Column("scopes", sa.ARRAY(sa.String(20)), nullable=False),
        sa.Column("valid_from", INSTANT, nullable=False),
        sa.Column("valid_until", INSTANT),
        sa.Column("removed_at", INSTANT),
        sa.ForeignKeyConstraint(["member_id"], ["members.id"], name="fk_mandates_member_id"),
        sa.ForeignKeyConstraint(["period_id"], ["periods.id"], name="fk_mandates_period_id"),
        sa.PrimaryKeyConstraint("id", name="pk_mandates"),
    )
    index("mandates", "member_subject", "member_id subject")


def downgrade() -> None:
    drop_all_tables()
