"""Which other sites can sign people in."""

from shared.http.server.origins import warn_of_malformed_origins
from shared.logs import get_logger
from shared.origins import origins_in
from shared.settings import SuiteSettings

log = get_logger(__name__)


def sign_in_origins(suite: SuiteSettings) -> list[str]:
    """The origins in ``GONGYUE_SIGN_IN_ORIGINS``. If it is not set, the allowed origins, which is deprecated."""
    setting = suite.sign_in_origins.strip()
    if setting.lower() == "none":
        return []
    if setting:
        warn_of_malformed_origins("GONGYUE_SIGN_IN_ORIGINS", setting)
        return origins_in(setting)
    if suite.origins:
        log.warning(
            "sign_in_origins_not_set",
            detail="All sites in GONGYUE_ALLOWED_ORIGINS can sign people in, officers included."
            " Set GONGYUE_SIGN_IN_ORIGINS to the sites that need this, or to none.",
        )
    return suite.origins
