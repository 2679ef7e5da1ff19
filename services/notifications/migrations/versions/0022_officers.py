"""Add the local copy of the list of officers."""

from alembic import op

from shared.db.migrations import create_officers

revision = "0022"
down_revision = "0021"


def upgrade() -> None:
    create_officers()


def downgrade() -> None:
    op.drop_table("officers")
