"""The event of notifications about acts that need two officers."""

from shared.contracts.pending import PendingActAdvanced


class NotificationsActAdvanced(
    PendingActAdvanced,
    type="notifications.pending_act.advanced.v1",
    aggregate="pending_act",
    about="act_id",
):
    """An act in the notifications service waits for a second officer, or has stopped waiting."""
