"""Record whether a paper has reached the respondent. Existing deadlines await no paper, so they run as before."""

import sqlalchemy as sa
from alembic import op

revision = "00039"
down_revision = "00038"


def upgrade() -> None:
    op.add_column(
        "deadlines",
        sa.Column(
            "awaited_paper", sa.Integer, comment="The entry that has yet to reach the respondent"
        ),
    )
    op.add_column(
        "deadlines",
        sa.Column(
            "hold_at",
            sa.DateTime(timezone=True),
            comment="When that paper goes by post. Null once it does",
        ),
    )
    op.create_index(
        "ix_deadlines_holds",
        "deadlines",
        ["hold_at"],
        postgresql_where="met_at IS NULL AND missed_at IS NULL AND hold_at IS NOT NULL",
    )

    op.add_column(
        "postings", sa.Column("by_hand", sa.Boolean, nullable=False, server_default=sa.false())
    )
    op.add_column(
        "postings",
        sa.Column(
            "unopened_at",
            sa.DateTime(timezone=True),
            comment="For a paper issued online: when it had to go by post",
        ),
    )

    op.create_table(
        "openings",
        sa.Column("matter_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("number", sa.Integer, nullable=False, autoincrement=False),
        sa.Column("opened_on", sa.Date),
        sa.ForeignKeyConstraint(["matter_id"], ["matters.id"], name="fk_openings_matter_id"),
        sa.PrimaryKeyConstraint("matter_id", "number", name="pk_openings"),
        comment="The papers that start a respondent's deadline, and the day on which it opened them",
    )


def downgrade() -> None:
    op.drop_table("openings")
    op.drop_column("postings", "unopened_at")
    op.drop_column("postings", "by_hand")
    op.drop_column("deadlines", "hold_at")
    op.drop_column("deadlines", "awaited_paper")
