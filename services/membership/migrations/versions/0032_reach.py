"""Record why a unit is unreachable, and when a registrar last marked it as reachable."""

import sqlalchemy as sa
from alembic import op

revision = "0032"
down_revision = "0031"


def upgrade() -> None:
    for table, name in (("particulars", "email_refused"), ("members", "post_returned")):
        op.add_column(
            table, sa.Column(name, sa.Boolean, nullable=False, server_default=sa.text("false"))
        )
    op.add_column("members", sa.Column("reached_at", sa.DateTime(timezone=True)))


def downgrade() -> None:
    op.drop_column("members", "reached_at")
    op.drop_column("members", "post_returned")
    op.drop_column("particulars", "email_refused")
