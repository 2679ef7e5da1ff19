"""Add a column for the metadata that remains after a circular's text or attachment is blocked (erased)."""

import sqlalchemy as sa
from alembic import op

revision = "0023"
down_revision = "0022"


def upgrade() -> None:
    op.add_column("circulars", sa.Column("blocked", sa.JSON, nullable=False, server_default="[]"))


def downgrade() -> None:
    op.drop_column("circulars", "blocked")
