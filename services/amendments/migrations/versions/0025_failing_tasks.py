"""Record the background tasks that keep failing."""

from alembic import op

from shared.db.migrations import create_failing_tasks

revision = "0025"
down_revision = "0024"


def upgrade() -> None:
    create_failing_tasks()


def downgrade() -> None:
    op.drop_table("failing_tasks")
