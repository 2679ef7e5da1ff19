"""Add ``imports.rows_written``, the number of rows that an import has written to the register."""

import sqlalchemy as sa
from alembic import op

revision = "0014"
down_revision = "0013"


def upgrade() -> None:
    op.add_column(
        "imports", sa.Column("rows_written", sa.Integer, nullable=False, server_default="0")
    )
    op.execute("UPDATE imports SET rows_written = rows_total WHERE status = 'done'")


def downgrade() -> None:
    op.drop_column("imports", "rows_written")
