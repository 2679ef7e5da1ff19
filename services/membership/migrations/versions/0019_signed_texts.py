"""Record which version of the convention's text a unit signs when it joins."""

import sqlalchemy as sa
from alembic import op

revision = "0019"
down_revision = "0018"


def upgrade() -> None:
    op.create_table(
        "convention_versions",
        sa.Column("number", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("in_force_on", sa.Date, nullable=False),
        sa.Column("text_digest", sa.String(64), nullable=False),
        sa.PrimaryKeyConstraint("number", name="pk_convention_versions"),
    )
    op.add_column("applications", sa.Column("signed_text", sa.JSON))
    op.add_column("certificates", sa.Column("signed_text", sa.JSON))


def downgrade() -> None:
    op.drop_column("certificates", "signed_text")
    op.drop_column("applications", "signed_text")
    op.drop_table("convention_versions")
