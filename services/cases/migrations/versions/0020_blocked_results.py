"""Add the time at which a result's text was blocked, and the tables for two-person approval of blocking."""

import sqlalchemy as sa
from alembic import op

from shared.db.migrations import create_pending_acts

revision = "0020"
down_revision = "0019"


def upgrade() -> None:
    op.add_column("results", sa.Column("blocked_at", sa.DateTime(timezone=True)))
    create_pending_acts()


def downgrade() -> None:
    op.execute("DROP TABLE pending_acts, pending_requests")
    op.drop_column("results", "blocked_at")
