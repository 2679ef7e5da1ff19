"""Record when a registrar decided on a declared name, so that a paper can date its correction."""

import sqlalchemy as sa
from alembic import op

revision = "0046"
down_revision = "0045"


def upgrade() -> None:
    op.add_column("declared_names", sa.Column("decided_at", sa.DateTime(timezone=True)))


def downgrade() -> None:
    op.drop_column("declared_names", "decided_at")
