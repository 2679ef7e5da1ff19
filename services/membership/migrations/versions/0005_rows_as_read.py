"""Add columns for the parsed values of an import's first rows and for the names of its ignored sheets."""

import sqlalchemy as sa
from alembic import op

revision = "0005"
down_revision = "0004"


def upgrade() -> None:
    op.add_column("imports", sa.Column("left_out", sa.ARRAY(sa.Text())))
    op.add_column("import_rows", sa.Column("entry", sa.JSON(none_as_null=True)))


def downgrade() -> None:
    op.drop_column("import_rows", "entry")
    op.drop_column("imports", "left_out")
