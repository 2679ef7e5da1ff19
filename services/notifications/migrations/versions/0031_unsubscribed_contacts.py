"""Add a flag for categories that were muted through the unsubscribe link in an e-mail to the contact address."""

import sqlalchemy as sa
from alembic import op

revision = "0031"
down_revision = "0030"


def upgrade() -> None:
    op.add_column(
        "muted_categories",
        sa.Column("by_link", sa.Boolean, nullable=False, server_default=sa.text("false")),
    )


def downgrade() -> None:
    op.drop_column("muted_categories", "by_link")
