"""Create the table for drafts of amendment proposals."""

import sqlalchemy as sa
from alembic import op

revision = "0010"
down_revision = "0009"


def upgrade() -> None:
    id = sa.String(64, collation="C")
    op.create_table(
        "proposal_drafts",
        sa.Column("id", id, nullable=False, comment="Random. Whoever has it can read the draft"),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("written_by", sa.Text, nullable=False),
        sa.Column("member_id", id, comment="Null if a secretary wrote it for the organ"),
        sa.Column("base_version", sa.Integer, nullable=False),
        sa.Column("draft", sa.JSON, nullable=False),
        sa.Column("proposal_id", id, comment="Null until it is submitted"),
        sa.Column("updated_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_proposal_drafts"),
    )
    op.create_index("ix_proposal_drafts_member_id", "proposal_drafts", ["member_id"])


def downgrade() -> None:
    op.drop_table("proposal_drafts")
