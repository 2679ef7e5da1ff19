"""Add a column for the latest checkpoint of the public log, which is included in bulletins."""

import sqlalchemy as sa
from alembic import op

revision = "0016"
down_revision = "0015"


def upgrade() -> None:
    op.add_column("register_head", sa.Column("log_checkpoint", sa.Text))


def downgrade() -> None:
    op.drop_column("register_head", "log_checkpoint")
