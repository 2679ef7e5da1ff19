"""Add the table of contact addresses that mail servers report as nonexistent."""

import sqlalchemy as sa
from alembic import op

revision = "0016"
down_revision = "0015"


def upgrade() -> None:
    op.create_table(
        "missing_contacts",
        sa.Column("endpoint_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("url", sa.Text, nullable=False),
        sa.Column("since", sa.DateTime(timezone=True), nullable=False),
        sa.Column("latest_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("told_at", sa.DateTime(timezone=True)),
        sa.ForeignKeyConstraint(
            ["endpoint_id"],
            ["webhook_endpoints.id"],
            name="fk_missing_contacts_endpoint_id",
            ondelete="CASCADE",
        ),
        sa.PrimaryKeyConstraint("endpoint_id", name="pk_missing_contacts"),
        comment="Contact addresses that do not exist, as mail servers say (machine time). since: the first such answer after"
        " which no e-mail arrived. latest_at: the last one. told_at: when the registrars heard of it.",
    )


def downgrade() -> None:
    op.drop_table("missing_contacts")
