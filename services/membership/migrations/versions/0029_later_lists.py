"""Record whether a registrar entered a member's details, and add the import options ``seen`` and ``joins_today``."""

import sqlalchemy as sa
from alembic import op

revision = "0029"
down_revision = "0028"


def upgrade() -> None:
    for table, name in (("particulars", "by_registrar"), ("imports", "joins_today")):
        op.add_column(
            table, sa.Column(name, sa.Boolean, nullable=False, server_default=sa.text("false"))
        )
    op.add_column("imports", sa.Column("seen", sa.Text))


def downgrade() -> None:
    op.drop_column("imports", "seen")
    op.drop_column("imports", "joins_today")
    op.drop_column("particulars", "by_registrar")
