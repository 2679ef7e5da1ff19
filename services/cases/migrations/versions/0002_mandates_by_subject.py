"""Index mandates by person, so that they can be looked up without a member id."""

from alembic import op

revision = "0002"
down_revision = "0001"


def upgrade() -> None:
    # A new database already has the index from the first revision.
    op.drop_index("ix_roster_mandates_member_subject", "roster_mandates", if_exists=True)
    op.create_index(
        "ix_roster_mandates_subject",
        "roster_mandates",
        ["subject", "member_id"],
        if_not_exists=True,
    )


def downgrade() -> None:
    op.drop_index("ix_roster_mandates_subject", "roster_mandates")
    op.create_index(
        "ix_roster_mandates_member_subject", "roster_mandates", ["member_id", "subject"]
    )
