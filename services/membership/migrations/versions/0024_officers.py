"""Add the table of officers (the association's staff)."""

from alembic import op

from shared.db.migrations import create_officers

revision = "0024"
down_revision = "0023"


def upgrade() -> None:
    create_officers()


def downgrade() -> None:
    op.drop_table("officers")
