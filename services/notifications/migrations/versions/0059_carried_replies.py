"""Store what a draft correction's reworded questions mean, and which members must answer a correction again."""

import sqlalchemy as sa
from alembic import op

revision = "00059"
down_revision = "00058"


def upgrade() -> None:
    op.add_column(
        "circulars", sa.Column("rewordings", sa.JSON, nullable=False, server_default="[]")
    )
    op.add_column(
        "replies",
        sa.Column("must_answer_again", sa.Boolean, nullable=False, server_default="false"),
    )


def downgrade() -> None:
    op.drop_column("replies", "must_answer_again")
    op.drop_column("circulars", "rewordings")
