"""Record which step of a matter a notice is about."""

import sqlalchemy as sa
from alembic import op

revision = "0041"
down_revision = "0040"


def upgrade() -> None:
    op.add_column("notices", sa.Column("step", sa.String(40)))


def downgrade() -> None:
    op.drop_column("notices", "step")
