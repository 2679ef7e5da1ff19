"""Record how the mail server answers for each address, starting with the latest e-mails in the logs."""

import sqlalchemy as sa
from alembic import op

revision = "0047"
down_revision = "0046"


def upgrade() -> None:
    op.add_column("mailbox_faults", sa.Column("step", sa.String(40), nullable=True))
    op.create_table(
        "mail_recipients",
        sa.Column("digest", sa.Text, nullable=False),
        sa.Column("standing", sa.String(40), nullable=False),
        sa.Column("has_worked", sa.Boolean, nullable=False),
        sa.Column("tried_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("refused_at", sa.DateTime(timezone=True), nullable=True),
        sa.PrimaryKeyConstraint("digest", name="pk_mail_recipients"),
        comment="How the mail server has answered for each address, by the hash of the address.",
    )
    op.create_index(
        "ix_mail_recipients_unsettled",
        "mail_recipients",
        ["digest"],
        postgresql_where="standing = 'doubtful' OR refused_at IS NOT NULL",
    )

    # The logs do not say whose fault a refusal was, so during an alarm its address is only doubtful.
    op.execute("""
        INSERT INTO mail_recipients (digest, standing, has_worked)
        SELECT DISTINCT ON (address) encode(sha256(convert_to(address, 'UTF8')), 'hex'),
               CASE WHEN refusal IS NULL THEN 'clear'
                    WHEN EXISTS (SELECT FROM mailbox_faults) THEN 'doubtful' ELSE 'failed' END,
               refusal IS NULL
        FROM (
            SELECT lower(address) AS address, refusal, coalesce(settled_at, due_at) AS at FROM letters
            WHERE settled_at IS NOT NULL OR refusal IS NOT NULL
            UNION ALL
            SELECT lower(substr(e.url, length('mailto:') + 1)), q.refusal, 'infinity'
            FROM webhook_endpoints AS e JOIN webhook_queues AS q ON q.endpoint_id = e.id
            WHERE q.is_mail AND (q.refusal IS NOT NULL OR EXISTS (
                SELECT FROM webhook_deliveries AS d JOIN webhook_attempts AS a ON a.delivery_id = d.id
                WHERE d.endpoint_id = e.id AND a.outcome = 'delivered' AND a.target_url = e.url))
        ) AS answers
        ORDER BY address, at DESC
    """)


def downgrade() -> None:
    op.drop_table("mail_recipients")
    op.drop_column("mailbox_faults", "step")
