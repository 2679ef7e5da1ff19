"""Add indexes for looking up units by name, because an import checks every row for a duplicate name."""

import sqlalchemy as sa
from alembic import op

revision = "0018"
down_revision = "0017"

INDEXES = [
    (f"ix_{table}_name_{place}", table, f"split_part(searched_names, ' ', {place})")
    for table in ("applications", "particulars")
    for place in (1, 2)
]


def upgrade() -> None:
    for name, table, expression in INDEXES:
        op.create_index(name, table, [sa.text(expression)], postgresql_using="hash")


def downgrade() -> None:
    for name, table, _ in INDEXES:
        op.drop_index(name, table)
