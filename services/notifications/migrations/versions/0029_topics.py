"""Add a topic to notices, so that a notice can supersede earlier ones with the same topic."""

import sqlalchemy as sa
from alembic import op

revision = "0029"
down_revision = "0028"


def upgrade() -> None:
    op.add_column("notices", sa.Column("topic", sa.String(32), nullable=False, server_default=""))
    op.create_index(
        "ix_notices_topic", "notices", ["topic"], postgresql_where=sa.text("topic <> ''")
    )


def downgrade() -> None:
    op.drop_column("notices", "topic")
