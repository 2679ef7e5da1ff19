"""Index the reports that have left a case's file."""

from alembic import op

revision = "00042"
down_revision = "00041"


def upgrade() -> None:
    op.create_index("ix_moved_reports_report_id", "moved_reports", ["report_id"])


def downgrade() -> None:
    op.drop_index("ix_moved_reports_report_id", "moved_reports")
