"""Add ``imports.columns``, which stores the names of the columns read from the imported file."""

import sqlalchemy as sa
from alembic import op

revision = "0012"
down_revision = "0011"


def upgrade() -> None:
    op.add_column("imports", sa.Column("columns", sa.JSON, nullable=False, server_default="{}"))


def downgrade() -> None:
    op.drop_column("imports", "columns")
