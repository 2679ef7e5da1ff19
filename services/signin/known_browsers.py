"""Recognizes a browser in which a person has signed in, so that a third party cannot use up that person's codes.

The cookie signs nobody in, and does not reveal the address. So it stays after signing out and closing the browser.
"""

import secrets
import time

from services.signin.signer import Signer

KNOWN_BROWSER_COOKIE = "gongyue_browser"
KNOWN_BROWSER_SECONDS = 365 * 24 * 3600
"""How long a browser is recognized after its last sign-in."""


def browser_mark(signer: Signer, address: str) -> str:
    """Return the cookie's value for a browser in which ``address`` has just signed in. No other has the same."""
    ends_at = str(int(time.time()) + KNOWN_BROWSER_SECONDS)
    return _mark(signer, address, ends_at, secrets.token_hex(8))


def is_known_browser(signer: Signer, address: str, mark: str) -> bool:
    """Check whether ``mark`` was made for ``address``, and has not expired."""
    ends_at, _, rest = mark.partition(".")
    genuine = _mark(signer, address, ends_at, browser_id=rest.partition(".")[0])
    return secrets.compare_digest(mark.encode(), genuine.encode()) and time.time() < int(ends_at)


def _mark(signer: Signer, address: str, ends_at: str, browser_id: str) -> str:
    signature = signer.secret(f"browser of {address} until {ends_at}.{browser_id}")
    return f"{ends_at}.{browser_id}.{signature.hex()}"
