"""Store which kind of caller set an endpoint's URL, instead of a second copy of the URL."""

import sqlalchemy as sa
from alembic import op

revision = "00055"
down_revision = "00054"


def upgrade() -> None:
    op.add_column("webhook_endpoints", sa.Column("url_set_by", sa.String(40)))
    op.execute("""
        UPDATE webhook_endpoints SET url_set_by = CASE WHEN author_system IS NULL THEN 'person' ELSE 'system' END
        WHERE authored_url = url
    """)
    # 0.4.0 changed the URL without recording by whom.
    op.execute("UPDATE webhook_endpoints SET author_system = NULL WHERE authored_url <> url")
    op.drop_column("webhook_endpoints", "authored_url")


def downgrade() -> None:
    op.add_column("webhook_endpoints", sa.Column("authored_url", sa.Text))
    op.execute("UPDATE webhook_endpoints SET authored_url = url WHERE url_set_by IS NOT NULL")
    op.drop_column("webhook_endpoints", "url_set_by")
