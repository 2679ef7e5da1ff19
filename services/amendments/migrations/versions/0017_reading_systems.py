"""Add ``roster_mandates.reads_all``, which lets a member's software system read everything the member can."""

import sqlalchemy as sa
from alembic import op

revision = "0017"
down_revision = "0016"


def upgrade() -> None:
    op.add_column(
        "roster_mandates",
        sa.Column("reads_all", sa.Boolean, nullable=False, server_default=sa.text("false")),
    )


def downgrade() -> None:
    op.drop_column("roster_mandates", "reads_all")
