"""Add columns for webhook recovery, failing webhook receivers, and reminders to acknowledge a circular."""

import sqlalchemy as sa
from alembic import op

revision = "0004"
down_revision = "0003"

QUEUES = (
    "due_at: when the endpoint can be leased next, or when its current lease expires."
    " held_until: no requests before then, because the receiver asked for it."
)


def upgrade() -> None:
    op.add_column("webhook_endpoints", sa.Column("recovering_after", sa.String(64, collation="C")))
    op.add_column("circulars", sa.Column("remind_on", sa.Date))
    op.create_index(
        "ix_circulars_remind_on",
        "circulars",
        ["remind_on"],
        postgresql_where=sa.text("remind_on IS NOT NULL"),
    )
    op.add_column("webhook_queues", sa.Column("failing_since", sa.DateTime(timezone=True)))
    op.create_table_comment(
        "webhook_queues",
        f"{QUEUES} failing_since: the first attempt after which none succeeded.",
    )


def downgrade() -> None:
    op.create_table_comment("webhook_queues", QUEUES)
    op.drop_column("webhook_queues", "failing_since")
    op.drop_column("circulars", "remind_on")
    op.drop_column("webhook_endpoints", "recovering_after")
