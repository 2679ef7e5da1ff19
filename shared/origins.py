"""Web origins (RFC 6454): parsing the settings that list them, and checking where a request comes from."""

from collections.abc import Mapping
from urllib.parse import urlsplit

_DEFAULT_PORTS = {"http": 80, "https": 443}
_SPECIAL = ("*", "null")


def split_origins(setting: str) -> list[str]:
    """Split a space- or comma-separated list of origins into lowercase entries without trailing slashes."""
    return [entry.rstrip("/").lower() for entry in setting.replace(",", " ").split()]


def normalize_origin(entry: str) -> str | None:
    """Normalize an origin to the form that browsers send: an ASCII host name and no default port.

    Return None if ``entry`` is not a valid origin.
    """
    if entry in _SPECIAL:
        return entry

    try:
        url = urlsplit(entry)
        port = url.port
        host = (url.hostname or "").encode("idna").decode()
    except ValueError:
        return None
    if entry != f"{url.scheme}://{url.netloc}" or not host or "*" in host or "@" in entry:
        return None

    host = f"[{host}]" if ":" in host else host
    has_default_port = port in (None, _DEFAULT_PORTS.get(url.scheme))
    return f"{url.scheme}://{host}" if has_default_port else f"{url.scheme}://{host}:{port}"


def parse_origins(setting: str) -> list[str]:
    """Return the origins listed in a setting, each in both its normalized and its original spelling.

    Browsers send the normalized form, but a ``redirect_uri`` may use the original one.
    """
    spellings = (
        spelling
        for entry in split_origins(setting)
        for spelling in (normalize_origin(entry), entry)
        if spelling
    )
    return list(dict.fromkeys(spellings))


def malformed_origins(setting: str) -> list[str]:
    """Return the entries of a setting that are not valid web origins."""
    return [entry for entry in split_origins(setting) if normalize_origin(entry) is None]


def is_same_origin(headers: Mapping[str, str], public_url: str) -> bool:
    """Check whether a request comes from one of our own pages, or from a program that is not a browser.

    Older browsers, and all browsers on plain HTTP, send only ``Origin``. It must match the public address or the
    request's ``Host``. ``null`` does not, because any site can send it from a sandboxed frame.
    """
    if site := headers.get("sec-fetch-site"):
        return site == "same-origin"
    if "origin" not in headers:
        return True

    url = urlsplit(public_url)
    our_origins = {
        normalize_origin(f"{url.scheme}://{host}") for host in (url.netloc, headers.get("host", ""))
    }
    return headers["origin"] in our_origins
