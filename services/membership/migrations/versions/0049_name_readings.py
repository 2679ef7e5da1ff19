"""Empty the cache of sort keys, because the readings of some names have changed. The next sorted list fills it."""

from alembic import op

revision = "0049"
down_revision = "0048"


def upgrade() -> None:
    op.execute("DELETE FROM name_keys")


def downgrade() -> None:
    """Keep the keys, which the earlier release can use too."""
