"""Flag received events of unknown types, so that a later release that knows these types can handle them."""

import sqlalchemy as sa
from alembic import op

revision = "0009"
down_revision = "0008"

KEPT = sa.text("status = 'done' AND is_understood IS NOT TRUE")


def upgrade() -> None:
    # Existing events count as understood; only new ones can be null.
    op.add_column("incoming_events", sa.Column("is_understood", sa.Boolean, server_default="true"))
    op.alter_column("incoming_events", "is_understood", server_default=None)
    op.create_index("ix_incoming_events_kept", "incoming_events", ["type"], postgresql_where=KEPT)
    op.create_table_comment(
        "incoming_events",
        "is_understood: false if a done event is kept for a release that knows its type."
        " Null if it was handled by one of the first releases, which do not say.",
    )


def downgrade() -> None:
    op.drop_table_comment("incoming_events")
    op.drop_column("incoming_events", "is_understood")
