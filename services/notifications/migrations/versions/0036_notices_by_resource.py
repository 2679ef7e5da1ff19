"""Index notices by the resource that they are about, so that they can be found without their kind."""

from alembic import op

revision = "0036"
down_revision = "0035"


def upgrade() -> None:
    op.create_index("ix_notices_about_id", "notices", ["about_id"])


def downgrade() -> None:
    op.drop_index("ix_notices_about_id", "notices")
