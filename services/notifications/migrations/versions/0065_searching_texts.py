"""Add normalized search columns for the texts of circulars and petitions."""

from alembic import op

revision = "00065"
down_revision = "00064"


def upgrade() -> None:
    op.execute(
        """
        ALTER TABLE circulars ADD searched_text text GENERATED ALWAYS AS (
            searchable(coalesce(content #>> '{body,zh}', '')) || ' ' || searchable(coalesce(content #>> '{body,en}', ''))
        ) STORED
        """
    )
    op.execute(
        "ALTER TABLE petitions ADD searched_text text GENERATED ALWAYS AS (searchable(coalesce(text, ''))) STORED"
    )


def downgrade() -> None:
    op.drop_column("petitions", "searched_text")
    op.drop_column("circulars", "searched_text")
