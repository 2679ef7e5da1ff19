"""Let a question be required or limit its answers, and an answer have several files. Stored slips need no change."""

revision = "00064"
down_revision = "00063"


def upgrade() -> None:
    pass


def downgrade() -> None:
    pass
