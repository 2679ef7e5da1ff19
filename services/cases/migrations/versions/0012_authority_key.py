"""Store the authority's public key with which each oversight report was encrypted."""

import sqlalchemy as sa
from alembic import op

revision = "0012"
down_revision = "0011"


def upgrade() -> None:
    op.add_column(
        "oversight_reports",
        sa.Column("authority_key", sa.LargeBinary, comment="The public key that was set then"),
    )


def downgrade() -> None:
    op.drop_column("oversight_reports", "authority_key")
