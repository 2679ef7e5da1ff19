"""Add the tables for personal data deletion requests, the deletion list, and former members with open matters."""

import sqlalchemy as sa
from alembic import op

revision = "0030"
down_revision = "0029"

ID, INSTANT = sa.String(64, collation="C"), sa.DateTime(timezone=True)


def upgrade() -> None:
    op.create_table(
        "deletion_requests",
        sa.Column("id", ID, nullable=False),
        sa.Column("status", sa.String(40), nullable=False),
        sa.Column("entered_by", sa.Text, nullable=False),
        sa.Column("subject", sa.Text),
        sa.Column("address", sa.Text),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("due_on", sa.Date, nullable=False),
        sa.Column("answered_at", INSTANT),
        sa.Column("findings", sa.JSON, nullable=False),
        sa.Column("reasons", sa.Text),
        sa.Column("version", sa.Integer, nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_deletion_requests"),
    )
    op.create_table(
        "deletions",
        sa.Column("kind", sa.String(40), nullable=False),
        sa.Column("id", ID, nullable=False),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("deleted_at", INSTANT),
        sa.PrimaryKeyConstraint("kind", "id", "version", name="pk_deletions"),
        comment="deleted_at: null while the place must still be kept",
    )
    op.create_table(
        "open_matters",
        sa.Column("service", sa.String(40), nullable=False),
        sa.Column("member_id", ID, nullable=False),
        sa.PrimaryKeyConstraint("service", "member_id", name="pk_open_matters"),
        comment="The units that have left and for which something is open in another service",
    )


def downgrade() -> None:
    for table in ("open_matters", "deletions", "deletion_requests"):
        op.drop_table(table)
