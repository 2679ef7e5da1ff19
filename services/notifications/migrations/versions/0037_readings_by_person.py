"""Index read and acknowledgement markers by person, for the search for personal data."""

from alembic import op

revision = "0037"
down_revision = "0036"


def upgrade() -> None:
    op.create_index("ix_notice_readings_read_by", "notice_readings", ["read_by"])
    op.create_index("ix_notice_readings_acknowledged_by", "notice_readings", ["acknowledged_by"])


def downgrade() -> None:
    op.drop_index("ix_notice_readings_acknowledged_by", "notice_readings")
    op.drop_index("ix_notice_readings_read_by", "notice_readings")
