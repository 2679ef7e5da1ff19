"""Record how much of a file the author of a docket entry could see."""

import sqlalchemy as sa
from alembic import op

revision = "00040"
down_revision = "00039"


def upgrade() -> None:
    op.add_column(
        "docket_entries",
        sa.Column(
            "read_up_to", sa.Integer, comment="The last entry that the author could see, if known"
        ),
    )
    op.add_column(
        "docket_entries",
        sa.Column(
            "file_read_at",
            sa.DateTime(timezone=True),
            comment="The same for the file's other matters, as a time",
        ),
    )


def downgrade() -> None:
    op.drop_column("docket_entries", "file_read_at")
    op.drop_column("docket_entries", "read_up_to")
