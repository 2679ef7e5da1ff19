"""Add a generated column with normalized member names, for searching."""

from shared.db.migrations import create_searchable, drop_searchable

revision = "0007"
down_revision = "0006"

COLUMNS = (("roster_particulars", "searched_names", ("legal_name_zh", "legal_name_en")),)


def upgrade() -> None:
    create_searchable(COLUMNS)


def downgrade() -> None:
    drop_searchable(COLUMNS)
