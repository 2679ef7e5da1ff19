"""Record which case officers and mediators have signed in through an external identity provider."""

import sqlalchemy as sa
from alembic import op

revision = "00038"
down_revision = "00037"


def upgrade() -> None:
    op.create_table(
        "sign_ins",
        sa.Column("subject", sa.Text, primary_key=True),
        sa.Column("roles", sa.ARRAY(sa.String(20)), nullable=False),
        sa.Column("last_on", sa.Date, nullable=False),
        comment="The case officers and mediators whose roles come from an external identity provider",
    )


def downgrade() -> None:
    op.drop_table("sign_ins")
