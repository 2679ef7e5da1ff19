"""Record that a restore or a repair may have lost votes of an open ballot."""

import sqlalchemy as sa
from alembic import op

revision = "0026"
down_revision = "0025"


def upgrade() -> None:
    op.add_column(
        "proposals",
        sa.Column(
            "data_lost_at",
            sa.DateTime(timezone=True),
            comment="When a restore or a repair found the ballot open",
        ),
    )


def downgrade() -> None:
    op.drop_column("proposals", "data_lost_at")
