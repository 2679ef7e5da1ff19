"""Add a flag to mandates that lets a connected system read everything its unit can read."""

import sqlalchemy as sa
from alembic import op

revision = "0030"
down_revision = "0029"


def upgrade() -> None:
    op.add_column(
        "roster_mandates",
        sa.Column("reads_all", sa.Boolean, nullable=False, server_default=sa.text("false")),
    )


def downgrade() -> None:
    op.drop_column("roster_mandates", "reads_all")
