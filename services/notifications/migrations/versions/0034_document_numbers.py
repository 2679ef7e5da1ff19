"""Add the office's own document numbers."""

import sqlalchemy as sa
from alembic import op

from shared.db.migrations import create_document_numbers

revision = "0034"
down_revision = "0033"


def upgrade() -> None:
    create_document_numbers()
    op.add_column("circulars", sa.Column("document_number", sa.Text))


def downgrade() -> None:
    op.drop_column("circulars", "document_number")
    op.drop_table("document_numbers")
