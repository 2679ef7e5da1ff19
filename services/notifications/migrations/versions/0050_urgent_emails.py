"""Record when an urgent e-mail was queued, so that its backdated due time does not count as a delay."""

import sqlalchemy as sa
from alembic import op

revision = "0050"
down_revision = "0049"


def upgrade() -> None:
    op.add_column(
        "letters",
        sa.Column(
            "queued_at",
            sa.DateTime(timezone=True),
            comment="Set for an urgent e-mail, whose due_at is backdated",
        ),
    )


def downgrade() -> None:
    op.drop_column("letters", "queued_at")
