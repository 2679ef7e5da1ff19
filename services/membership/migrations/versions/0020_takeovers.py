"""Record when a new legal representative confirmed the delegates and settings inherited from the predecessor."""

import sqlalchemy as sa
from alembic import op

revision = "0020"
down_revision = "0019"


def upgrade() -> None:
    op.add_column("mandates", sa.Column("took_over_at", sa.DateTime(timezone=True)))


def downgrade() -> None:
    op.drop_column("mandates", "took_over_at")
