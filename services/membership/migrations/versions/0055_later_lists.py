"""Store which rows of a file an import reads, and when a list has marked a member as having left.

The findings of an import also get the rows that are not in the register. Earlier imports have none.
"""

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import ARRAY

revision = "00055"
down_revision = "00054"


def upgrade() -> None:
    op.add_column("imports", sa.Column("only_lines", ARRAY(sa.Integer)))
    op.add_column("members", sa.Column("listed_as_left_at", sa.DateTime(timezone=True)))
    op.create_index(
        "ix_members_listed_as_left",
        "members",
        ["id"],
        postgresql_where=sa.text("listed_as_left_at IS NOT NULL"),
    )


def downgrade() -> None:
    op.drop_column("members", "listed_as_left_at")
    op.drop_column("imports", "only_lines")
