"""Add a revision counter for member changes, and record who handled an application and who approved a claim code.

A legal entity can have several applications from this revision on, so ``live_entities``, which allowed only one, is
dropped. Existing claim codes stay valid.
"""

import sqlalchemy as sa
from alembic import op

revision = "0002"
down_revision = "0001"

HANDLERS = """
UPDATE applications SET handlers = json_build_array(json_build_object(
    'issuer', split_part(decided_by, ' ', 1), 'sub', substr(decided_by, strpos(decided_by, ' ') + 1)
)) WHERE decided_by IS NOT NULL
"""

LIVE_ENTITIES = """
INSERT INTO live_entities
SELECT identifier, max(id) FROM (
    SELECT identifier, id FROM applications WHERE status IN ('submitted', 'returned', 'approved')
    UNION ALL
    SELECT m.identifier, m.id FROM members AS m JOIN periods AS p ON p.member_id = m.id AND p.ending_id IS NULL
) AS live GROUP BY identifier
"""


def upgrade() -> None:
    op.add_column(
        "register_head", sa.Column("revision", sa.Integer, server_default="0", nullable=False)
    )
    op.add_column("register_head", sa.Column("digested_on", sa.Date))
    op.add_column(
        "particulars",
        sa.Column("is_pending", sa.Boolean, server_default=sa.text("false"), nullable=False),
    )
    op.add_column(
        "applications", sa.Column("handlers", sa.JSON, server_default="[]", nullable=False)
    )
    op.alter_column("applications", "handlers", server_default=None)
    op.execute(HANDLERS)
    op.add_column("applications", sa.Column("signature_due_on", sa.Date))
    op.add_column("applications", sa.Column("closed_because", sa.String(40)))
    op.add_column("applications", sa.Column("remark", sa.Text))
    op.execute(
        "UPDATE applications SET signature_due_on = current_date + 30 WHERE status = 'approved'"
    )
    op.create_index("ix_applications_identifier", "applications", ["identifier"])
    op.create_table(
        "application_documents",
        sa.Column("id", sa.String(64, collation="C"), nullable=False),
        sa.Column("application_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("title", sa.String(200), nullable=False),
        sa.Column("size", sa.Integer, nullable=False),
        sa.Column("sha256", sa.String(64), nullable=False),
        sa.Column("uploaded_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("content", sa.LargeBinary, nullable=False),
        sa.PrimaryKeyConstraint("id", name="pk_application_documents"),
        sa.ForeignKeyConstraint(
            ["application_id"],
            ["applications.id"],
            name="fk_application_documents_application_id",
        ),
    )
    op.create_index(
        "ix_application_documents_application_id", "application_documents", ["application_id"]
    )
    op.drop_table("live_entities")
    op.add_column("claim_codes", sa.Column("batch_id", sa.String(64, collation="C")))
    op.add_column("claim_codes", sa.Column("reasons", sa.Text))
    op.add_column("claim_codes", sa.Column("released_by", sa.Text))
    op.execute("UPDATE claim_codes SET batch_id = id, released_by = issued_by")
    op.alter_column("claim_codes", "batch_id", nullable=False)
    op.create_index("ix_claim_codes_batch_id", "claim_codes", ["batch_id"])
    op.create_table(
        "acts",
        sa.Column("id", sa.String(64, collation="C"), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("subject", sa.Text, nullable=False),
        sa.Column("member_id", sa.String(64, collation="C")),
        sa.Column("roles", sa.ARRAY(sa.String(20)), nullable=False),
        sa.Column("operation", sa.String(80), nullable=False),
        sa.Column("resource", sa.Text(collation="C"), nullable=False),
        sa.Column("request_id", sa.String(64)),
        sa.PrimaryKeyConstraint("id", name="pk_acts"),
    )
    op.create_index("ix_acts_resource_id", "acts", ["resource", "id"])


def downgrade() -> None:
    op.drop_table("application_documents")
    op.drop_table("acts")
    op.drop_column("claim_codes", "released_by")
    op.drop_column("claim_codes", "reasons")
    op.drop_column("claim_codes", "batch_id")
    op.create_table(
        "live_entities",
        sa.Column("identifier", sa.String(18), primary_key=True),
        sa.Column("holder_id", sa.String(64, collation="C"), nullable=False),
        comment="The application in progress or the membership of each legal entity",
    )
    op.execute(LIVE_ENTITIES)
    op.drop_index("ix_applications_identifier")
    op.drop_column("applications", "remark")
    op.drop_column("applications", "closed_because")
    op.drop_column("applications", "signature_due_on")
    op.drop_column("applications", "handlers")
    op.drop_column("particulars", "is_pending")
    op.drop_column("register_head", "digested_on")
    op.drop_column("register_head", "revision")
