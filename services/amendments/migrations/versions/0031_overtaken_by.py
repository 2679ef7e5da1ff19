"""Record which amendment has ended a proposal."""

import sqlalchemy as sa
from alembic import op

revision = "00031"
down_revision = "00030"


def upgrade() -> None:
    op.add_column(
        "proposals",
        sa.Column(
            "overtaken_by",
            sa.String(64, collation="C"),
            comment="The amendment that ended the proposal",
        ),
    )


def downgrade() -> None:
    op.drop_column("proposals", "overtaken_by")
