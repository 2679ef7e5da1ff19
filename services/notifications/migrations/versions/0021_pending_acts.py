"""Add the tables for requests pending a second officer's approval."""

from alembic import op

from shared.db.migrations import create_pending_acts

revision = "0021"
down_revision = "0020"


def upgrade() -> None:
    create_pending_acts()


def downgrade() -> None:
    op.execute("DROP TABLE pending_acts, pending_requests")
