"""Record people too as the authors of URLs, and drop the queue of disconnected systems, whose webhooks stop at once."""

import sqlalchemy as sa
from alembic import op

revision = "00056"
down_revision = "00055"


def upgrade() -> None:
    op.alter_column("webhook_endpoints", "author_system", new_column_name="author")
    op.create_index("ix_webhook_endpoints_author", "webhook_endpoints", ["author"])
    op.drop_table("disconnected_systems")


def downgrade() -> None:
    op.create_table(
        "disconnected_systems",
        sa.Column("representative_id", sa.String(64, collation="C"), primary_key=True),
        sa.Column("member_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("subject", sa.Text, nullable=False),
        sa.Column("name", sa.Text, nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=False),
    )

    op.execute("UPDATE webhook_endpoints SET author = NULL WHERE url_set_by = 'person'")
    op.execute(
        "UPDATE webhook_endpoints SET disabled_reason = 'gone' WHERE disabled_reason = 'author_left'"
    )
    op.drop_index("ix_webhook_endpoints_author", "webhook_endpoints")
    op.alter_column("webhook_endpoints", "author", new_column_name="author_system")
