"""Add the table that records which mandates are held by systems instead of people."""

import sqlalchemy as sa
from alembic import op

revision = "0019"
down_revision = "0018"

KNOWN = """
WITH given AS MATERIALIZED (
    SELECT CAST(body AS json) -> 'data' AS data FROM incoming_events
    WHERE type = 'membership.representative.appointed.v1')
INSERT INTO machine_mandates
SELECT DISTINCT data ->> 'representative_id' FROM given WHERE data ->> 'kind' = 'machine'
"""


def upgrade() -> None:
    op.create_table(
        "machine_mandates",
        sa.Column("representative_id", sa.String(64, collation="C"), nullable=False),
        sa.PrimaryKeyConstraint("representative_id", name="pk_machine_mandates"),
        comment="The mandates of systems, which get no e-mail. The roster does not know the kind of a mandate.",
    )
    op.execute(KNOWN)


def downgrade() -> None:
    op.drop_table("machine_mandates")
