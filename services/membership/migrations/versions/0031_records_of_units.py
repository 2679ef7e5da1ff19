"""Index the audit log by member, and add an end date to certificates for former members."""

import sqlalchemy as sa
from alembic import op

revision = "0031"
down_revision = "0030"


def upgrade() -> None:
    op.create_index("ix_acts_member_id_id", "acts", ["member_id", "id"])
    op.add_column("certificates", sa.Column("ended_on", sa.Date))


def downgrade() -> None:
    op.drop_column("certificates", "ended_on")
    op.drop_index("ix_acts_member_id_id", "acts")
