"""Add columns for application reminders and for the revocation of mandates by registrars."""

import sqlalchemy as sa
from alembic import op

revision = "0010"
down_revision = "0009"


def upgrade() -> None:
    op.add_column("applications", sa.Column("reminded_at", sa.DateTime(timezone=True)))
    op.add_column("mandates", sa.Column("revocation", sa.JSON))


def downgrade() -> None:
    op.drop_column("mandates", "revocation")
    op.drop_column("applications", "reminded_at")
