"""Take the authors of existing webhooks from the audit log, because an author's scopes limit what a webhook receives.

The log does not say what an edit changed. So the author is certain only if one person created and edited the endpoint.
"""

from alembic import op

revision = "00060"
down_revision = "00059"

RECORD_AUTHORS = """
UPDATE webhook_endpoints AS e SET author = edited.subject, url_set_by = 'person'
FROM (
    SELECT substring(resource FROM '[^/]+$') AS id, min(subject) AS subject FROM acts
    WHERE operation IN ('register_endpoint', 'change_endpoint')
    GROUP BY 1 HAVING count(DISTINCT subject) = 1 AND bool_or(operation = 'register_endpoint')
) AS edited
WHERE e.id = edited.id AND e.author IS NULL AND e.erased_author_scopes IS NULL AND EXISTS (
    SELECT FROM roster_mandates AS m
    WHERE m.member_id = e.member_id AND m.subject = edited.subject
      AND m.representative_id NOT IN (SELECT representative_id FROM machine_mandates)
      AND m.period_id = (
          SELECT period_id FROM roster_periods WHERE member_id = e.member_id ORDER BY entered_version DESC LIMIT 1))
"""


def upgrade() -> None:
    op.execute(RECORD_AUTHORS)


def downgrade() -> None:
    pass
