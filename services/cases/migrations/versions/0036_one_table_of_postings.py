"""Store all papers to post in ``postings``, each with its kind."""

import sqlalchemy as sa
from alembic import op

revision = "00036"
down_revision = "00035"

COLUMNS = "matter_id, number, addressee, posted_on, marked_after, kind"


def upgrade() -> None:
    op.add_column("postings", sa.Column("kind", sa.String(40)))
    op.execute("""
        UPDATE postings SET kind = CASE entry.action
            WHEN 'reconsideration-request' THEN 'reopening'
            WHEN 'reminder' THEN 'letter-in-error'
            ELSE entry.action END
        FROM docket_entries AS entry
        WHERE entry.matter_id = postings.matter_id AND entry.number = postings.number
    """)
    op.alter_column("postings", "kind", nullable=False)

    op.execute(f"INSERT INTO postings ({COLUMNS}) SELECT {COLUMNS} FROM further_postings")  # noqa: S608 - a constant
    op.drop_table("further_postings")


def downgrade() -> None:
    op.create_table(
        "further_postings",
        sa.Column("matter_id", sa.String(64, collation="C"), nullable=False),
        sa.Column("number", sa.Integer, nullable=False, autoincrement=False),
        sa.Column("addressee", sa.String(64, collation="C"), nullable=False),
        sa.Column("posted_on", sa.Date),
        sa.Column("marked_after", sa.Integer),
        sa.Column("kind", sa.String(40), nullable=False),
        sa.ForeignKeyConstraint(
            ["matter_id"], ["matters.id"], name="fk_further_postings_matter_id"
        ),
        sa.PrimaryKeyConstraint("matter_id", "number", name="pk_further_postings"),
    )
    op.execute("""
        WITH moved AS (
            DELETE FROM postings
            WHERE kind NOT IN ('service', 'findings', 'decision', 'reopening', 'reconsideration', 'letter-in-error')
            RETURNING *
        )
        INSERT INTO further_postings SELECT * FROM moved
    """)
    op.drop_column("postings", "kind")
