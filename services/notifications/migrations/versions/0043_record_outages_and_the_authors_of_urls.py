"""Record outages and the authors of URLs."""

import sqlalchemy as sa
from alembic import op

revision = "0043"
down_revision = "0042"


def upgrade() -> None:
    op.add_column("webhook_attempts", sa.Column("tls_error", sa.Text(), nullable=True))
    op.add_column("webhook_attempts", sa.Column("is_ascii", sa.Boolean(), nullable=True))
    op.create_index(
        "ix_webhook_deliveries_failed",
        "webhook_deliveries",
        ["endpoint_id"],
        unique=False,
        postgresql_where=sa.text("status = 'failed'"),
    )
    op.add_column("webhook_endpoints", sa.Column("authored_url", sa.Text(), nullable=True))
    op.add_column("webhook_endpoints", sa.Column("author_system", sa.Text(), nullable=True))
    op.add_column(
        "webhook_endpoints", sa.Column("stopped_at", sa.DateTime(timezone=True), nullable=True)
    )
    op.add_column(
        "webhook_queues", sa.Column("failed_at", sa.DateTime(timezone=True), nullable=True)
    )
    op.add_column("webhook_queues", sa.Column("idle_time", sa.Interval(), nullable=True))
    op.add_column(
        "webhook_queues", sa.Column("reported_at", sa.DateTime(timezone=True), nullable=True)
    )


def downgrade() -> None:
    op.drop_column("webhook_queues", "reported_at")
    op.drop_column("webhook_queues", "idle_time")
    op.drop_column("webhook_queues", "failed_at")
    op.drop_column("webhook_endpoints", "stopped_at")
    op.drop_column("webhook_endpoints", "author_system")
    op.drop_column("webhook_endpoints", "authored_url")
    op.drop_index(
        "ix_webhook_deliveries_failed",
        table_name="webhook_deliveries",
        postgresql_where=sa.text("status = 'failed'"),
    )
    op.drop_column("webhook_attempts", "is_ascii")
    op.drop_column("webhook_attempts", "tls_error")
