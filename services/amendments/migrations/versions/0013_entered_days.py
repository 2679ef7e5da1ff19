"""Create the ``entered_days`` table for the public holidays that the association's office has recorded."""

from alembic import op

from shared.db.migrations import create_entered_days

revision = "0013"
down_revision = "0012"


def upgrade() -> None:
    create_entered_days()


def downgrade() -> None:
    op.drop_table("entered_days")
