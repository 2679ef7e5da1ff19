"""Add the subcategory of a circular."""

import sqlalchemy as sa
from alembic import op

revision = "0033"
down_revision = "0032"


def upgrade() -> None:
    op.add_column("circulars", sa.Column("subcategory", sa.String(40)))


def downgrade() -> None:
    op.drop_column("circulars", "subcategory")
