"""Verifies bearer tokens (JWT access tokens)."""

import hashlib
import re
import ssl
import time
from collections.abc import Callable, Collection
from typing import Any, Final

from cachetools import LRUCache
from pydantic import BaseModel, ConfigDict
lazy import httpx
lazy import jwt
lazy from jwt.types import Options
lazy from jwt.utils import base64url_decode

from shared.http.strict import SUB_LENGTH, Sub, parse_json
from shared.http.tokens.jwks import Algorithm, IssuerKeys, KeyName, NoKeys
from shared.kernel.actor import TOKEN_ROLES, Actor, Issuer, Role, Subject
from shared.kernel.headers import media_type_in

TOKEN_BYTES = 8 * 1024
LEEWAY_SECONDS = 30
MAX_CACHED_TOKENS = 4_096
ALGORITHMS: Final[tuple[Algorithm, ...]] = ("EdDSA", "ES256", "RS256")

REMEMBERED_SUFFIX = "/remembered-device"
"""Follows the audience in the token of a remembered device, so that nothing mistakes it for an ordinary token."""

_COMPACT: Final = re.compile(r"([\w-]+)\.([\w-]+)\.[\w-]+", re.ASCII)

# PyJWT always uses the system clock. TokenVerifier checks these claims itself, against its own clock.
_OPTIONS: Final[Options] = {
    "require": ["exp", "iat", "iss", "aud", "sub"],
    "verify_exp": False,
    "verify_iat": False,
    "verify_nbf": False,
    "enforce_minimum_key_length": True,
}


class BadToken(Exception):
    """The token is not valid. The message never contains parts of the token."""


class _Claims(BaseModel):
    """The token claims that ``TokenVerifier`` validates itself. Timestamps can be fractional (RFC 7519, section 2)."""

    model_config = ConfigDict(
        strict=True, frozen=True, hide_input_in_errors=True, allow_inf_nan=False
    )

    sub: Sub
    iat: float
    exp: float
    nbf: float | None = None


