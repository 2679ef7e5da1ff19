"""Remember the key with which a client may retry an oversight report."""

import sqlalchemy as sa
from alembic import op

revision = "0026"
down_revision = "0025"


def upgrade() -> None:
    op.add_column("oversight_reports", sa.Column("retry_key", sa.String(64)))
    op.create_index("ix_oversight_reports_retry_key", "oversight_reports", ["retry_key"])


def downgrade() -> None:
    op.drop_column("oversight_reports", "retry_key")
