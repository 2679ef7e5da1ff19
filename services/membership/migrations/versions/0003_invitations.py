"""Add invitations, and an index for looking up a person's mandates."""

import sqlalchemy as sa
from alembic import op

revision = "0003"
down_revision = "0002"


def upgrade() -> None:
    op.add_column("claim_codes", sa.Column("invitation", sa.JSON(none_as_null=True)))
    op.create_index("ix_mandates_subject", "mandates", ["subject"])


def downgrade() -> None:
    op.drop_index("ix_mandates_subject", table_name="mandates")
    op.drop_column("claim_codes", "invitation")
