"""Add normalized search columns for names and titles."""

from shared.db.migrations import create_searchable, drop_searchable

revision = "0014"
down_revision = "0013"

COLUMNS = (
    ("roster_particulars", "searched_names", ("legal_name_zh", "legal_name_en")),
    (
        "notices",
        "searched_title",
        (
            "title ->> 'zh'",
            "title ->> 'en'",
        ),
    ),
    (
        "circulars",
        "searched_title",
        (
            "content #>> '{title,zh}'",
            "content #>> '{title,en}'",
        ),
    ),
    ("petitions", "searched_title", ("title",)),
)


def upgrade() -> None:
    create_searchable(COLUMNS)


def downgrade() -> None:
    drop_searchable(COLUMNS)
