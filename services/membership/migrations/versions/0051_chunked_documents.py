"""Store every file of an application in chunks, complete the answers of imports, and drop the register's counter."""

import sqlalchemy as sa
from alembic import op

revision = "00051"
down_revision = "00050"

SPLIT_INTO_CHUNKS = """
INSERT INTO application_chunks (document_id, number, data)
SELECT id, number, substring(content FROM number * 524288 + 1 FOR 524288)
FROM application_documents, generate_series(0, (length(content) - 1) / 524288) AS number
WHERE length(content) > 0
"""

ANSWER_AMBIGUOUS_DATES = """
UPDATE imports SET answers = CAST(
    (SELECT jsonb_object_agg(replace(key, 'odd_cell', 'ambiguous_date'), value)
     FROM json_each(answers) WHERE starts_with(key, 'odd_cell')) || CAST(answers AS jsonb) AS json)
WHERE file IS NOT NULL AND strpos(CAST(answers AS text), '"odd_cell') > 0 AND answers -> 'ambiguous_date' IS NULL
"""
"""An answer about odd cells also applied to ambiguous dates without one. An import that has its file can read it again."""


def upgrade() -> None:
    op.execute(ANSWER_AMBIGUOUS_DATES)
    op.execute(SPLIT_INTO_CHUNKS)
    op.drop_column("application_documents", "content")
    op.drop_column("register_head", "revision")


def downgrade() -> None:
    op.add_column(
        "register_head", sa.Column("revision", sa.Integer, nullable=False, server_default="0")
    )
    op.add_column(
        "application_documents",
        sa.Column("content", sa.LargeBinary, nullable=False, server_default=""),
    )
    op.alter_column("application_documents", "content", server_default=None)