class TokenVerifier:
    """Verifies the JWT access tokens of one issuer.

    The issuer's keys are fetched from ``jwks_url``, over the network (using ``tls``) or through ``transport``.
    ``machine_clock`` returns Unix time in seconds. Tokens with a lifetime longer than ``longest_seconds`` are rejected.
    ``roles_claim`` is the name of the claim with the roles, or a path to it such as ``realm_access.roles``; values that
    are not in ``TOKEN_ROLES`` are ignored. A caller whose token does not have the claim named by ``issuer.claim`` is
    treated as a new user.

    Verified tokens are cached until they expire, even if the issuer removes the key that signed them.
    """

    def __init__(
        self,
        *,
        issuer: Issuer,
        jwks_url: str,
        audience: str,
        longest_seconds: int,
        roles_claim: str,
        algorithms: Collection[Algorithm] = ALGORITHMS,
        machine_clock: Callable[[], float] = time.time,
        transport: httpx.AsyncBaseTransport | None = None,
        tls: ssl.SSLContext | None = None,
    ) -> None:
        self._issuer = issuer
        self._audience = audience
        self._remembered_audience = audience + REMEMBERED_SUFFIX
        self._max_lifetime_seconds = longest_seconds
        self._roles_claim = roles_claim
        self._clock = machine_clock
        self._keys = IssuerKeys(
            url=jwks_url,
            algorithms=algorithms,
            machine_clock=machine_clock,
            transport=transport,
            tls=tls,
        )
        self._verified = LRUCache[bytes, tuple[float, Actor]](MAX_CACHED_TOKENS)

    async def load_keys(self) -> None:
        """Try to fetch the issuer's keys ahead of the first token, which may arrive while the issuer is restarting."""
        await self._keys.load()

    async def verify(self, token: str) -> Actor:
        """Verify ``token`` and return the caller that it identifies.

        Raises BadToken if the token is invalid or a library fails to parse it, and NoKeys if the issuer's keys are
        unavailable.
        """
        try:
            digest = hashlib.sha256(token.encode()).digest()
            return self._cached_actor(digest) or await self._verify_and_cache(token, digest)
        except BadToken, NoKeys:
            raise
        except Exception as error:
            raise BadToken(type(error).__name__) from None

    def _cached_actor(self, digest: bytes) -> Actor | None:
        expires_at, actor = self._verified.get(digest, (0.0, None))
        if actor is None or expires_at <= self._clock():
            self._verified.pop(digest, None)
            return None
        return actor

    async def _verify_and_cache(self, token: str, digest: bytes) -> Actor:
        """Check a token's format, signature and claims. Return its caller, who is cached under ``digest``."""
        parts = _COMPACT.fullmatch(token) if len(token) <= TOKEN_BYTES else None
        if parts is None:
            raise BadToken("not a compact JWT of at most 8 KiB")
        encoded_header, encoded_payload = parts.groups()

        key = await self._keys.find(_key_named_in(base64url_decode(encoded_header)))
        if key is None:
            raise BadToken("unknown key")
        # This only verifies the signature, issuer, audience and required claims. The strict parser reads them below.
        jwt.decode(
            token,
            key,
            algorithms=[key.algorithm_name],
            audience=[self._audience, self._remembered_audience],
            issuer=self._issuer.address,
            options=_OPTIONS,
        )

        payload: Any = parse_json(base64url_decode(encoded_payload))
        claims = _Claims.model_validate(payload)
        self._check_timestamps(claims)
        if "at_hash" in payload:
            raise BadToken("an ID token, not an access token")

        subject = self._subject(payload, claims.sub)
        audiences = payload["aud"] if isinstance(payload["aud"], list) else [payload["aud"]]
        if self._audience in audiences:
            actor = Actor(subject, roles=roles_in(payload, self._roles_claim))
        else:
            actor = Actor(subject, is_remembered=True)

        self._verified[digest] = claims.exp + LEEWAY_SECONDS, actor
        return actor

    def _subject(self, payload: Any, sub: str) -> Subject:
        """Return the identity under which the token's user is stored in the member register.

        If the identity provider has changed, the claim named by ``issuer.claim`` holds the user's ``sub`` at the former
        provider.
        """
        claim = self._issuer.claim
        claim_value = payload.get(claim)
        if claim == "sub":
            return self._issuer.subject(sub)

        # Users can enter any e-mail address, so it must be verified. Some providers send "true" as a string.
        is_verified = claim != "email" or str(payload.get("email_verified")).lower() == "true"
        if isinstance(claim_value, str) and 0 < len(claim_value) <= SUB_LENGTH and is_verified:
            return self._issuer.subject(claim_value)
        # Without a usable claim, the user has only their identity at the current provider.
        return Subject(self._issuer.address, sub)

    def _check_timestamps(self, claims: _Claims) -> None:
        now = self._clock()
        if not 0 < claims.exp - claims.iat <= self._max_lifetime_seconds:
            raise BadToken("valid for too long: see GONGYUE_TOKEN_SECONDS")
        if claims.exp <= now - LEEWAY_SECONDS:
            raise BadToken("expired")
        if max(claims.iat, claims.nbf or 0) > now + LEEWAY_SECONDS:
            raise BadToken("not valid yet")


def roles_in(payload: Any, path: str) -> frozenset[Role]:
    """Return the roles in a token payload. ``path`` is a claim name, which may contain dots, or a dotted path to a
    claim.

    Most providers send a list. Some send a space- or comma-separated string, or objects with a ``value`` (RFC 9068,
    section 2.2.3.1) or else a ``name`` (Casdoor). Matching is case-sensitive, because a provider can have another group
    whose name differs only in case.
    """
    names = [path] if path in payload else path.split(".")
    claim = payload
    for name in names:
        claim = claim.get(name) if isinstance(claim, dict) else None

    if isinstance(claim, str):
        claim = claim.replace(",", " ").split()
    entries = claim if isinstance(claim, list) else []
    values = [
        entry.get("value", entry.get("name")) if isinstance(entry, dict) else entry
        for entry in entries
    ]
    return frozenset(role for role in TOKEN_ROLES if role.value in values)


ACCESS_TOKEN_TYPES = ("at+jwt", "jwt")
"""The accepted values of a token's ``typ`` header, with or without the ``application/`` prefix.

The header is optional, because Okta omits it.
"""


def _key_named_in(header: bytes) -> KeyName:
    """Return the key id and algorithm from an access token's header.

    Keys and key URLs embedded in the header (``jwk``, ``jku``) are ignored.
    """
    match parse_json(header):
        case {"crit": _}:
            raise BadToken("requires an extension")
        case {"kid": str(kid), "alg": str(alg), **others}:
            token_type = others.get("typ", "JWT")
            if (
                isinstance(token_type, str)
                and media_type_in(token_type).removeprefix("application/") in ACCESS_TOKEN_TYPES
            ):
                return kid, alg
    raise BadToken("not an access token with a key id")
