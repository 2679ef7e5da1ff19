"""Add a table of unit identifiers, used to stop officers from revealing a reporter through its identifier."""

import sqlalchemy as sa
from alembic import op

revision = "0004"
down_revision = "0003"

FILL = """
INSERT INTO unit_identifiers (member_id, identifier)
SELECT DISTINCT data ->> 'member_id', data ->> 'identifier'
FROM incoming_events, LATERAL (SELECT CAST(body AS json) -> 'data' AS data) AS event
WHERE source = 'membership'
  AND type IN ('membership.member.acceded.v1', 'membership.member.particulars_changed.v1')
"""


def upgrade() -> None:
    op.create_table(
        "unit_identifiers",
        sa.Column("member_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("identifier", sa.Text, nullable=False),
        sa.PrimaryKeyConstraint("member_id", "identifier", name="pk_unit_identifiers"),
        comment="Every identifier that a unit has had. Officers cannot name a reporter by it",
    )
    op.execute(FILL)


def downgrade() -> None:
    op.drop_table("unit_identifiers")
