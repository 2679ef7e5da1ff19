"""Record for every handled event whether it was understood, and keep only the appointments that hold."""

from shared.db.migrations import (
    add_appointment_versions,
    drop_appointment_versions,
    record_understood_events,
)

revision = "00027"
down_revision = "0026"


def upgrade() -> None:
    record_understood_events()
    drop_appointment_versions()


def downgrade() -> None:
    add_appointment_versions()
