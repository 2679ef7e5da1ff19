"""Keep the history of a participant that returns."""

import sqlalchemy as sa
from alembic import op

revision = "0030"
down_revision = "0029"


def upgrade() -> None:
    op.add_column(
        "participants",
        sa.Column("history", sa.ARRAY(sa.DateTime(timezone=True), as_tuple=True), nullable=True),
    )


def downgrade() -> None:
    op.drop_column("participants", "history")
