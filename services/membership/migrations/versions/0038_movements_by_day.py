"""Index the register's changes by their date, for the latest movements on the public home page."""

from alembic import op

revision = "0038"
down_revision = "0037"


def upgrade() -> None:
    op.create_index("ix_register_changes_day", "register_changes", ["effective_on", "version"])


def downgrade() -> None:
    op.drop_index("ix_register_changes_day", "register_changes")
