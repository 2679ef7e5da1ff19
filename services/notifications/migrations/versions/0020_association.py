"""Add the table for the association's names, emblem and office contact details."""

import sqlalchemy as sa
from alembic import op

revision = "0020"
down_revision = "0019"


def upgrade() -> None:
    op.create_table(
        "association",
        sa.Column("version", sa.BigInteger, sa.Identity(always=True), nullable=False),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("name_zh", sa.Text),
        sa.Column("name_en", sa.Text),
        sa.Column("office_address", sa.Text),
        sa.Column("telephone", sa.Text),
        sa.Column("icp_number", sa.Text),
        sa.Column("seal_sha256", sa.String(64)),
        sa.Column("seal", sa.LargeBinary),
        sa.PrimaryKeyConstraint("version", name="pk_association"),
        comment="The names, the seal and the office. Each change is a row, so that old letters keep theirs."
        " seal: the picture, only in the row that set it.",
    )


def downgrade() -> None:
    op.drop_table("association")
