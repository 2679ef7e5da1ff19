"""Fetches, validates and caches the public keys of the token issuer (JWKS)."""

import asyncio
import math
import ssl
from collections import Counter
from collections.abc import Callable, Collection, Mapping
from typing import TYPE_CHECKING, Any, Final, Literal

from shared.http.strict import parse_json
from shared.logs import get_logger

if TYPE_CHECKING:
    import httpx
    from jwt import PyJWK

log = get_logger(__name__)

Algorithm = Literal["EdDSA", "ES256", "RS256"]
KeyName = tuple[str, str]
"""The ``kid`` of a key and its algorithm, which are both in the header of a token (RFC 7517, 4.5)."""

FETCH_SECONDS = 5
ANSWER_BYTES = 64 * 1024
FRESH_SECONDS = 10 * 60
STALE_SECONDS = 24 * 60 * 60
PAUSE_SECONDS = 60
PAUSE_WITHOUT_KEYS_SECONDS = 5
RSA_BITS: Final = range(2048, 8192 + 1)

_PRIVATE: Final = frozenset({"d", "p", "q", "dp", "dq", "qi", "oth", "k"})


class BadKeySet(Exception):
    """The issuer's response contains no usable set of public keys."""


class NoKeys(ConnectionError):
    """The issuer has sent no keys yet, or none for a day. So it is not known whether a token is valid."""


def read_keys(answer: bytes, algorithms: Collection[Algorithm]) -> "dict[KeyName, PyJWK]":
    """The usable keys of a JWKS. Each key is bound to a single algorithm. Those for different ones can share a ``kid``.

    These keys are ignored: symmetric keys, keys with a private part, keys for other uses or algorithms, and RSA keys that
    are too short or too long. If two keys have the same name, a token does not say which one it means. Then both are ignored,
    and the others go on working. Raises UnreadableBody for invalid JSON, and BadKeySet if no key is usable.
    """
    match parse_json(answer):
        case {"keys": [*entries]}:
            named = [e for e in entries if isinstance(e, dict) and isinstance(e.get("kid"), str)]
        case _:
            raise BadKeySet("not a key set")
    usable = [
        ((entry["kid"], key.algorithm_name), key)
        for entry in named
        if (key := _public_key(entry, algorithms))
    ]
    uses = Counter(name for name, _ in usable)
    keys = {name: key for name, key in usable if uses[name] == 1}
    if len(keys) < len(usable):
        log.warning("issuer_keys_ambiguous", kids=sorted({kid for kid, _ in uses.keys() - keys}))
    if not keys:
        raise BadKeySet("no usable key")
    return keys


def _public_key(entry: dict[str, Any], algorithms: Collection[Algorithm]) -> "PyJWK | None":
    from cryptography.hazmat.primitives.asymmetric.rsa import RSAPublicKey  # noqa: PLC0415 - as PyJWT
    from jwt import PyJWK, PyJWTError  # noqa: PLC0415 - loaded for the first token

    algorithm = _algorithm_of(entry)
    is_suitable = (
        algorithm in algorithms
        and entry.get("alg", algorithm) == algorithm
        and entry.get("use", "sig") == "sig"
        and "verify" in entry.get("key_ops", ("verify",))
    )
    if not is_suitable or not _PRIVATE.isdisjoint(entry):
        return None
    try:
        key = PyJWK(entry, algorithm)
    except PyJWTError:
        return None
    has_bad_size = isinstance(key.key, RSAPublicKey) and key.key.key_size not in RSA_BITS
    return None if has_bad_size else key


def _algorithm_of(entry: dict[str, Any]) -> Algorithm | None:
    match entry:
        case {"kty": "OKP", "crv": "Ed25519"}:
            return "EdDSA"
        case {"kty": "EC", "crv": "P-256"}:
            return "ES256"
        case {"kty": "RSA"}:
            return "RS256"
    return None


class IssuerKeys:
    """A cache of the issuer's keys.

    Keys are fetched again after 10 minutes, or when a token names an unknown key. Attempts are at least 60 seconds apart
    (5 seconds as long as no keys are known). If the issuer does not respond, the old keys are used for up to 24 hours.
    """

    def __init__(
        self,
        url: str,
        algorithms: Collection[Algorithm],
        machine_clock: Callable[[], float],
        transport: "httpx.AsyncBaseTransport | None",
        tls: ssl.SSLContext | None,
    ) -> None:
        self._url = url
        self._transport = transport
        self._tls = tls
        self._algorithms = algorithms
        self._clock = machine_clock
        self._keys: Mapping[KeyName, PyJWK] = {}
        self._fetched_at = -math.inf
        self._tried_at = -math.inf
        self._fetching = asyncio.Lock()

    async def find(self, name: KeyName) -> "PyJWK | None":
        """The key with this name, or None if the issuer has no such usable key. Raises NoKeys."""
        if self._needs_refresh(name):
            async with self._fetching:
                if self._needs_refresh(name):  # another caller may have refreshed them meanwhile
                    await self._refresh()
        if self._clock() - self._fetched_at >= STALE_SECONDS:
            raise NoKeys
        return self._keys.get(name)

    def _needs_refresh(self, name: KeyName) -> bool:
        now = self._clock()
        if name in self._keys and now - self._fetched_at < FRESH_SECONDS:
            return False
        pause = PAUSE_SECONDS if self._keys else PAUSE_WITHOUT_KEYS_SECONDS
        return now - self._tried_at >= pause

    async def _refresh(self) -> None:
        try:
            answer = await fetch_key_set(self._url, self._transport, self._tls)
            self._keys = read_keys(answer, self._algorithms)
            self._fetched_at = self._clock()
        except Exception as error:  # the response is untrusted input and may break any library
            log.warning("issuer_keys_not_refreshed", fault=type(error).__name__, reason=str(error))
        self._tried_at = self._clock()


async def fetch_key_set(
    url: str,
    transport: "httpx.AsyncBaseTransport | None" = None,
    tls: ssl.SSLContext | None = None,
) -> bytes:
    """The key set at ``url``, as the issuer sends it. Raises BadKeySet, TimeoutError or HTTPError."""
    import httpx  # noqa: PLC0415 - it also loads its command line, and some processes see no token

    # No compression: a small compressed response could expand to a very large one.
    headers = {"Accept-Encoding": "identity"}
    body = bytearray()
    async with (
        asyncio.timeout(FETCH_SECONDS),
        httpx.AsyncClient(transport=transport, verify=tls or True, trust_env=False) as client,
        client.stream("GET", url, headers=headers) as answer,
    ):
        if answer.status_code != httpx.codes.OK:
            raise BadKeySet(f"status {answer.status_code}")
        async for chunk in answer.aiter_raw():
            body += chunk
            if len(body) > ANSWER_BYTES:
                raise BadKeySet("too large")
    return bytes(body)
