"""Add the questions of a member import, their answers, and the texts that its report quotes."""

import sqlalchemy as sa
from alembic import op

revision = "0036"
down_revision = "0035"


def upgrade() -> None:
    op.add_column(
        "imports", sa.Column("asks", sa.Boolean, nullable=False, server_default=sa.text("false"))
    )
    op.add_column("imports", sa.Column("answers", sa.JSON))
    op.add_column("imports", sa.Column("findings", sa.JSON))
    op.add_column("import_rows", sa.Column("quoted", sa.JSON))


def downgrade() -> None:
    op.drop_column("import_rows", "quoted")
    for column in ("findings", "answers", "asks"):
        op.drop_column("imports", column)
