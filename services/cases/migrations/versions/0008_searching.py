"""Add normalized search columns for member names and case results."""

from shared.db.migrations import create_searchable, drop_searchable

revision = "0008"
down_revision = "0007"

COLUMNS = (
    ("roster_particulars", "searched_names", ("legal_name_zh", "legal_name_en")),
    ("results", "searched_texts", ("text_zh", "text_en", "summary_zh", "summary_en")),
)


def upgrade() -> None:
    create_searchable(COLUMNS)


def downgrade() -> None:
    drop_searchable(COLUMNS)
