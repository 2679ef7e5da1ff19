"""Add the queue of e-mails to newly appointed representatives."""

import sqlalchemy as sa
from alembic import op

revision = "0010"
down_revision = "0009"


def upgrade() -> None:
    op.create_table(
        "mandate_emails",
        sa.Column("representative_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("attempts", sa.Integer, server_default="0", nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True)),
        sa.Column("refusal", sa.Text),
        sa.PrimaryKeyConstraint("representative_id", name="pk_mandate_emails"),
        comment="The e-mail to a person who got a mandate. due_at: the next attempt, null if there is none."
        " refusal: why the latest attempt failed.",
    )
    op.create_index(
        "ix_mandate_emails_due_at",
        "mandate_emails",
        ["due_at"],
        postgresql_where=sa.text("due_at IS NOT NULL"),
    )


def downgrade() -> None:
    op.drop_table("mandate_emails")
