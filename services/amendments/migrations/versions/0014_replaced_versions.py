"""Add ``follows`` and ``replaced_by`` to versions, so that an amendment can take effect before published ones."""

import sqlalchemy as sa
from alembic import op

revision = "0014"
down_revision = "0013"


def upgrade() -> None:
    for name in ("follows", "replaced_by"):
        op.add_column("versions", sa.Column(name, sa.Integer))


def downgrade() -> None:
    for name in ("follows", "replaced_by"):
        op.drop_column("versions", name)
