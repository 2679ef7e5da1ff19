"""Add the table for the non-working days that the association has recorded."""

from alembic import op

from shared.db.migrations import create_entered_days

revision = "0028"
down_revision = "0027"


def upgrade() -> None:
    create_entered_days()


def downgrade() -> None:
    op.drop_table("entered_days")
