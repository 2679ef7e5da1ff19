"""Add a flag for rebuilding the local copy of the member register while the current copy stays in use."""

import sqlalchemy as sa
from alembic import op

revision = "0005"
down_revision = "0004"


def upgrade() -> None:
    op.add_column(
        "roster_state",
        sa.Column("is_rebuilt", sa.Boolean, server_default=sa.text("false"), nullable=False),
    )
    op.create_table_comment(
        "roster_state",
        "reached: the highest watermark so far. If the watermark is lower, changes are missing."
        " is_rebuilt: the changes in roster_arrivals will replace the roster once they reach its version",
    )


def downgrade() -> None:
    op.create_table_comment(
        "roster_state",
        "reached: the highest watermark so far. If the watermark is lower, the roster is being rebuilt",
    )
    op.drop_column("roster_state", "is_rebuilt")
