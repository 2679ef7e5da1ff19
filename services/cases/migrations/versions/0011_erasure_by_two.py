"""Store which officer requested a document's erasure, and the deadline for a second officer's approval."""

import sqlalchemy as sa
from alembic import op

revision = "0011"
down_revision = "0010"


def upgrade() -> None:
    op.add_column(
        "documents", sa.Column("erasure_asked_by", sa.Text, comment="The first of the two officers")
    )
    op.add_column("documents", sa.Column("erasure_waits_until", sa.DateTime(timezone=True)))


def downgrade() -> None:
    op.drop_column("documents", "erasure_waits_until")
    op.drop_column("documents", "erasure_asked_by")
