"""Add the columns for joining on paper, and for the mandates of contact addresses and their first use."""

import sqlalchemy as sa
from alembic import op

revision = "0035"
down_revision = "0034"


def upgrade() -> None:
    op.add_column("applications", sa.Column("clerk", sa.JSON))
    op.add_column("applications", sa.Column("paper", sa.JSON, nullable=False, server_default="{}"))
    op.add_column(
        "mandates",
        sa.Column("is_contact", sa.Boolean, nullable=False, server_default=sa.text("false")),
    )
    op.add_column("mandates", sa.Column("first_used_at", sa.DateTime(timezone=True)))
    # Earlier sign-ins were not recorded, but the audit log proves some, such as those that redeemed a code.
    op.execute("""
        UPDATE mandates SET first_used_at = used.at FROM (
            SELECT m.id, min(a.at) AS at FROM mandates AS m JOIN acts AS a ON a.subject = m.subject
            WHERE a.at >= m.valid_from AND cardinality(a.roles) = 0 GROUP BY m.id
        ) AS used WHERE used.id = mandates.id
        """)


def downgrade() -> None:
    op.drop_column("mandates", "first_used_at")
    op.drop_column("mandates", "is_contact")
    op.drop_column("applications", "paper")
    op.drop_column("applications", "clerk")
