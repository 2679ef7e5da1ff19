"""Record which sanction an edition of a result withdraws, and whether it names the cleared member."""

import sqlalchemy as sa
from alembic import op

revision = "0033"
down_revision = "0032"


def upgrade() -> None:
    op.add_column(
        "results",
        sa.Column(
            "withdrawn_measure",
            sa.String(20),
            comment="Set if the edition clears a member that an earlier one named",
        ),
    )
    op.add_column(
        "results",
        sa.Column(
            "cleared_member_id",
            sa.String(64, collation="C"),
            comment="That member, if it wants to be named",
        ),
    )


def downgrade() -> None:
    op.drop_column("results", "cleared_member_id")
    op.drop_column("results", "withdrawn_measure")
