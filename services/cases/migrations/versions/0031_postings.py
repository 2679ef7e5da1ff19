"""Add the table of case papers that must be sent by post."""

import sqlalchemy as sa
from alembic import op

revision = "0031"
down_revision = "0030"


def upgrade() -> None:
    op.create_table(
        "postings",
        sa.Column("matter_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("number", sa.Integer, nullable=False, autoincrement=False),
        sa.Column("addressee", sa.String(64, collation="C"), nullable=False),
        sa.Column("posted_on", sa.Date),
        sa.Column("marked_after", sa.Integer),
        sa.ForeignKeyConstraint(["matter_id"], ["matters.id"], name="fk_postings_matter_id"),
        sa.PrimaryKeyConstraint("matter_id", "number", name="pk_postings"),
        comment="The docket entries that must reach the respondent by post",
    )


def downgrade() -> None:
    op.drop_table("postings")
