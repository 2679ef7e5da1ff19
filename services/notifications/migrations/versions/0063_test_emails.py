"""Let a queued e-mail hold the draft of a circular, for a test."""

import sqlalchemy as sa
from alembic import op

revision = "00063"
down_revision = "00062"


def upgrade() -> None:
    op.add_column("letters", sa.Column("draft", sa.JSON, comment="The circular in a test e-mail"))


def downgrade() -> None:
    op.execute("DELETE FROM letters WHERE draft IS NOT NULL")
    op.drop_column("letters", "draft")
