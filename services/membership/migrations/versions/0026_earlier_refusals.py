"""Store an application's earlier refusals, which were later corrected or revoked."""

import sqlalchemy as sa
from alembic import op

revision = "0026"
down_revision = "0025"


def upgrade() -> None:
    op.add_column(
        "applications", sa.Column("earlier_refusals", sa.JSON, nullable=False, server_default="[]")
    )


def downgrade() -> None:
    op.drop_column("applications", "earlier_refusals")
