"""Add the disconnected systems whose webhooks have yet to be checked."""

import sqlalchemy as sa
from alembic import op

revision = "0044"
down_revision = "0043"


def upgrade() -> None:
    op.create_table(
        "disconnected_systems",
        sa.Column("representative_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("member_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("subject", sa.Text, nullable=False),
        sa.Column("name", sa.Text, nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("representative_id", name="pk_disconnected_systems"),
        comment="The systems whose mandates have just ended. At due_at, the member is told of their remaining webhooks.",
    )


def downgrade() -> None:
    op.drop_table("disconnected_systems")
