"""The timer that signs checkpoints of the public log."""

from datetime import timedelta
from urllib.parse import urlsplit

from services.notifications.optional.public_log.usecases.entries import checkpoint_signer
from services.notifications.settings import NotificationsSettings
from shared.settings import SuiteSettings
from shared.timers import Timer, in_one_transaction

LOG_SECONDS = 30


def log_timers(settings: NotificationsSettings, suite: SuiteSettings) -> tuple[Timer, ...]:
    """Return the timer that signs the public log's checkpoints, or an empty tuple if no signing key is configured."""
    if not settings.log_seeds:
        return ()

    interval = timedelta(seconds=settings.log_seconds)
    sign = checkpoint_signer(
        f"{urlsplit(suite.public_url).netloc}/v1/log", settings.log_seeds, interval
    )
    seconds = min(LOG_SECONDS, settings.log_seconds)
    return (Timer("sign_checkpoint", in_one_transaction(sign), None, seconds),)
