"""Add the office's own document numbers."""

import sqlalchemy as sa
from alembic import op

from shared.db.migrations import create_document_numbers

revision = "0021"
down_revision = "0020"


def upgrade() -> None:
    create_document_numbers()
    op.add_column("results", sa.Column("document_number", sa.Text))


def downgrade() -> None:
    op.drop_column("results", "document_number")
    op.drop_table("document_numbers")
