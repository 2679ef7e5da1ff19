"""Add storage for amendments recorded without a ballot, and for members' objections to them.

Also add the columns that determine whether an import may still replace the text.
"""

import sqlalchemy as sa
from alembic import op

revision = "0015"
down_revision = "0014"


def upgrade() -> None:
    id, keys = sa.String(64, collation="C"), sa.ARRAY(sa.String(80))
    op.add_column("proposals", sa.Column("entry", sa.JSON))
    op.add_column(
        "convention",
        sa.Column("is_applied", sa.Boolean, nullable=False, server_default=sa.text("false")),
    )
    op.add_column(
        "interpretations", sa.Column("house_rules", keys, nullable=False, server_default="{}")
    )
    op.create_table(
        "objections",
        sa.Column("proposal_id", id, nullable=False),
        sa.Column("period_id", id, nullable=False),
        sa.Column("member_id", id, nullable=False),
        sa.Column("objected_by", sa.Text, nullable=False),
        sa.Column("objected_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("proposal_id", "period_id", name="pk_objections"),
        sa.ForeignKeyConstraint(["proposal_id"], ["proposals.id"]),
    )


def downgrade() -> None:
    op.drop_table("objections")
    op.drop_column("interpretations", "house_rules")
    op.drop_column("convention", "is_applied")
    op.drop_column("proposals", "entry")
