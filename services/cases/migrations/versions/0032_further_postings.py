"""Add a table for the kinds of case paper that release 0.5.0 cannot read from ``postings``."""

import sqlalchemy as sa
from alembic import op

revision = "0032"
down_revision = "0031"


def upgrade() -> None:
    op.create_table(
        "further_postings",
        sa.Column("matter_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("number", sa.Integer, nullable=False, autoincrement=False),
        sa.Column("addressee", sa.String(64, collation="C"), nullable=False),
        sa.Column("posted_on", sa.Date),
        sa.Column("marked_after", sa.Integer),
        sa.Column("kind", sa.String(40), nullable=False),
        sa.ForeignKeyConstraint(
            ["matter_id"], ["matters.id"], name="fk_further_postings_matter_id"
        ),
        sa.PrimaryKeyConstraint("matter_id", "number", name="pk_further_postings"),
        comment="Like postings, for the kinds of paper that release 0.5.0 cannot read",
    )


def downgrade() -> None:
    op.drop_table("further_postings")
