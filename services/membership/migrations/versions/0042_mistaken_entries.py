"""Mark the endings that annul an imported entry."""

import sqlalchemy as sa
from alembic import op

revision = "0042"
down_revision = "0041"


def upgrade() -> None:
    op.add_column(
        "endings",
        sa.Column(
            "entered_by_mistake", sa.Boolean, nullable=False, server_default=sa.text("false")
        ),
    )
    op.create_index(
        "ix_endings_mistakes", "endings", ["id"], postgresql_where=sa.text("entered_by_mistake")
    )


def downgrade() -> None:
    op.drop_column("endings", "entered_by_mistake")
