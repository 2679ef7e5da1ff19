"""Index the ``acts`` audit table by member."""

from alembic import op

revision = "0016"
down_revision = "0015"


def upgrade() -> None:
    op.create_index("ix_acts_member_id_id", "acts", ["member_id", "id"])


def downgrade() -> None:
    op.drop_index("ix_acts_member_id_id", "acts")
