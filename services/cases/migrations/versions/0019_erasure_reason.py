"""Add the reason for a document erasure request, and an index of pending requests."""

import sqlalchemy as sa
from alembic import op

revision = "0019"
down_revision = "0018"


def upgrade() -> None:
    op.add_column("documents", sa.Column("erasure_reason", sa.Text))
    op.create_index(
        "ix_documents_erasure_waits",
        "documents",
        ["erasure_waits_until"],
        postgresql_where=sa.text("erasure_waits_until IS NOT NULL"),
    )


def downgrade() -> None:
    op.drop_index("ix_documents_erasure_waits", "documents")
    op.drop_column("documents", "erasure_reason")
