"""Record the reports that leave a case's file."""

import sqlalchemy as sa
from alembic import op

revision = "00041"
down_revision = "00040"


def upgrade() -> None:
    op.create_table(
        "moved_reports",
        sa.Column(
            "case_id", sa.String(64, collation="C"), sa.ForeignKey("matters.id"), primary_key=True
        ),
        sa.Column(
            "report_id", sa.String(64, collation="C"), sa.ForeignKey("matters.id"), primary_key=True
        ),
        comment="The reports that have left a case's file. Their authors stay confidential in that case",
    )


def downgrade() -> None:
    op.drop_table("moved_reports")
