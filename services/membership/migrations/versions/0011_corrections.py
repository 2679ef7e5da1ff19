"""Add member corrections pending approval, imports that update members, and chunked storage for documents."""

import sqlalchemy as sa
from alembic import op

revision = "0011"
down_revision = "0010"


def upgrade() -> None:
    op.add_column("members", sa.Column("correction", sa.JSON))
    op.add_column(
        "imports",
        sa.Column("has_changes", sa.Boolean, nullable=False, server_default=sa.text("false")),
    )
    op.add_column("import_rows", sa.Column("changes", sa.JSON, nullable=False, server_default="[]"))
    op.create_table(
        "application_chunks",
        sa.Column("document_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("number", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("data", sa.LargeBinary, nullable=False),
        sa.PrimaryKeyConstraint("document_id", "number", name="pk_application_chunks"),
        sa.ForeignKeyConstraint(
            ["document_id"],
            ["application_documents.id"],
            name="fk_application_chunks_document_id",
            ondelete="CASCADE",
        ),
    )


def downgrade() -> None:
    op.drop_table("application_chunks")
    op.drop_column("import_rows", "changes")
    op.drop_column("imports", "has_changes")
    op.drop_column("members", "correction")
