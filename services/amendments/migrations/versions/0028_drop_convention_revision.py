"""Drop the convention's revision counter, which nothing reads."""

import sqlalchemy as sa
from alembic import op

revision = "00028"
down_revision = "00027"


def upgrade() -> None:
    op.drop_column("convention", "revision")


def downgrade() -> None:
    op.add_column(
        "convention",
        sa.Column("revision", sa.Integer, server_default=sa.text("0"), nullable=False),
    )
