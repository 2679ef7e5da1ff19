"""Store the provisions that each convention version repeals.

The amendments service publishes events that fill in the repeals of earlier versions.
"""

import sqlalchemy as sa
from alembic import op

revision = "0010"
down_revision = "0009"


def upgrade() -> None:
    op.add_column(
        "convention_versions",
        sa.Column("repealed", sa.ARRAY(sa.String(40)), nullable=False, server_default="{}"),
    )


def downgrade() -> None:
    op.drop_column("convention_versions", "repealed")
