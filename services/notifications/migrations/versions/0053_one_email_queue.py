"""Convert what early releases left in the e-mail tables, and drop their tables and columns."""

import sqlalchemy as sa
from alembic import op

revision = "00053"
down_revision = "00052"

LETTERS_COMMENT = (
    "E-mail to people. texts: title and body in each language. due_at: the next attempt, null if there is none."
    " refusal: why the latest attempt failed. representative_id, member_id, officer: in which capacity the person gets it."
    " notice_id: the notice that it contains; texts {}."
)

MOVE_UNSENT_MANDATE_EMAILS = """
INSERT INTO letters (id, address, texts, link, due_at, representative_id, member_id)
SELECT representative_id, split_part(subject, ' ', 2),
       json_build_array(
           json_build_array(
               '您已成为' || legal_name_zh || '的授权代表',
               '请打开下方链接，用本邮箱登录后查看您的权限，无需注册或设置密码。'),
           json_build_array(
               'You are now a representative of ' || coalesce(nullif(legal_name_en, ''), legal_name_zh),
               'Follow the link below and sign in with this e-mail address to see your permissions.')),
       '/v1/', due_at, representative_id, member_id
FROM mandate_emails JOIN roster_mandates USING (representative_id) JOIN roster_particulars USING (member_id)
WHERE due_at IS NOT NULL AND until_version IS NULL
ON CONFLICT DO NOTHING
"""
"""Revision 0018 has copied the e-mails that were sent."""

RECORD_MISSED_SYSTEMS = """
WITH given AS MATERIALIZED (
    SELECT CAST(body AS json) -> 'data' AS data FROM incoming_events
    WHERE type = 'membership.representative.appointed.v1')
INSERT INTO machine_mandates
SELECT data ->> 'representative_id' FROM given WHERE data ->> 'kind' = 'machine'
ON CONFLICT DO NOTHING
"""
"""0.1.0 did not record them if it ran after revision 0019."""

ENABLE_UNPROVEN_ADDRESSES = """
WITH enabled AS (
    UPDATE webhook_endpoints AS e
    SET status = 'active', disabled_reason = NULL, version = version + 1,
        verified_at = procedure_now(), entitled_since = procedure_now(), updated_at = procedure_now()
    FROM webhook_queues AS q
    WHERE q.endpoint_id = e.id AND e.url LIKE 'mailto:%' AND e.status = 'disabled' AND q.refusal IS NULL
    RETURNING e.id
), forgotten AS (
    DELETE FROM missing_contacts WHERE endpoint_id IN (SELECT id FROM enabled)
), retried AS (
    UPDATE webhook_deliveries SET failures = 0, next_attempt_at = least(next_attempt_at, now())
    WHERE status = 'pending' AND endpoint_id IN (SELECT id FROM enabled)
)
UPDATE webhook_queues SET due_at = now(), held_until = NULL, failing_since = NULL, reported_at = NULL
WHERE endpoint_id IN (SELECT id FROM enabled)
"""
"""0.1.0 disabled an address after any rejection, without a reason. If it does not exist, the next e-mail shows that."""


def upgrade() -> None:
    op.execute(MOVE_UNSENT_MANDATE_EMAILS)
    op.drop_table("mandate_emails")
    op.create_table_comment("letters", LETTERS_COMMENT.format("is then not used"))

    op.execute("UPDATE mailbox_faults SET step = 'content' WHERE refuses_content")
    op.drop_column("mailbox_faults", "refuses_content")
    op.drop_table("refused_recipients")

    op.execute(RECORD_MISSED_SYSTEMS)
    op.execute(ENABLE_UNPROVEN_ADDRESSES)
    op.execute("UPDATE webhook_queues SET is_slow = false WHERE is_mail AND is_slow")


def downgrade() -> None:
    op.create_table("refused_recipients", sa.Column("digest", sa.Text, primary_key=True))
    op.add_column(
        "mailbox_faults",
        sa.Column("refuses_content", sa.Boolean, nullable=False, server_default=sa.text("false")),
    )

    op.create_table_comment("letters", LETTERS_COMMENT.format("then has only the titles"))
    op.create_table(
        "mandate_emails",
        sa.Column("representative_id", sa.String(64, collation="C"), primary_key=True),
        sa.Column("attempts", sa.Integer, server_default="0", nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True)),
        sa.Column("refusal", sa.Text),
    )
