"""Add the tables of the public transparency log."""

import sqlalchemy as sa
from alembic import op

revision = "0015"
down_revision = "0014"

WAITS = sa.text("index IS NULL")


def upgrade() -> None:
    op.create_table(
        "log_entries",
        sa.Column("name", sa.Text(collation="C"), nullable=False),
        sa.Column("digest", sa.String(64, collation="C"), nullable=False),
        sa.Column("position", sa.BigInteger, sa.Identity(always=True), nullable=False),
        sa.Column("index", sa.BigInteger),
        sa.PrimaryKeyConstraint("name", "digest", name="pk_log_entries"),
        sa.UniqueConstraint("index", name="uq_log_entries_index"),
    )
    op.create_index("ix_log_entries_waiting", "log_entries", ["position"], postgresql_where=WAITS)
    op.create_table(
        "log_tiles",
        sa.Column("level", sa.Integer, nullable=False),
        sa.Column("number", sa.BigInteger, nullable=False),
        sa.Column("hashes", sa.LargeBinary, nullable=False),
        sa.PrimaryKeyConstraint("level", "number", name="pk_log_tiles"),
    )
    op.create_table(
        "log_keys",
        sa.Column("verifier", sa.Text, nullable=False),
        sa.Column("since", sa.DateTime(True), nullable=False),
        sa.Column("witness_size", sa.BigInteger),
        sa.PrimaryKeyConstraint("verifier", name="pk_log_keys"),
        comment="witness_size: the size that this witness has signed; null for our own keys",
    )
    op.create_table(
        "log_state",
        sa.Column("only", sa.Boolean, nullable=False, server_default=sa.text("true")),
        sa.Column("series", sa.Integer, nullable=False, server_default="1"),
        sa.Column("size", sa.BigInteger, nullable=False, server_default="0"),
        sa.Column("checkpoint", sa.Text, nullable=False, server_default=""),
        sa.Column("signed_at", sa.DateTime(True), nullable=False, server_default="-infinity"),
        sa.PrimaryKeyConstraint("only", name="pk_log_state"),
        sa.CheckConstraint('"only"', name="ck_log_state_one_row"),
        comment="series: grows when a backup is restored, because the log cannot go on where it was",
    )
    op.add_column("webhook_messages", sa.Column("checkpoint", sa.Text))


def downgrade() -> None:
    op.drop_column("webhook_messages", "checkpoint")
    for table in ("log_state", "log_keys", "log_tiles", "log_entries"):
        op.drop_table(table)
