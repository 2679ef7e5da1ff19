"""Drop the unique constraint on notice numbers.

Two events from another service can carry the same number. This service's own numbers are unique because they come from
a counter.
"""

from alembic import op

revision = "0006"
down_revision = "0005"


def upgrade() -> None:
    op.drop_constraint("uq_notices_number", "notices")


def downgrade() -> None:
    op.execute(
        "UPDATE notices AS n SET number = NULL FROM notices AS o WHERE o.number = n.number AND o.id < n.id"
    )
    op.create_unique_constraint("uq_notices_number", "notices", ["number"])
