"""Create the tables for requests pending a second officer's approval."""

from alembic import op

from shared.db.migrations import create_pending_acts

revision = "0011"
down_revision = "0010"


def upgrade() -> None:
    create_pending_acts()


def downgrade() -> None:
    op.execute("DROP TABLE pending_acts, pending_requests")
