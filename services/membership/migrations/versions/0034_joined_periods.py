"""Add ``periods.is_joined``, which marks a membership period that was merged into the next one."""

import sqlalchemy as sa
from alembic import op

revision = "0034"
down_revision = "0033"


def upgrade() -> None:
    op.add_column(
        "periods",
        sa.Column("is_joined", sa.Boolean, nullable=False, server_default=sa.text("false")),
    )


def downgrade() -> None:
    op.drop_column("periods", "is_joined")
