"""Add the tables for requests pending a second officer's approval."""

from alembic import op

from shared.db.migrations import create_pending_acts

revision = "0023"
down_revision = "0022"


def upgrade() -> None:
    create_pending_acts()


def downgrade() -> None:
    op.execute("DROP TABLE pending_acts, pending_requests")
