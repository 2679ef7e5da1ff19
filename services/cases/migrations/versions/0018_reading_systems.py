"""Add a mandate flag that lets a member's software system read everything that the member can read."""

import sqlalchemy as sa
from alembic import op

revision = "0018"
down_revision = "0017"


def upgrade() -> None:
    op.add_column(
        "roster_mandates",
        sa.Column("reads_all", sa.Boolean, nullable=False, server_default=sa.text("false")),
    )


def downgrade() -> None:
    op.drop_column("roster_mandates", "reads_all")
