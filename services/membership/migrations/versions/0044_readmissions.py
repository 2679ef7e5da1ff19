"""Record a readmission that opened no period, because the unit had already rejoined."""

import sqlalchemy as sa
from alembic import op

revision = "0044"
down_revision = "0043"


def upgrade() -> None:
    op.add_column("periods", sa.Column("readmitted_on", sa.Date))


def downgrade() -> None:
    op.drop_column("periods", "readmitted_on")
