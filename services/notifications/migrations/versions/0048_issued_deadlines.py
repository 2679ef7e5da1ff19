"""Record the deadline with which a circular was issued."""

import sqlalchemy as sa
from alembic import op

revision = "0048"
down_revision = "0047"


def upgrade() -> None:
    op.add_column(
        "circulars",
        sa.Column(
            "due_on_as_issued", sa.Date, comment="A holiday moves only the deadline of the notice"
        ),
    )


def downgrade() -> None:
    op.drop_column("circulars", "due_on_as_issued")
