"""Record the name of the legal representative for whom a claim code was issued.

Existing unused codes are backfilled with the legal representative on their issue date.
"""

import sqlalchemy as sa
from alembic import op

revision = "0021"
down_revision = "0020"

# The association's time zone is not available here, so assume the largest possible offset, UTC+14.
FILL = """
UPDATE claim_codes SET addressee = (
    SELECT legal_representative
    FROM particulars JOIN register_changes ON register_changes.version = entered_version
    WHERE member_id = claim_codes.member_id AND recorded_at <= issued_at
        AND valid_from <= (issued_at AT TIME ZONE 'UTC' + interval '14 hours')::date
    ORDER BY valid_from DESC, entered_version DESC LIMIT 1
)
WHERE invitation IS NULL AND used_at IS NULL AND superseded_at IS NULL
"""


def upgrade() -> None:
    op.add_column("claim_codes", sa.Column("addressee", sa.Text))
    op.execute(FILL)


def downgrade() -> None:
    op.drop_column("claim_codes", "addressee")
