"""Add tables for calendar feed URLs and officers' morning e-mail."""

import sqlalchemy as sa
from alembic import op

revision = "0011"
down_revision = "0010"


def upgrade() -> None:
    op.create_table(
        "calendars",
        sa.Column("digest", sa.String(64), nullable=False, comment="SHA-256 of the secret"),
        sa.Column("subject", sa.Text, nullable=False),
        sa.Column("member_id", sa.String(64, collation="C")),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("digest", name="pk_calendars"),
    )
    op.create_index("ix_calendars_subject", "calendars", ["subject"])
    op.create_table(
        "officer_emails",
        sa.Column("subject", sa.Text, nullable=False),
        sa.Column("address", sa.Text, nullable=False),
        sa.Column("roles", sa.ARRAY(sa.String(20)), nullable=False),
        sa.Column("told_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True)),
        sa.Column("refusal", sa.Text),
        sa.PrimaryKeyConstraint("subject", name="pk_officer_emails"),
        comment="Where an officer hears in the morning that something waits for one of its roles. told_at: notices since then"
        " are new. due_at: when to look next, null if the address does not exist. refusal: why the latest e-mail failed.",
    )


def downgrade() -> None:
    op.drop_table("officer_emails")
    op.drop_table("calendars")
