"""Add the queue of e-mails to people who do not represent a member yet."""

import sqlalchemy as sa
from alembic import op

revision = "0012"
down_revision = "0011"


def upgrade() -> None:
    op.create_table(
        "letters",
        sa.Column("id", sa.String(64, collation="C"), nullable=False),
        sa.Column("address", sa.Text, nullable=False),
        sa.Column("texts", sa.JSON, nullable=False),
        sa.Column("link", sa.Text, nullable=False),
        sa.Column("attempts", sa.Integer, nullable=False, server_default="0"),
        sa.Column("due_at", sa.DateTime(timezone=True)),
        sa.Column("refusal", sa.Text),
        sa.PrimaryKeyConstraint("id", name="pk_letters"),
        comment="E-mail to people who act for no member yet, by the event that it is about. texts: title and body in each"
        " language. due_at: the next attempt, null if there is none. refusal: why the latest attempt failed.",
    )
    op.create_index(
        "ix_letters_due_at", "letters", ["due_at"], postgresql_where=sa.text("due_at IS NOT NULL")
    )


def downgrade() -> None:
    op.drop_table("letters")
