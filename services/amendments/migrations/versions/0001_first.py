"""Create the initial tables of the amendments service."""

import sqlalchemy as sa
from alembic import op

from shared.db.migrations import create_common_tables, drop_all_tables

revision = "0001"
down_revision = None

ID = sa.String(64, collation="C")
INSTANT = sa.DateTime(timezone=True)


def upgrade() -> None:
    create_common_tables(keeps_roster=True)
    op.create_table(
        "convention",
        sa.Column("only", sa.Boolean, server_default=sa.text("true"), nullable=False),
        sa.Column("id", ID, nullable=False),
        sa.Column("rulebook_id", ID, nullable=False),
        sa.CheckConstraint('"only"', name="ck_convention_one_row"),
        sa.PrimaryKeyConstraint("only", name="pk_convention"),
        comment="A single row. It is locked for all changes of versions, the rulebook and interpretations",
    )
    op.create_table(
        "foundings",
        sa.Column("only", sa.Boolean, server_default=sa.text("true"), nullable=False),
        sa.Column("status", sa.String(40), nullable=False),
        sa.Column("text_digest", sa.String(64), nullable=False),
        sa.Column("units", sa.JSON(none_as_null=True), nullable=False),
        sa.Column("named_at", INSTANT, nullable=False),
        sa.Column("valid_at", INSTANT),
        sa.Column("valid_on", sa.Date),
        sa.Column("publish_by", sa.Date),
        sa.Column("basis", sa.JSON(none_as_null=True)),
        sa.Column("published_at", INSTANT),
        sa.Column("published_on", sa.Date),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("updated_at", INSTANT, nullable=False),
        sa.CheckConstraint('"only"', name="ck_foundings_one_row"),
        sa.PrimaryKeyConstraint("only", name="pk_foundings"),
    )
    op.create_table(
        "translations",
        sa.Column("number", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("provision_id", sa.String(20), nullable=False),
        sa.Column("before", sa.Text),
        sa.Column("after", sa.Text, nullable=False),
        sa.Column("reasons", sa.Text, nullable=False),
        sa.Column("translated_by", sa.Text, nullable=False),
        sa.Column("translated_at", INSTANT, nullable=False),
        sa.PrimaryKeyConstraint("number", name="pk_translations"),
        comment="Changes of the English text, which is not legally binding",
    )
    op.create_table(
        "versions",
        sa.Column("number", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("text", sa.JSON(none_as_null=True), nullable=False),
        sa.Column("rulebook_version", sa.Integer, nullable=False),
        sa.Column("valid_on", sa.Date),
        sa.Column("in_force_on", sa.Date),
        sa.Column("promulgated_at", INSTANT),
        sa.Column("source", sa.String(64), nullable=False),
        sa.Column("changed", sa.ARRAY(sa.String(80), as_tuple=True), nullable=False),
        sa.PrimaryKeyConstraint("number", name="pk_versions"),
    )
    op.create_table(
        "votes",
        sa.Column("proposal_id", ID, nullable=False),
        sa.Column("sequence", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("member_id", ID, nullable=False),
        sa.Column("choice", sa.String(40), nullable=False),
        sa.Column("acted_at", INSTANT, nullable=False),
        sa.Column("mandate_id", ID, nullable=False),
        sa.Column("acted_by", sa.Text, nullable=False),
        sa.Column("salt", sa.LargeBinary, nullable=False),
        sa.Column("leaf", sa.LargeBinary, nullable=False),
        sa.Column("head", sa.LargeBinary, nullable=False),
        sa.Column(
            "counts", sa.Boolean, nullable=False, comment="True for the last vote of its unit"
        ),
        sa.PrimaryKeyConstraint("proposal_id", "sequence", name="pk_votes"),
    )
    op.create_index(
        "ix_votes_choice", "votes", ["proposal_id", "choice"], postgresql_where="counts"
    )
    op.create_index("ix_votes_unit", "votes", ["member_id", "proposal_id", "sequence"])
    op.create_index(
        "uq_votes_counting",
        "votes",
        ["member_id", "proposal_id"],
        unique=True,
        postgresql_where="counts",
    )
    op.create_table(
        "interpretations",
        sa.Column("number", sa.Integer, autoincrement=False, nullable=False),
        sa.Column("id", ID, nullable=False),
        sa.Column("provision_id", sa.String(20), nullable=False),
        sa.Column("convention_version", sa.Integer, nullable=False),
        sa.Column("text", sa.JSON(none_as_null=True), nullable=False),
        sa.Column("reasons", sa.JSON(none_as_null=True), nullable=False),
        sa.Column("effective_on", sa.Date, nullable=False),
        sa.Column("in_own_case", sa.Boolean, nullable=False),
        sa.Column("issued_by", sa.Text, nullable=False),
        sa.Column("issued_at", INSTANT, nullable=False),
        sa.Column("supersedes", ID),
        sa.Column("superseded_by", ID),
        sa.ForeignKeyConstraint(
            ["convention_version"],
            ["versions.number"],
            name="fk_interpretations_convention_version",
        ),
        sa.PrimaryKeyConstraint("number", name="pk_interpretations"),
        sa.UniqueConstraint("id", name="uq_interpretations_id"),
    )
    op.create_index("ix_interpretations_provision_id", "interpretations", ["provision_id"])
    op.create_table(
        "proposals",
        sa.Column("id", ID, nullable=False),
        sa.Column("status", sa.String(40), nullable=False),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("proposed_by", sa.Text, nullable=False),
        sa.Column("member_id", ID, comment="Null if the organ made the proposal"),
        sa.Column("draft", sa.JSON(none_as_null=True), nullable=False),
        sa.Column("touched", sa.ARRAY(sa.String(80), as_tuple=True), nullable=False),
        sa.Column("base_version", sa.Integer, nullable=False),
        sa.Column("rule", sa.JSON(none_as_null=True), nullable=False),
        sa.Column("due_at", INSTANT, comment="End of the current stage"),
        sa.Column("roll", sa.JSON(none_as_null=True)),
        sa.Column("opened_at", INSTANT),
        sa.Column("remind_at", INSTANT),
        sa.Column("closed_at", INSTANT),
        sa.Column("extensions", sa.JSON(none_as_null=True), nullable=False),
        sa.Column("tally", sa.JSON(none_as_null=True)),
        sa.Column("seal", sa.String(64)),
        sa.Column("promulgate_by", sa.Date),
        sa.Column("convention_version", sa.Integer),
        sa.Column("roll_requested_at", INSTANT, comment="Real time, not procedure time"),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("updated_at", INSTANT, nullable=False),
        sa.CheckConstraint(
            "(tally IS NULL) = (seal IS NULL)", name="ck_proposals_sealed_when_counted"
        ),
        sa.ForeignKeyConstraint(
            ["base_version"], ["versions.number"], name="fk_proposals_base_version"
        ),
        sa.ForeignKeyConstraint(
            ["convention_version"], ["versions.number"], name="fk_proposals_convention_version"
        ),
        sa.PrimaryKeyConstraint("id", name="pk_proposals"),
    )
    op.create_index("ix_proposals_created", "proposals", ["created_at", "id"])
    op.create_index(
        "ix_proposals_due_at",
        "proposals",
        ["due_at"],
        postgresql_where=sa.text("due_at IS NOT NULL"),
    )
    op.create_table(
        "electors",
        sa.Column("proposal_id", ID, nullable=False),
        sa.Column("member_id", ID, nullable=False),
        sa.Column("period_id", ID, nullable=False),
        sa.ForeignKeyConstraint(["proposal_id"], ["proposals.id"], name="fk_electors_proposal_id"),
        sa.PrimaryKeyConstraint("proposal_id", "member_id", name="pk_electors"),
        comment="The units on the roll of each ballot. Rows never change",
    )
    op.create_table(
        "supports",
        sa.Column("proposal_id", ID, nullable=False),
        sa.Column("member_id", ID, nullable=False),
        sa.Column(
            "period_id",
            ID,
            nullable=False,
            comment="The support counts only during this membership",
        ),
        sa.Column("supported_by", sa.Text, nullable=False),
        sa.Column("supported_at", INSTANT, nullable=False),
        sa.ForeignKeyConstraint(["proposal_id"], ["proposals.id"], name="fk_supports_proposal_id"),
        sa.PrimaryKeyConstraint("proposal_id", "member_id", name="pk_supports"),
    )
    op.create_table(
        "vote_chains",
        sa.Column("proposal_id", ID, nullable=False),
        sa.Column("opening", sa.LargeBinary, nullable=False),
        sa.Column("sequence", sa.Integer, nullable=False),
        sa.Column("head", sa.LargeBinary, nullable=False),
        sa.Column("acted_at", INSTANT),
        sa.Column(
            "confirmed",
            sa.Integer,
            nullable=False,
            comment="Sequence of the last vote that was confirmed to its unit",
        ),
        sa.ForeignKeyConstraint(
            ["proposal_id"], ["proposals.id"], name="fk_vote_chains_proposal_id"
        ),
        sa.PrimaryKeyConstraint("proposal_id", name="pk_vote_chains"),
        comment="Hash chain of each ballot after its last vote. The row is locked to vote, extend or count",
    )


def downgrade() -> None:
    drop_all_tables()
