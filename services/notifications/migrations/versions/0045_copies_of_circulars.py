"""Record which circular a copy for missed members was made from."""

import sqlalchemy as sa
from alembic import op

revision = "0045"
down_revision = "0044"


def upgrade() -> None:
    op.add_column("circulars", sa.Column("copy_of", sa.String(64, collation="C")))
    op.create_index("ix_circulars_copy_of", "circulars", ["copy_of"])


def downgrade() -> None:
    op.drop_column("circulars", "copy_of")
