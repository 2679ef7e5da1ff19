"""Add the table of secret calendar feed URLs."""

import sqlalchemy as sa
from alembic import op

revision = "0006"
down_revision = "0005"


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


def downgrade() -> None:
    op.drop_table("calendars")
