"""The allowlist of origins and redirect URIs that may use the sign-in provider."""

import re
from dataclasses import dataclass
from typing import Self

from services.portal.sign_in.cookies import CALLBACK_PATH
from shared.http.server.origins import warn_of_malformed_origins
from shared.logs import get_logger
from shared.origins import parse_origins
from shared.settings import SuiteSettings

log = get_logger(__name__)


_URI = re.compile(r"(https?://[^/?#@]+)(?:[/?][^#]*)?")


@dataclass(frozen=True, slots=True)
class RedirectAllowlist:
    """The URIs to which a browser may be redirected after sign-in and after sign-out."""

    signed_in: frozenset[str]
    signed_out: frozenset[str]

    @classmethod
    def of(cls, suite: SuiteSettings) -> Self:
        """Build the allowlist from the installation's own URL, the sign-in origins and the additional redirect URIs."""
        url = suite.public_url.rstrip("/")
        origins = {
            url,
            *(origin for origin in _sign_in_origins(suite) if _can_sign_in(origin, url)),
        }
        callback_uris = {origin + CALLBACK_PATH for origin in origins}

        for uri in suite.sign_in_redirect_uris.replace(",", " ").split():
            match = _URI.fullmatch(uri)
            uri_origin = match[1] if match else None
            if uri_origin and "*" not in uri and _can_sign_in(uri_origin, url):
                callback_uris.add(uri)
                origins.add(uri_origin)
            else:
                log.warning(
                    "redirect_uri_ignored",
                    detail=f"{uri} in GONGYUE_SIGN_IN_REDIRECT_URIS must be a complete https address, without * or #.",
                )

        home_pages = {origin + path for origin in origins for path in ("", "/")}
        return cls(
            signed_in=frozenset(callback_uris), signed_out=frozenset(callback_uris | home_pages)
        )


def _can_sign_in(origin: str, url: str) -> bool:
    """Check whether ``origin`` is secure enough to receive tokens from the installation at ``url``.

    If the installation uses HTTPS, plain HTTP is allowed only on localhost. Anyone on the network could impersonate an
    HTTP site and obtain its visitors' tokens.
    """
    if origin.startswith("http://") and url.startswith("https://"):
        return bool(re.fullmatch(r"http://(localhost|127\.0\.0\.1|\[::1\])(:\d+)?", origin))
    return "://" in origin


def _sign_in_origins(suite: SuiteSettings) -> list[str]:
    """Return the origins in ``GONGYUE_SIGN_IN_ORIGINS``, which can also be ``none``."""
    setting = suite.sign_in_origins.strip()
    if setting.lower() == "none":
        return []

    warn_of_malformed_origins("GONGYUE_SIGN_IN_ORIGINS", setting)
    return parse_origins(setting)
