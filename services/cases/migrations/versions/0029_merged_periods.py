"""Record the membership period whose merger passed a violation case to a successor."""

import sqlalchemy as sa
from alembic import op

revision = "0029"
down_revision = "0028"


def upgrade() -> None:
    op.add_column("participants", sa.Column("merged_period_id", sa.String(64, collation="C")))


def downgrade() -> None:
    op.drop_column("participants", "merged_period_id")
