"""Convert the files of merged cases, and the mediators' access to disputes, as early releases stored them."""

from alembic import op

revision = "00037"
down_revision = "00036"


def upgrade() -> None:
    # A case that was merged in turn left its own file behind. Each pass moves such matters along their chain.
    op.execute("""
        DO $$ BEGIN LOOP
            UPDATE matters AS stranded SET file_id = merged.file_id, units = merged.units
            FROM matters AS merged
            WHERE stranded.file_id = merged.id AND merged.file_id <> merged.id AND starts_with(merged.id, 'cas');
            EXIT WHEN NOT FOUND;
        END LOOP; END $$
    """)

    # Mediators who were not assigned to a dispute must not see it once it is over.
    op.execute("""
        DELETE FROM participants USING matters
        WHERE holder = 'role mediator' AND matter_id = matters.id AND status IN ('settled', 'ended')
    """)

    # The assigned mediator reads the claim. The readers of an entry are in no hash.
    op.execute("""
        UPDATE docket_entries SET visible_to = array_append(visible_to, 'mediator')
        WHERE in_dispute AND number = 1 AND 'mediator' <> ALL (visible_to)
    """)
    op.execute("""
        UPDATE matters SET visible_to = array_append(visible_to, 'mediator')
        WHERE starts_with(id, 'dsp') AND 'mediator' <> ALL (visible_to)
    """)


def downgrade() -> None:
    """The converted rows are valid in the previous revision too."""
