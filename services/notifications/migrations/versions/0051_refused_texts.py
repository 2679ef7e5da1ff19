"""Record the texts that the mail server refuses."""

import sqlalchemy as sa
from alembic import op

revision = "0051"
down_revision = "0050"


def upgrade() -> None:
    op.create_table(
        "refused_texts",
        sa.Column("notice_id", sa.Text, nullable=False),
        sa.Column("state", sa.String(40), nullable=False),
        sa.Column("since", sa.DateTime(timezone=True), nullable=False),
        sa.Column("refused_by", sa.ARRAY(sa.Text), nullable=False),
        sa.Column("refused_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("refusal", sa.Text, nullable=False),
        sa.Column("next_retry_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("retries", sa.Integer, nullable=False),
        sa.PrimaryKeyConstraint("notice_id", name="pk_refused_texts"),
        comment="The notices whose text the mail server refuses. An empty notice_id stands for all e-mails without a notice."
        " refused_by: the hashes of the addresses.",
    )


def downgrade() -> None:
    op.drop_table("refused_texts")
