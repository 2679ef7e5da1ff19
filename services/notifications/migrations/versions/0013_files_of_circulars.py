"""Add circular attachments, the date of a corrected circular, and an index for addresses that several units share."""

import sqlalchemy as sa
from alembic import op

revision = "0013"
down_revision = "0012"

ID = sa.String(64, collation="C")


def upgrade() -> None:
    op.add_column("circulars", sa.Column("corrects_of", sa.Date))
    op.add_column("letters", sa.Column("settled_at", sa.DateTime(timezone=True)))
    op.execute("UPDATE letters SET settled_at = now() WHERE due_at IS NULL")
    op.create_index(
        "ix_webhook_endpoints_url", "webhook_endpoints", ["url"], postgresql_using="hash"
    )
    op.create_table(
        "circular_documents",
        sa.Column("id", ID, nullable=False),
        sa.Column("circular_id", ID, nullable=False),
        sa.Column("title", sa.String(200), nullable=False),
        sa.Column("size", sa.Integer, nullable=False),
        sa.Column("sha256", sa.String(64), nullable=False),
        sa.Column("uploaded_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_circular_documents"),
        sa.ForeignKeyConstraint(
            ["circular_id"], ["circulars.id"], name="fk_circular_documents_circular_id"
        ),
    )
    op.create_index("ix_circular_documents_circular_id", "circular_documents", ["circular_id"])
    op.create_table(
        "circular_chunks",
        sa.Column("document_id", ID, nullable=False),
        sa.Column("number", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("data", sa.LargeBinary, nullable=False),
        sa.PrimaryKeyConstraint("document_id", "number", name="pk_circular_chunks"),
        sa.ForeignKeyConstraint(
            ["document_id"],
            ["circular_documents.id"],
            name="fk_circular_chunks_document_id",
            ondelete="CASCADE",
        ),
    )


def downgrade() -> None:
    op.drop_table("circular_chunks")
    op.drop_table("circular_documents")
    op.drop_column("letters", "settled_at")
    op.drop_index("ix_webhook_endpoints_url", "webhook_endpoints")
    op.drop_column("circulars", "corrects_of")
