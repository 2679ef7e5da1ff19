"""Add a revision counter to the convention, and create the ``acts`` audit table."""

import sqlalchemy as sa
from alembic import op

revision = "0002"
down_revision = "0001"


def upgrade() -> None:
    op.add_column(
        "convention",
        sa.Column("revision", sa.Integer, server_default=sa.text("0"), nullable=False),
    )
    op.create_table(
        "acts",
        sa.Column("id", sa.String(64, collation="C"), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("subject", sa.Text, nullable=False),
        sa.Column("member_id", sa.String(64, collation="C")),
        sa.Column("roles", sa.ARRAY(sa.String(20)), nullable=False),
        sa.Column("operation", sa.String(80), nullable=False),
        sa.Column("resource", sa.Text(collation="C"), nullable=False),
        sa.Column("request_id", sa.String(64)),
        sa.PrimaryKeyConstraint("id", name="pk_acts"),
    )
    op.create_index("ix_acts_resource_id", "acts", ["resource", "id"])


def downgrade() -> None:
    op.drop_table("acts")
    op.drop_column("convention", "revision")
