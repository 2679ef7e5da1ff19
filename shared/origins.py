"""Reads lists of web origins (RFC 6454) from settings."""

from urllib.parse import urlsplit

_DEFAULT_PORTS = {"http": 80, "https": 443}
_SPECIAL = ("*", "null")


def entries_in(setting: str) -> list[str]:
    """The entries of a list that is separated by spaces or commas."""
    return [entry.rstrip("/").lower() for entry in setting.replace(",", " ").split()]


def serialized(entry: str) -> str | None:
    """The origin as a browser sends it: with an ASCII host name, and without a default port. None if ``entry`` is no origin."""
    if entry in _SPECIAL:
        return entry
    try:
        url = urlsplit(entry)
        port, host = url.port, (url.hostname or "").encode("idna").decode()
    except ValueError:
        return None
    if entry != f"{url.scheme}://{url.netloc}" or not host or "*" in host or "@" in entry:
        return None
    host = f"[{host}]" if ":" in host else host
    is_default = port in (None, _DEFAULT_PORTS.get(url.scheme))
    return f"{url.scheme}://{host}" if is_default else f"{url.scheme}://{host}:{port}"


def origins_in(setting: str) -> list[str]:
    """Each entry as a browser sends it, and as it was typed, which is how a ``redirect_uri`` may spell it."""
    spellings = (one for entry in entries_in(setting) for one in (serialized(entry), entry) if one)
    return list(dict.fromkeys(spellings))


def malformed_in(setting: str) -> list[str]:
    """The entries that no browser sends as its origin."""
    return [entry for entry in entries_in(setting) if serialized(entry) is None]
