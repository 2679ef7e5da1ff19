"""Add normalized search columns for unit names, contact details and representatives."""

from shared.db.migrations import create_searchable, drop_searchable

revision = "0013"
down_revision = "0012"

COLUMNS = (
    (
        "applications",
        "searched_names",
        (
            "particulars ->> 'legal_name_zh'",
            "particulars ->> 'legal_name_en'",
        ),
    ),
    ("particulars", "searched_names", ("legal_name_zh", "legal_name_en")),
    (
        "particulars",
        "searched_contacts",
        ("legal_representative", "contact_email", "contact_phone"),
    ),
    (
        "mandates",
        "searched_person",
        (
            "name",
            "substr(subject, strpos(subject, ' ') + 1)",
        ),
    ),
)


def upgrade() -> None:
    create_searchable(COLUMNS)


def downgrade() -> None:
    drop_searchable(COLUMNS)
