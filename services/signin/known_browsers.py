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
    """Return the cookie's value for a browser in which ``address`` has just signed in."""
    return _mark(signer, address, str(int(time.time()) + KNOWN_BROWSER_SECONDS))


def is_known_browser(signer: Signer, address: str, mark: str) -> bool:
    """Check whether ``mark`` was made for ``address``, and has not expired."""
    ends_at = mark.partition(".")[0]
    is_genuine = secrets.compare_digest(mark.encode(), _mark(signer, address, ends_at).encode())
    return is_genuine and time.time() < int(ends_at)


def _mark(signer: Signer, address: str, ends_at: str) -> str:
    return f"{ends_at}.{signer.secret(f'browser of {address} until {ends_at}').hex()}"
