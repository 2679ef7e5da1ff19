"""Index the few rows that the registrar's tasks look for, and periods by their ending.

The indexes are partial, so importing members adds nothing to them.
"""

import sqlalchemy as sa
from alembic import op

revision = "0037"
down_revision = "0036"

INDEXES = (
    ("ix_mandates_revocation", "mandates", "member_id", "revocation IS NOT NULL"),
    ("ix_mandates_end", "mandates", "member_id", "least(valid_until, removed_at) IS NOT NULL"),
    ("ix_particulars_email_refused", "particulars", "member_id", "email_refused"),
    ("ix_periods_ending_id", "periods", "ending_id", "ending_id IS NOT NULL"),
)


def upgrade() -> None:
    for name, table, column, condition in INDEXES:
        op.create_index(name, table, [column], postgresql_where=sa.text(condition))


def downgrade() -> None:
    for name, table, _, _ in INDEXES:
        op.drop_index(name, table)
