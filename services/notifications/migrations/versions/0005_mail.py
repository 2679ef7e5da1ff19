"""Add e-mail to members' contact addresses, muted categories, officer notices, petitions and custom notice wording."""

import sqlalchemy as sa
from alembic import op

revision = "0005"
down_revision = "0004"

ID = sa.String(64, collation="C")
NUMBER_ALL = (
    "UPDATE circulars SET number = right(id, 20) WHERE status = 'issued' AND number IS NULL"
)
READINGS = "When a member read and acknowledged a notice. No row: it has done neither."
IS_DUE = sa.text("due_at IS NOT NULL")


def upgrade() -> None:
    op.create_table(
        "petitions",
        sa.Column("id", ID, nullable=False),
        sa.Column("member_id", ID, nullable=False),
        sa.Column("title", sa.Text, nullable=False),
        sa.Column("text", sa.Text, nullable=False),
        sa.Column("status", sa.String(40), nullable=False),
        sa.Column("steps", sa.JSON, nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("updated_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_petitions"),
    )
    op.create_table(
        "wordings",
        sa.Column("version", sa.BigInteger, sa.Identity(always=True), nullable=False),
        sa.Column("type", sa.String(120), nullable=False),
        sa.Column("words", sa.JSON),
        sa.Column("replaced", sa.JSON, nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("version", name="pk_wordings"),
        comment="The operator's own words for notices about an event type. The latest row applies. words: null if the"
        " built-in ones do. replaced: the built-in ones at that time.",
    )
    op.create_index("ix_wordings_type", "wordings", ["type"])
    op.create_index("ix_petitions_member_id", "petitions", ["member_id"])
    op.create_table(
        "muted_categories",
        sa.Column("member_id", ID, nullable=False),
        sa.Column("channel", sa.String(40), nullable=False),
        sa.Column("category", sa.String(40), nullable=False),
        sa.CheckConstraint(
            "category IN ('register', 'proposal')", name="ck_muted_categories_category_optional"
        ),
        sa.PrimaryKeyConstraint("member_id", "channel", "category", name="pk_muted_categories"),
        comment="The optional categories that a member does not want in its inbox or by e-mail.",
    )
    op.drop_constraint("ck_circulars_issued_has_number", "circulars")
    op.create_check_constraint(
        "ck_circulars_issued_has_time", "circulars", "(status = 'issued') = (issued_at IS NOT NULL)"
    )
    op.add_column("notices", sa.Column("role", sa.String(40)))
    op.create_check_constraint(
        "ck_notices_role_named", "notices", "(audience = 'role') = (role IS NOT NULL)"
    )
    op.create_index(
        "ix_notices_role", "notices", ["role"], postgresql_where=sa.text("role IS NOT NULL")
    )
    op.create_table_comment("notice_readings", f"{READINGS} For officers, member_id is the role.")
    op.create_table_comment(
        "webhook_endpoints",
        "An endpoint with a mailto URL is the contact address of the member in the register.",
    )
    op.create_index(
        "uq_webhook_endpoints_mail",
        "webhook_endpoints",
        ["member_id"],
        unique=True,
        postgresql_where=sa.text("url LIKE 'mailto:%'"),
    )
    op.add_column(
        "webhook_queues",
        sa.Column("is_mail", sa.Boolean, nullable=False, server_default="false"),
    )
    op.drop_index("ix_webhook_queues_due", "webhook_queues")
    op.create_index(
        "ix_webhook_queues_due",
        "webhook_queues",
        ["is_mail", "is_slow", "due_at"],
        postgresql_where=IS_DUE,
    )


def downgrade() -> None:
    op.execute("DELETE FROM webhook_queues WHERE is_mail")
    op.execute("DELETE FROM webhook_endpoints WHERE url LIKE 'mailto:%'")
    op.drop_index("ix_webhook_queues_due", "webhook_queues")
    op.create_index(
        "ix_webhook_queues_due", "webhook_queues", ["is_slow", "due_at"], postgresql_where=IS_DUE
    )
    op.drop_column("webhook_queues", "is_mail")
    op.drop_index("uq_webhook_endpoints_mail", "webhook_endpoints")
    op.drop_table_comment("webhook_endpoints")
    op.create_table_comment("notice_readings", READINGS)
    op.execute(
        "DELETE FROM notice_readings WHERE notice_id IN (SELECT id FROM notices WHERE role IS NOT NULL)"
    )
    op.execute("DELETE FROM notices WHERE role IS NOT NULL")
    op.drop_column("notices", "role")
    op.drop_constraint("ck_circulars_issued_has_time", "circulars")
    op.execute(NUMBER_ALL)
    op.create_check_constraint(
        "ck_circulars_issued_has_number", "circulars", "(status = 'issued') = (number IS NOT NULL)"
    )
    op.drop_table("muted_categories")
    op.drop_table("petitions")
    op.drop_table("wordings")
