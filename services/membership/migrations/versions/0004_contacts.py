"""Publish the contact e-mail addresses of all current members as events. Later changes publish their own events."""

from alembic import op

revision = "0004"
down_revision = "0003"

CONTACTS_ID = f"con_{'0' * 32}"

ANNOUNCE = f"""
WITH current AS (
    SELECT DISTINCT ON (member_id) member_id, contact_email AS email
    FROM particulars JOIN periods USING (member_id)
    WHERE periods.ended_on IS NULL AND NOT particulars.is_pending
    ORDER BY member_id, valid_from DESC, particulars.entered_version DESC
), contacts AS (
    SELECT *, (row_number() OVER (ORDER BY member_id) - 1) / 500 + 1 AS sequence FROM current
), events AS (
    SELECT sequence, 'evt_' || replace(CAST(gen_random_uuid() AS text), '-', '') AS id,
           json_agg(json_build_object('member_id', member_id, 'email', email)) AS contacts
    FROM contacts GROUP BY sequence
), counted AS (
    INSERT INTO announcement_counts (aggregate_id, last)
    SELECT '{CONTACTS_ID}', max(sequence) FROM events HAVING count(*) > 0
)
INSERT INTO outgoing_events (event_id, aggregate_id, sequence, type, body, is_retained)
SELECT id, '{CONTACTS_ID}', sequence, 'membership.contacts.announced.v1',
       json_build_object(
           'specversion', '1.0', 'id', id, 'source', '/membership', 'type', 'membership.contacts.announced.v1',
           'subject', '{CONTACTS_ID}', 'time', now(), 'datacontenttype', 'application/json',
           'partitionkey', '{CONTACTS_ID}', 'sequence', lpad(CAST(sequence AS text), 12, '0'),
           'dataclassification', 'confidential',
           'data', json_build_object('contacts_id', '{CONTACTS_ID}', 'contacts', contacts)
       ), true
FROM events ORDER BY sequence
"""  # noqa: S608 - only constants are inserted


def upgrade() -> None:
    op.execute(ANNOUNCE)


def downgrade() -> None:
    op.execute(f"DELETE FROM outgoing_events WHERE aggregate_id = '{CONTACTS_ID}'")  # noqa: S608
    op.execute(f"DELETE FROM announcement_counts WHERE aggregate_id = '{CONTACTS_ID}'")  # noqa: S608
