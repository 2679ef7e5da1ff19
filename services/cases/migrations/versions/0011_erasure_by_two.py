"""Which officer has asked to erase a document, and how long a second one can agree."""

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
