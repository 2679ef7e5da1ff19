"""Add the table for members' extra fields, and the import options ``with_extras`` and ``for_all``."""

import sqlalchemy as sa
from alembic import op

revision = "0027"
down_revision = "0026"


def upgrade() -> None:
    op.create_table(
        "extras",
        sa.Column("member_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("name", sa.Text, nullable=False),
        sa.Column("text", sa.Text, nullable=False),
        sa.Column("by_unit", sa.Boolean, nullable=False),
        sa.Column(
            "searched_text", sa.Text, sa.Computed("searchable(coalesce(text, ''))", persisted=True)
        ),
        sa.PrimaryKeyConstraint("member_id", "name", name="pk_extras"),
        sa.ForeignKeyConstraint(["member_id"], ["members.id"], name="fk_extras_member_id_members"),
    )
    op.add_column(
        "imports", sa.Column("with_extras", sa.Boolean, nullable=False, server_default="false")
    )
    op.add_column("imports", sa.Column("for_all", sa.JSON, nullable=False, server_default="{}"))


def downgrade() -> None:
    op.drop_column("imports", "for_all")
    op.drop_column("imports", "with_extras")
    op.drop_table("extras")
