"""Add the table of mergers between units, so that a successor can read its predecessor's petitions."""

import sqlalchemy as sa
from alembic import op

revision = "0027"
down_revision = "0026"

KNOWN = """
WITH ended AS MATERIALIZED (
    SELECT CAST(body AS json) -> 'data' AS data FROM incoming_events
    WHERE type = 'membership.member.ended.v1')
INSERT INTO mergers
SELECT CAST(data ->> 'register_version' AS integer), data ->> 'period_id', data ->> 'member_id',
       data ->> 'successor_member_id', CAST(data ->> 'recorded_at' AS timestamptz)
FROM ended WHERE data ->> 'successor_member_id' IS NOT NULL
ON CONFLICT DO NOTHING
"""


def upgrade() -> None:
    op.create_table(
        "mergers",
        sa.Column("register_version", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("period_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("member_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("successor_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("register_version", name="pk_mergers"),
        comment="The roster does not know successors. It says whether a merger was reversed.",
    )
    op.execute(KNOWN)


def downgrade() -> None:
    op.drop_table("mergers")
