"""Record the members' names that the registrars have rejected."""

import sqlalchemy as sa
from alembic import op

revision = "00043"
down_revision = "00042"


def upgrade() -> None:
    op.create_table(
        "rejected_names",
        sa.Column("member_id", sa.String(64, collation="C"), primary_key=True),
        sa.Column("name", sa.Text, primary_key=True),
        comment="The names that the registrars have rejected. The search of results ignores them",
    )


def downgrade() -> None:
    op.drop_table("rejected_names")
