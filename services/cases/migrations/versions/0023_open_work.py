"""Index what the officers' agendas and tasks look for. Each inspection adds a matter and a participant per member."""

import sqlalchemy as sa
from alembic import op

revision = "0023"
down_revision = "0022"


def upgrade() -> None:
    op.create_index("ix_matters_status_id", "matters", ["status", "id"])
    op.create_index(
        "ix_matters_of_authority",
        "matters",
        ["id"],
        postgresql_where=sa.text("'authority' = ANY (visible_to)"),
    )
    op.create_index("ix_participants_capacity", "participants", ["capacity"])


def downgrade() -> None:
    op.drop_index("ix_participants_capacity", "participants")
    op.drop_index("ix_matters_of_authority", "matters")
    op.drop_index("ix_matters_status_id", "matters")
