"""Index the roster's mandates by subject, so that a person's mandates can be found without a member id."""

from alembic import op

revision = "0003"
down_revision = "0002"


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
