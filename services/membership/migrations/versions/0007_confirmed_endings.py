"""Record who submitted and who approved a membership termination, and the units' objections to it.

Terminations that are already scheduled take effect as planned.
"""

import sqlalchemy as sa
from alembic import op

revision = "0007"
down_revision = "0006"


def upgrade() -> None:
    op.add_column("endings", sa.Column("entered_by", sa.JSON))
    op.add_column("endings", sa.Column("confirmed_by", sa.JSON))
    op.add_column("endings", sa.Column("objections", sa.JSON, server_default="[]", nullable=False))
    op.add_column("endings", sa.Column("reasons", sa.Text))
    op.add_column("endings", sa.Column("reversal", sa.JSON))


def downgrade() -> None:
    for name in ("reversal", "reasons", "objections", "confirmed_by", "entered_by"):
        op.drop_column("endings", name)
