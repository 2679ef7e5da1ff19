"""Record the secretary's decision that public holidays move no deadline."""

import sqlalchemy as sa
from alembic import op

revision = "00030"
down_revision = "00029"


def upgrade() -> None:
    op.add_column(
        "convention",
        sa.Column(
            "keeps_holidays_off",
            sa.Boolean,
            nullable=False,
            server_default=sa.text("false"),
            comment="The secretary has confirmed that public holidays move no deadline",
        ),
    )


def downgrade() -> None:
    op.drop_column("convention", "keeps_holidays_off")
