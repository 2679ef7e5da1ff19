"""Store the identifiers that a unit had before a correction, backfilled from the retained events."""

import sqlalchemy as sa
from alembic import op

revision = "0025"
down_revision = "0024"

FILL = """
UPDATE members SET former_identifiers = array_remove(known.identifiers, members.identifier)
FROM (
    SELECT aggregate_id, array_agg(DISTINCT CAST(body AS json) -> 'data' ->> 'identifier') AS identifiers
    FROM outgoing_events
    WHERE type IN ('membership.member.acceded.v1', 'membership.member.particulars_changed.v1')
    GROUP BY aggregate_id
) AS known
WHERE known.aggregate_id = members.id AND cardinality(known.identifiers) > 1
"""


def upgrade() -> None:
    column = sa.Column("former_identifiers", sa.ARRAY(sa.Text), nullable=False, server_default="{}")
    op.add_column("members", column)
    op.execute(FILL)
    op.create_index(
        "ix_members_former_identifiers", "members", ["former_identifiers"], postgresql_using="gin"
    )


def downgrade() -> None:
    op.drop_column("members", "former_identifiers")
