"""Add a column for the mail server's rejection of the latest e-mail to a contact address."""

import sqlalchemy as sa
from alembic import op

revision = "0007"
down_revision = "0006"

QUEUES = (
    "due_at: when the endpoint can be leased next, or when its current lease expires."
    " held_until: no requests before then, because the receiver asked for it."
    " failing_since: the first attempt after which none succeeded."
)


def upgrade() -> None:
    op.add_column("webhook_queues", sa.Column("refusal", sa.Text))
    op.create_table_comment(
        "webhook_queues",
        f"{QUEUES} refusal: what the mail server said about the latest e-mail, null if it took it.",
    )


def downgrade() -> None:
    op.create_table_comment("webhook_queues", QUEUES)
    op.drop_column("webhook_queues", "refusal")
