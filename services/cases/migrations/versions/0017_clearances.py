"""Index case results by member, and add the table of clearance certificates."""

import sqlalchemy as sa
from alembic import op

revision = "0017"
down_revision = "0016"


def upgrade() -> None:
    op.create_index("ix_results_member_id", "results", ["member_id"])
    op.create_table(
        "clearances",
        sa.Column("id", sa.String(64, collation="C"), nullable=False),
        sa.Column("member_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("original", sa.Text, nullable=False),
        sa.Column("issued_at", sa.DateTime(True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_clearances"),
    )
    op.create_index("ix_clearances_member_id", "clearances", ["member_id"])


def downgrade() -> None:
    op.drop_table("clearances")
    op.drop_index("ix_results_member_id", "results")
