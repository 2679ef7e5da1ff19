"""Index the roster's mandates by member."""

from alembic import op

revision = "0022"
down_revision = "0021"


def upgrade() -> None:
    op.create_index("ix_roster_mandates_member_id", "roster_mandates", ["member_id"])


def downgrade() -> None:
    op.drop_index("ix_roster_mandates_member_id", "roster_mandates")
