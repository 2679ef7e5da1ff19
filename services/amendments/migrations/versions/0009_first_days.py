"""Add ``versions.remind_at``, the time at which members are notified that a version has come into force."""

import sqlalchemy as sa
from alembic import op

revision = "0009"
down_revision = "0008"


def upgrade() -> None:
    comment = "When members hear that the version has come into force. Null if they have heard"
    op.add_column("versions", sa.Column("remind_at", sa.DateTime(timezone=True), comment=comment))


def downgrade() -> None:
    op.drop_column("versions", "remind_at")
