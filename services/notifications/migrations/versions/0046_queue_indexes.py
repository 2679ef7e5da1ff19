"""Index the queued e-mails in the order of sending, and the endpoints whose messages are being resent."""

from alembic import op

revision = "0046"
down_revision = "0045"


def upgrade() -> None:
    op.create_index(
        "ix_letters_sending_order",
        "letters",
        ["due_at", "id"],
        postgresql_where="due_at IS NOT NULL",
    )
    op.create_index(
        "ix_webhook_endpoints_recovering",
        "webhook_endpoints",
        ["recovering_after"],
        postgresql_where="recovering_after IS NOT NULL",
    )


def downgrade() -> None:
    op.drop_index("ix_webhook_endpoints_recovering", "webhook_endpoints")
    op.drop_index("ix_letters_sending_order", "letters")
