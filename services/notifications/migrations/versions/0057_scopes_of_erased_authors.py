"""Store the scopes of an endpoint's author when the author is erased, because they limit what it receives."""

import sqlalchemy as sa
from alembic import op

revision = "00057"
down_revision = "00056"


def upgrade() -> None:
    op.add_column("webhook_endpoints", sa.Column("erased_author_scopes", sa.ARRAY(sa.String(40))))


def downgrade() -> None:
    op.drop_column("webhook_endpoints", "erased_author_scopes")
