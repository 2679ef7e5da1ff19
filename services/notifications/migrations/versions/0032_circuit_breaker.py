"""Add the state of the circuit breaker for e-mail."""

import sqlalchemy as sa
from alembic import op

revision = "0032"
down_revision = "0031"


def upgrade() -> None:
    for column in (
        sa.Column("next_probe_at", sa.DateTime(timezone=True)),
        sa.Column("probes", sa.Integer, nullable=False, server_default=sa.text("0")),
        sa.Column("refuses_content", sa.Boolean, nullable=False, server_default=sa.text("false")),
    ):
        op.add_column("mailbox_faults", column)
    op.create_table(
        "refused_recipients",
        sa.Column("digest", sa.Text),
        sa.PrimaryKeyConstraint("digest", name="pk_refused_recipients"),
        comment="Hashes of the addresses whose e-mail was refused after DATA since the last delivered one.",
    )


def downgrade() -> None:
    op.drop_table("refused_recipients")
    for column in ("next_probe_at", "probes", "refuses_content"):
        op.drop_column("mailbox_faults", column)
