"""Store the import that has superseded a check of the same file. For earlier checks it is unknown."""

import sqlalchemy as sa
from alembic import op

revision = "00058"
down_revision = "00057"


def upgrade() -> None:
    op.add_column("imports", sa.Column("superseded_by", sa.String(64, collation="C")))


def downgrade() -> None:
    op.drop_column("imports", "superseded_by")
