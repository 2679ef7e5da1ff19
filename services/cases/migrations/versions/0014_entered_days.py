"""Add the table of non-working days recorded by the association's staff."""

from alembic import op

from shared.db.migrations import create_entered_days

revision = "0014"
down_revision = "0013"


def upgrade() -> None:
    create_entered_days()


def downgrade() -> None:
    op.drop_table("entered_days")
