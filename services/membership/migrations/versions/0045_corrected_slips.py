"""Mark applications that were approved by mistake, and changes that correct a misspelled name."""

import sqlalchemy as sa
from alembic import op

revision = "0045"
down_revision = "0044"

FLAGS = (("applications", "approved_by_mistake"), ("particulars", "is_name_correction"))


def upgrade() -> None:
    for table, name in FLAGS:
        op.add_column(
            table, sa.Column(name, sa.Boolean, nullable=False, server_default=sa.text("false"))
        )


def downgrade() -> None:
    for table, name in FLAGS:
        op.drop_column(table, name)
