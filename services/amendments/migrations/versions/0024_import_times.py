"""Record when an import last changed a version's text, so that earlier papers can mark the correction."""

import sqlalchemy as sa
from alembic import op

revision = "0024"
down_revision = "0023"


def upgrade() -> None:
    op.add_column(
        "versions",
        sa.Column(
            "imported_at",
            sa.DateTime(timezone=True),
            comment="When an import last changed the text",
        ),
    )


def downgrade() -> None:
    op.drop_column("versions", "imported_at")
