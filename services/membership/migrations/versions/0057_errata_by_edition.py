"""Store the edition to which an erratum was published. For earlier errata it is unknown, so they mark only the original."""

import sqlalchemy as sa
from alembic import op

revision = "00057"
down_revision = "00056"


def upgrade() -> None:
    op.add_column("bulletins", sa.Column("published_to", sa.Integer))


def downgrade() -> None:
    op.drop_column("bulletins", "published_to")
