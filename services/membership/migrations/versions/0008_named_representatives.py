"""Record the account to which a member import assigns a claim code, and why redeeming it automatically failed."""

import sqlalchemy as sa
from alembic import op

revision = "0008"
down_revision = "0007"


def upgrade() -> None:
    op.add_column("claim_codes", sa.Column("subject", sa.Text))
    op.add_column("claim_codes", sa.Column("refusal", sa.String(40)))


def downgrade() -> None:
    op.drop_column("claim_codes", "refusal")
    op.drop_column("claim_codes", "subject")
