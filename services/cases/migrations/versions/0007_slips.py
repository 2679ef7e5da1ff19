"""Add the reason for withdrawing a recusal, result summaries, and the link from an oversight answer to its report."""

import sqlalchemy as sa
from alembic import op

revision = "0007"
down_revision = "0006"


def upgrade() -> None:
    op.add_column(
        "recusals",
        sa.Column("lifted_because", sa.Text, comment="Why the person took the declaration back"),
    )
    op.add_column("results", sa.Column("summary_zh", sa.Text))
    op.add_column("results", sa.Column("summary_en", sa.Text))
    op.add_column(
        "oversight_reports",
        sa.Column(
            "answers", sa.String(64, collation="C"), comment="The report that the authority answers"
        ),
    )


def downgrade() -> None:
    op.drop_column("oversight_reports", "answers")
    op.drop_column("results", "summary_en")
    op.drop_column("results", "summary_zh")
    op.drop_column("recusals", "lifted_because")
