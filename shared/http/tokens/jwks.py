"""Fetches, validates and caches the public keys of the token issuer (JWKS)."""

import asyncio
import math
import ssl
from collections import Counter
from collections.abc import Callable, Collection, Mapping
from typing import Any, Final, Literal

lazy import httpx
lazy from cryptography.hazmat.primitives.asymmetric.rsa import RSAPublicKey
lazy from jwt import PyJWK, PyJWTError

from shared.http.strict import parse_json
from shared.logs import get_logger

log = get_logger(__name__)

Algorithm = Literal["EdDSA", "ES256", "RS256"]
KeyName = tuple[str, str]
"""The ``(kid, algorithm)`` pair that identifies a signing key. Both are in a token's header (RFC 7517, 4.5)."""

FETCH_SECONDS = 5
MAX_JWKS_BYTES = 64 * 1024
FRESH_SECONDS = 10 * 60
STALE_SECONDS = 24 * 60 * 60
PAUSE_SECONDS = 60
PAUSE_WITHOUT_KEYS_SECONDS = 5
RSA_BITS: Final = range(2048, 8192 + 1)

_PRIVATE_PARAMETERS: Final = frozenset({"d", "p", "q", "dp", "dq", "qi", "oth", "k"})


class BadKeySet(Exception):
    """The issuer's response contains no usable set of public keys."""


class NoKeys(ConnectionError):
    """A token cannot be verified, because the issuer's keys were never fetched or are more than a day old."""


def read_keys(response: bytes, algorithms: Collection[Algorithm]) -> dict[KeyName, PyJWK]:
    """Parse a JWKS document and return its usable public keys, indexed by ``(kid, algorithm)``.

    Each key is bound to one algorithm, and keys for different algorithms can share a ``kid``.

    Symmetric keys, keys with private parameters, keys for other uses or algorithms, and RSA keys that are too short or
    too long are ignored. Two keys with the same ``kid`` and algorithm are ambiguous, so both are ignored; the other
    keys remain usable.

    Raises UnreadableBody for invalid JSON, and BadKeySet if no key is usable.
    """
    match parse_json(response):
        case {"keys": [*entries]}:
            entries_with_id = [
                entry
                for entry in entries
                if isinstance(entry, dict) and isinstance(entry.get("kid"), str)
            ]
        case _:
            raise BadKeySet("not a key set")

    usable = [
        ((entry["kid"], key.algorithm_name), key)
        for entry in entries_with_id
        if (key := _public_key(entry, algorithms))
    ]

    name_counts = Counter(name for name, _ in usable)
    keys = {name: key for name, key in usable if name_counts[name] == 1}
    if len(keys) < len(usable):
        log.warning(
            "issuer_keys_ambiguous", kids=sorted({kid for kid, _ in name_counts.keys() - keys})
        )
    if not keys:
        raise BadKeySet("no usable key")
    return keys


def _public_key(entry: dict[str, Any], algorithms: Collection[Algorithm]) -> PyJWK | None:
    """Return the public key in a JWKS entry, or None if it is not safe for verifying signatures with ``algorithms``."""
    algorithm = _algorithm_of(entry)
    is_suitable = (
        algorithm in algorithms
        and entry.get("alg", algorithm) == algorithm
        and entry.get("use", "sig") == "sig"
        and "verify" in (entry.get("key_ops", ("verify",)) or ())
    )
    if not is_suitable or not _PRIVATE_PARAMETERS.isdisjoint(entry):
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
    """A cache of the token issuer's public keys.

    Keys are refetched after 10 minutes, or when a token refers to an unknown key. Attempts are at least 60 seconds
    apart (5 seconds while no keys are known). If the issuer does not respond, the cached keys are used for up to 24
    hours.
    """

    def __init__(
        self,
        url: str,
        algorithms: Collection[Algorithm],
        machine_clock: Callable[[], float],
        transport: httpx.AsyncBaseTransport | None,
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

    async def find(self, name: KeyName) -> PyJWK | None:
        """Return the issuer's key with this ``(kid, algorithm)``, or None if there is no such usable key. Raises
        NoKeys.
        """
        if self._needs_refresh(name):
            async with self._fetching:
                if self._needs_refresh(name):  # another caller may have refreshed them meanwhile
                    await self.load()
                    self._tried_at = self._clock()

        if self._clock() - self._fetched_at >= STALE_SECONDS:
            raise NoKeys
        return self._keys.get(name)

    def _needs_refresh(self, name: KeyName) -> bool:
        now = self._clock()
        if name in self._keys and now - self._fetched_at < FRESH_SECONDS:
            return False

        pause = PAUSE_SECONDS if self._keys else PAUSE_WITHOUT_KEYS_SECONDS
        return now - self._tried_at >= pause

    async def load(self) -> None:
        """Fetch the keys. A failure is only logged, and does not delay the attempt that ``find`` makes."""
        try:
            response = await fetch_key_set(self._url, self._transport, self._tls)
            self._keys = read_keys(response, self._algorithms)
            self._fetched_at = self._clock()
        except Exception as error:  # the response is untrusted input and may break any library
            log.warning("issuer_keys_not_refreshed", fault=type(error).__name__, reason=str(error))


async def fetch_key_set(
    url: str,
    transport: httpx.AsyncBaseTransport | None = None,
    tls: ssl.SSLContext | None = None,
) -> bytes:
    """Download and return the raw JWKS document at ``url``. Raises BadKeySet, TimeoutError or HTTPError."""
    # No compression: a small compressed response could expand to a very large one.
    headers = {"Accept-Encoding": "identity"}
    body = bytearray()
    async with (
        asyncio.timeout(FETCH_SECONDS),
        httpx.AsyncClient(transport=transport, verify=tls or True, trust_env=False) as client,
        client.stream("GET", url, headers=headers) as response,
    ):
        if response.status_code != httpx.codes.OK:
            raise BadKeySet(f"status {response.status_code}")

        async for chunk in response.aiter_raw():
            body += chunk
            if len(body) > MAX_JWKS_BYTES:
                raise BadKeySet("too large")
    return bytes(body)
