"""Add circulars' reply slips (questionnaires), members' replies and the replies' attachments."""

import sqlalchemy as sa
from alembic import op

revision = "0024"
down_revision = "0023"

ID = sa.String(64, collation="C")


def upgrade() -> None:
    op.add_column("circulars", sa.Column("reply_slip", sa.Text))
    op.add_column("notices", sa.Column("questions", sa.JSON))
    op.create_table(
        "replies",
        sa.Column("notice_id", ID, nullable=False),
        sa.Column("member_id", ID, nullable=False),
        sa.Column("reply", sa.JSON, nullable=False),
        sa.PrimaryKeyConstraint("notice_id", "member_id", name="pk_replies"),
        sa.ForeignKeyConstraint(["notice_id"], ["notices.id"], name="fk_replies_notice_id"),
    )
    op.create_table(
        "reply_documents",
        sa.Column("id", ID, nullable=False),
        sa.Column("notice_id", ID, nullable=False),
        sa.Column("member_id", ID, nullable=False),
        sa.Column("title", sa.String(200), nullable=False),
        sa.Column("size", sa.Integer, nullable=False),
        sa.Column("sha256", sa.String(64), nullable=False),
        sa.Column("uploaded_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_reply_documents"),
        sa.ForeignKeyConstraint(["notice_id"], ["notices.id"], name="fk_reply_documents_notice_id"),
    )
    op.create_index("ix_reply_documents_owner", "reply_documents", ["notice_id", "member_id"])
    op.create_table(
        "reply_chunks",
        sa.Column("document_id", ID, nullable=False),
        sa.Column("number", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("data", sa.LargeBinary, nullable=False),
        sa.PrimaryKeyConstraint("document_id", "number", name="pk_reply_chunks"),
        sa.ForeignKeyConstraint(
            ["document_id"],
            ["reply_documents.id"],
            name="fk_reply_chunks_document_id",
            ondelete="CASCADE",
        ),
    )


def downgrade() -> None:
    op.drop_table("reply_chunks")
    op.drop_table("reply_documents")
    op.drop_table("replies")
    op.drop_column("notices", "questions")
    op.drop_column("circulars", "reply_slip")
