"""Add the table of non-working days entered by the association's office."""

from alembic import op

from shared.db.migrations import create_entered_days

revision = "0026"
down_revision = "0025"


def upgrade() -> None:
    create_entered_days()


def downgrade() -> None:
    op.drop_table("entered_days")
