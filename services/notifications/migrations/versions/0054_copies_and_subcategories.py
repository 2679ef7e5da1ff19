"""Link every copy of a circular to its original, and allow a subcategory only in its category."""

from alembic import op

revision = "00054"
down_revision = "00053"

LINK_COPIES = """
UPDATE circulars AS copy SET copy_of = n.about_id
FROM missed_addressees AS m JOIN notices AS n ON n.id = m.notice_id
WHERE m.circular_id = copy.id AND copy.copy_of IS NULL AND n.kind = 'notifications.circular.issued.v1'
"""

SUBCATEGORY_FITS = "subcategory IS NULL OR content ->> 'category' = 'self_discipline'"


def upgrade() -> None:
    op.execute(LINK_COPIES)

    op.execute(
        "UPDATE circulars SET subcategory = NULL"
        " WHERE subcategory IS NOT NULL AND content ->> 'category' <> 'self_discipline'"
    )
    op.create_check_constraint(
        op.f("ck_circulars_subcategory_fits_category"), "circulars", SUBCATEGORY_FITS
    )


def downgrade() -> None:
    op.drop_constraint(op.f("ck_circulars_subcategory_fits_category"), "circulars")
