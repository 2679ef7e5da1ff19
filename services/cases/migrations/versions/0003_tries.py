"""Add a counter of how many processes have crashed while reading a message."""

import sqlalchemy as sa
from alembic import op

revision = "0003"
down_revision = "0002"


def upgrade() -> None:
    op.add_column("poison_messages", sa.Column("tries", sa.Integer))
    op.create_table_comment(
        "poison_messages",
        "tries: how many processes have begun to read the message and not finished. Null if it was put aside",
    )


def downgrade() -> None:
    op.drop_table_comment("poison_messages")
    op.drop_column("poison_messages", "tries")
