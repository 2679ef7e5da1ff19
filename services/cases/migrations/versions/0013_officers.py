"""Add the table that holds the local copy of the officer list."""

from alembic import op

from shared.db.migrations import create_officers

revision = "0013"
down_revision = "0012"


def upgrade() -> None:
    create_officers()


def downgrade() -> None:
    op.drop_table("officers")
