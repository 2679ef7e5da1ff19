"""Keep track of the events that have been listed for their consumers, and of those that are missing here."""

from shared.db.migrations import add_loss_detection, drop_loss_detection

revision = "0027"
down_revision = "0026"


def upgrade() -> None:
    add_loss_detection(keeps_roster=True)


def downgrade() -> None:
    drop_loss_detection(keeps_roster=True)
