"""Store the contact person with each version of a member's contact details, and delete those details field by field.

Only the present contact person was stored. An earlier one is known if their address was invited.
"""

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import ARRAY

revision = "00054"
down_revision = "00053"

NAME_INVITED = """
UPDATE particulars AS p SET contact_person = invited.name
FROM (
    SELECT DISTINCT ON (m.member_id, used.contact_email, used.contact_phone)
           m.member_id, m.name, used.contact_email, used.contact_phone
    FROM mandates AS m, LATERAL (
        SELECT contact_email, contact_phone FROM particulars JOIN register_changes ON version = entered_version
        WHERE member_id = m.member_id AND recorded_at <= m.valid_from
          AND lower(contact_email) = substring(m.subject FROM ' (.*)')
        ORDER BY entered_version DESC LIMIT 1
    ) AS used
    WHERE m.is_contact AND m.name <> '' AND lower(m.name) <> lower(used.contact_email)
    ORDER BY m.member_id, used.contact_email, used.contact_phone, m.valid_from DESC
) AS invited
WHERE p.member_id = invited.member_id AND p.contact_email = invited.contact_email
  AND p.contact_phone IS NOT DISTINCT FROM invited.contact_phone
"""

# The present person gets the present and the scheduled versions, and those with the same address and phone number.
NAME_PRESENT = """
WITH present AS (
    SELECT p.* FROM particulars AS p WHERE coalesce(valid_until > (
        SELECT CASE WHEN every(ended_on IS NOT NULL) THEN max(ended_on) ELSE (
            SELECT max(valid_from) FROM particulars WHERE member_id = p.member_id AND NOT is_pending) END
        FROM periods WHERE member_id = p.member_id), true)
)
UPDATE particulars AS p SET contact_person = e.text
FROM extras AS e
WHERE e.member_id = p.member_id AND e.name = 'contact_person' AND EXISTS (
    SELECT FROM present WHERE present.member_id = p.member_id AND (
        present.entered_version = p.entered_version
        OR p.contact_person IS NULL AND concat(p.contact_email, p.contact_phone) <> ''
           AND present.contact_email = p.contact_email AND present.contact_phone IS NOT DISTINCT FROM p.contact_phone))
"""

SPLIT_DELETIONS = """
WITH whole AS (DELETE FROM deletions WHERE kind = 'contact' RETURNING *)
INSERT INTO deletions (kind, id, version, deleted_at, field)
SELECT kind, id, version, deleted_at, part
FROM whole, unnest(ARRAY['contact_person', 'contact_email', 'contact_phone']) AS part
"""


def upgrade() -> None:
    op.add_column("particulars", sa.Column("contact_person", sa.Text))
    op.execute(NAME_INVITED)
    op.execute(NAME_PRESENT)

    op.add_column("deletion_requests", sa.Column("people", ARRAY(sa.Text)))

    op.add_column("deletions", sa.Column("field", sa.Text, nullable=False, server_default=""))
    op.drop_constraint("pk_deletions", "deletions")
    op.create_primary_key("pk_deletions", "deletions", ["kind", "id", "version", "field"])
    op.execute(SPLIT_DELETIONS)


def downgrade() -> None:
    op.execute("DELETE FROM deletions WHERE field IN ('contact_person', 'contact_phone')")
    op.drop_constraint("pk_deletions", "deletions")
    op.drop_column("deletions", "field")
    op.create_primary_key("pk_deletions", "deletions", ["kind", "id", "version"])

    op.drop_column("deletion_requests", "people")
    op.drop_column("particulars", "contact_person")
