"""Cache the keys by which names are sorted."""

import sqlalchemy as sa
from alembic import op

revision = "0048"
down_revision = "0047"


def upgrade() -> None:
    op.create_table(
        "name_keys",
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("sort_key", sa.Text(collation="C"), nullable=False),
        sa.PrimaryKeyConstraint("name", name="pk_name_keys"),
    )


def downgrade() -> None:
    op.drop_table("name_keys")
