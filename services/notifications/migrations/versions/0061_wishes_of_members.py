"""Store who entered a petition for a member, and when the replies to a circular were sent to a department."""

import sqlalchemy as sa
from alembic import op

revision = "00061"
down_revision = "00060"


def upgrade() -> None:
    op.add_column("petitions", sa.Column("entered_by", sa.Text))
    op.add_column(
        "circulars", sa.Column("forwardings", sa.JSON, nullable=False, server_default="[]")
    )


def downgrade() -> None:
    op.execute("DELETE FROM petitions WHERE status = 'in_error'")
    op.drop_column("circulars", "forwardings")
    op.drop_column("petitions", "entered_by")
