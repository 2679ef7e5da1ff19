"""Add ``mandates.reads_all``, which gives a member's IT system read access to the member's data."""

import sqlalchemy as sa
from alembic import op

revision = "0033"
down_revision = "0032"


def upgrade() -> None:
    op.add_column(
        "mandates",
        sa.Column("reads_all", sa.Boolean, nullable=False, server_default=sa.text("false")),
    )


def downgrade() -> None:
    op.drop_column("mandates", "reads_all")
