"""Record to whom a member's place in a matter has passed, so that a merger can be reversed."""

import sqlalchemy as sa
from alembic import op

revision = "0028"
down_revision = "0027"


def upgrade() -> None:
    op.add_column("participants", sa.Column("place", sa.JSON))


def downgrade() -> None:
    op.drop_column("participants", "place")
