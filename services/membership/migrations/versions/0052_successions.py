"""Record the registrars' decisions on a new name of a member's legal representative."""

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import ARRAY

revision = "00052"
down_revision = "00051"


def upgrade() -> None:
    op.add_column(
        "mandates", sa.Column("other_names", ARRAY(sa.Text), nullable=False, server_default="{}")
    )
    op.add_column("claim_codes", sa.Column("succeeds_on", sa.Date))
    op.add_column("claim_codes", sa.Column("vacated_at", sa.DateTime(timezone=True)))
    op.create_index(
        "ix_claim_codes_succeeds_on",
        "claim_codes",
        ["succeeds_on"],
        postgresql_where=sa.text("succeeds_on IS NOT NULL"),
    )


def downgrade() -> None:
    op.drop_column("claim_codes", "vacated_at")
    op.drop_column("claim_codes", "succeeds_on")
    op.drop_column("mandates", "other_names")
