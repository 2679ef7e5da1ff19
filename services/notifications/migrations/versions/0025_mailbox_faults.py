"""Add the table that records an outage of the association's outgoing mailbox."""

import sqlalchemy as sa
from alembic import op

revision = "0025"
down_revision = "0024"


def upgrade() -> None:
    op.create_table(
        "mailbox_faults",
        sa.Column("id", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("fault", sa.Text, nullable=False),
        sa.Column("since", sa.DateTime(timezone=True), nullable=False),
        sa.Column("latest_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_mailbox_faults"),
        comment="One row while the association's own mailbox refuses all e-mail.",
    )


def downgrade() -> None:
    op.drop_table("mailbox_faults")
