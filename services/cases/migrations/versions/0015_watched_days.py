"""Add the table of watched days: docket lines that begin with a date and are tracked as commitments."""

import sqlalchemy as sa
from alembic import op

revision = "0015"
down_revision = "0014"


def upgrade() -> None:
    op.create_table(
        "watched_days",
        sa.Column("matter_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("number", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("line", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("due_on", sa.Date, nullable=False),
        sa.Column("words", sa.Text, nullable=False),
        sa.Column("remind_at", sa.DateTime(timezone=True)),
        sa.Column("closed_at", sa.DateTime(timezone=True)),
        sa.ForeignKeyConstraint(["matter_id"], ["matters.id"], name="fk_watched_days_matter_id"),
        sa.PrimaryKeyConstraint("matter_id", "number", "line", name="pk_watched_days"),
        comment="The lines that begin with a day, by the number of their entry",
    )


def downgrade() -> None:
    op.drop_table("watched_days")
