"""Flag received events of unknown types, so that a later release that knows the types can handle them."""

import sqlalchemy as sa
from alembic import op

revision = "0017"
down_revision = "0016"

KEPT = sa.text("status = 'done' AND is_understood IS NOT TRUE")

NOT_UNDERSTOOD = """
UPDATE incoming_events AS e SET is_understood = false
WHERE status = 'done' AND type IN (
    'amendments.text.sealed.v1', 'cases.inspection.answer_due.v1', 'cases.matter.sealed.v1',
    'cases.work.waits.v1', 'membership.application.advanced.v1', 'membership.application.waits.v1',
    'membership.certificate.issued.v1', 'membership.member.ending_contested.v1',
    'membership.member.ending_notified.v1', 'membership.member.record_changed.v1',
    'notifications.applicant.unreachable.v1', 'notifications.circular.not_sent_to_all.v1',
    'notifications.representative.unreachable.v1')
  AND NOT EXISTS (
    SELECT FROM notices WHERE kind = e.type AND about_id = e.aggregate_id AND occasion = e.event_id)
  AND NOT EXISTS (SELECT FROM letters WHERE id = e.event_id)
  AND (type <> 'membership.application.advanced.v1' OR received_at > (SELECT min(settled_at) FROM letters))
"""
"""SQL that flags the second release's events which the first release may have marked as done without handling them.

Events for the public log are all handled again, because the log ignores duplicates. Sent e-mails are deleted after a
while, so a missing e-mail is evidence only for events newer than the oldest stored e-mail.
"""


def upgrade() -> None:
    op.add_column("incoming_events", sa.Column("is_understood", sa.Boolean, server_default="true"))
    op.alter_column("incoming_events", "is_understood", server_default=None)
    op.execute(NOT_UNDERSTOOD)
    op.create_index("ix_incoming_events_kept", "incoming_events", ["type"], postgresql_where=KEPT)
    op.create_table_comment(
        "incoming_events",
        "is_understood: false if a done event is kept for a release that knows its type."
        " Null if it was handled by one of the first releases, which do not say.",
    )


def downgrade() -> None:
    op.drop_table_comment("incoming_events")
    op.drop_column("incoming_events", "is_understood")
