"""Mark the acknowledgements that came from a reply entered by the office, and delete the readings that they claimed."""

import sqlalchemy as sa
from alembic import op

revision = "00058"
down_revision = "00057"


def upgrade() -> None:
    op.add_column(
        "notice_readings",
        sa.Column("acknowledged_by_office", sa.Boolean, nullable=False, server_default=sa.false()),
    )
    # The reply itself does not tell, because it may have been replaced, moved to a correction or erased since.
    op.execute("""
        UPDATE notice_readings AS r
        SET acknowledged_by_office = true,
            read_at = CASE WHEN read_by <> acknowledged_by OR read_at < acknowledged_at THEN read_at END,
            read_by = CASE WHEN read_by <> acknowledged_by OR read_at < acknowledged_at THEN read_by END
        FROM acts
        WHERE acts.operation = 'enter_reply' AND acts.subject = r.acknowledged_by
          AND acts.resource = '/v1/notices/' || r.notice_id || '/replies/' || r.member_id
    """)


def downgrade() -> None:
    op.execute("""
        UPDATE notice_readings SET read_at = acknowledged_at, read_by = acknowledged_by
        WHERE acknowledged_by_office AND read_at IS NULL
    """)
    op.drop_column("notice_readings", "acknowledged_by_office")
