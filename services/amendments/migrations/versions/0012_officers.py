"""Create the ``officers`` table, the local copy of the association's staff list."""

from alembic import op

from shared.db.migrations import create_officers

revision = "0012"
down_revision = "0011"


def upgrade() -> None:
    create_officers()


def downgrade() -> None:
    op.drop_table("officers")
