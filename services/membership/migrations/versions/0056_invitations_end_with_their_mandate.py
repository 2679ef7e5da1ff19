"""Let an invitation expire when the mandate that it offers would end."""

from alembic import op

revision = "00056"
down_revision = "00055"


def upgrade() -> None:
    op.execute(
        """
        UPDATE claim_codes SET expires_at = CAST(invitation ->> 'valid_until' AS timestamptz)
        WHERE used_at IS NULL AND CAST(invitation ->> 'valid_until' AS timestamptz) < expires_at
        """
    )


def downgrade() -> None:
    """These invitations could not be accepted any later, so their times stay."""
