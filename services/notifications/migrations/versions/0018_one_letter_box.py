"""Use the ``letters`` table as the single queue for all e-mail to individuals."""

import sqlalchemy as sa
from alembic import op

revision = "0018"
down_revision = "0017"

ID = sa.String(64, collation="C")
COLUMNS = {"representative_id": ID, "member_id": ID, "notice_id": ID, "officer": sa.Text()}
COMMENT = (
    "E-mail to people. texts: title and body in each language. due_at: the next attempt, null if there is none."
    " refusal: why the latest attempt failed. representative_id, member_id, officer: in which capacity the person gets it."
    " notice_id: the notice that it contains; texts then has only the titles."
)

SENT = """
INSERT INTO letters (id, address, texts, link, attempts, refusal, settled_at, representative_id, member_id)
SELECT representative_id, split_part(subject, ' ', 2), '[]', '', attempts, refusal, procedure_now(),
       representative_id, member_id
FROM mandate_emails JOIN roster_mandates USING (representative_id) WHERE due_at IS NULL
ON CONFLICT DO NOTHING
"""
"""SQL that copies the mandate e-mails already sent to ``letters``, because they can still bounce.

Unsent e-mails stay in the old queue, because a process of the previous release may be sending them.
"""


def upgrade() -> None:
    for name, kind in COLUMNS.items():
        op.add_column("letters", sa.Column(name, kind))
    op.create_index("ix_letters_settled_at", "letters", ["settled_at"])
    op.create_index("ix_letters_member_notice", "letters", ["member_id", "notice_id"])
    op.create_table_comment("letters", COMMENT)
    op.execute(SENT)


def downgrade() -> None:
    op.drop_index("ix_letters_settled_at", "letters")
    for name in COLUMNS:
        op.drop_column("letters", name)
