"""Add the table of people who reported a violation by letter or telephone."""

import sqlalchemy as sa
from alembic import op

revision = "0016"
down_revision = "0015"


def upgrade() -> None:
    op.create_table(
        "senders",
        sa.Column("matter_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("name", sa.Text, nullable=False),
        sa.Column("postal_address", sa.Text, nullable=False),
        sa.Column("posted", sa.ARRAY(sa.Integer), nullable=False, server_default="{}"),
        sa.ForeignKeyConstraint(["matter_id"], ["matters.id"], name="fk_senders_matter_id"),
        sa.PrimaryKeyConstraint("matter_id", name="pk_senders"),
        comment="Who reported by letter or telephone, and the entries whose letters are in the post",
    )


def downgrade() -> None:
    op.drop_table("senders")
