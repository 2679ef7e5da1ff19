"""Rename two states of the texts that the mail server refuses."""

from alembic import op

revision = "00062"
down_revision = "00061"


def upgrade() -> None:
    op.execute("UPDATE refused_texts SET state = 'refused_often' WHERE state = 'suspect'")
    op.execute("UPDATE refused_texts SET state = 'retesting' WHERE state = 'on_trial'")


def downgrade() -> None:
    op.execute("UPDATE refused_texts SET state = 'suspect' WHERE state = 'refused_often'")
    op.execute("UPDATE refused_texts SET state = 'on_trial' WHERE state = 'retesting'")
