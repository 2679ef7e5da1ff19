"""Signing of tokens, and the endpoint for the public key that verifies them."""

import hmac
import json
import os
import secrets
import tempfile
import threading
import time
from base64 import urlsafe_b64encode
from collections.abc import Callable, Collection
from contextlib import suppress
from hashlib import sha256
from pathlib import Path
from typing import Any

import jwt
from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from jwt import PyJWK, PyJWTError
from jwt.algorithms import OKPAlgorithm, RSAAlgorithm
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import JSONResponse
from starlette.routing import Route

from shared.http.tokens.verifier import REMEMBERED_SUFFIX
from shared.kernel.actor import TOKEN_ROLES, Role
from shared.logs import get_logger

JWKS_PATH = "/.well-known/jwks.json"
LIFETIME_SECONDS = 15 * 60
AUDIENCE = "gongyue"
DEFAULT_CLIENT_ID = "pages"
"""The default OAuth client id, used in tokens issued to people."""

RS256_CLIENT = "pages-rs256"
"""The client id whose ID tokens are signed with RS256, for libraries that do not support EdDSA."""

PROOF = "proof+jwt"
DEVICE_PROOF = "device+jwt"
"""The types of proofs: of a session or a client secret, and of a remembered device. Neither passes for the other."""

_PUBLIC_JWK_FIELDS = ("kty", "crv", "x", "n", "e", "kid", "use", "alg")

log = get_logger(__name__)


class UnusableKeyFile(SystemExit):
    """Raised when the key file exists but contains no Ed25519 private key."""

    def __init__(self, key_file: Path) -> None:
        super().__init__(
            f"{key_file} contains no Ed25519 private key. Delete the file to get a new key."
        )


class Signer:
    """Signs tokens with the Ed25519 key in ``key_file``.

    The file is created if it is missing. If ``key_file`` is None, a temporary key is used. The ``folder`` attribute is
    the key's directory, where the provider also stores its other files.
    """

    def __init__(self, key_file: Path | None, *, issuer: str, audience: str = AUDIENCE) -> None:
        """Raise ``UnusableKeyFile``, a ``SystemExit``, if the key file is invalid."""
        self.issuer = issuer
        self.folder = key_file.parent if key_file else None
        self._audience = audience
        self._jwk = _new_key() if key_file is None else _stored_key(key_file)
        self.key_id: str = self._jwk["kid"]

        self._rsa_file = key_file.with_name(f"{key_file.stem}-rsa.json") if key_file else None
        self._rsa: PyJWK | None = None
        self._rsa_public: dict[str, Any] = {}
        self._rsa_lock = threading.Lock()

    def key_set(self) -> dict[str, Any]:
        """Return the public key for access tokens as a JWKS."""
        return {"keys": [_public_jwk(self._jwk)]}

    def id_token_keys(self) -> dict[str, Any]:
        """Return the public keys for ID tokens as a JWKS."""
        return {"keys": [_public_jwk(self._jwk), self._rsa_public_jwk()]}

    def _rsa_public_jwk(self) -> dict[str, Any]:
        self._rsa_key()  # generates the key on first use
        return self._rsa_public

    def _rsa_key(self) -> PyJWK:
        """Return the RSA signing key, generating it on first use.

        It has a file of its own, so that adding it never rewrites the main key file.
        """
        with self._rsa_lock:
            if self._rsa is None:
                jwk = _stored_rsa_key(self._rsa_file) if self._rsa_file else _new_rsa_key()
                self._rsa = PyJWK(jwk)
                self._rsa_public = _public_jwk(jwk)
            return self._rsa

    def token(
        self,
        *,
        sub: str,
        roles: Collection[Role] = (),
        client: str = DEFAULT_CLIENT_ID,
        lifetime_seconds: int = LIFETIME_SECONDS,
        now: Callable[[], float] = time.time,
        is_remembered: bool = False,
    ) -> str:
        """Issue an access token (RFC 9068) for ``sub`` with the given officer ``roles``. ``now`` returns Unix time.

        The token of a device that ``is_remembered`` has its own audience. Raise ``ValueError`` if a role is not an
        officer role or the lifetime exceeds 15 minutes.
        """
        if not TOKEN_ROLES.issuperset(roles):
            raise ValueError("a token can only contain organ roles")
        if not 0 < lifetime_seconds <= LIFETIME_SECONDS:
            raise ValueError(f"the lifetime of a token must be 1 to {LIFETIME_SECONDS} seconds")

        issued_at = int(now())
        claims: dict[str, Any] = {
            "iss": self.issuer,
            "aud": self._audience + REMEMBERED_SUFFIX if is_remembered else self._audience,
            "sub": sub,
            "iat": issued_at,
            "exp": issued_at + lifetime_seconds,
            "jti": secrets.token_urlsafe(12),
            "client_id": client,
        }
        if roles:
            claims["roles"] = sorted(roles)

        headers = {"typ": "at+jwt", "kid": self._jwk["kid"]}
        return jwt.encode(claims, PyJWK(self._jwk), headers=headers)

    def id_token(self, **claims: object) -> str:
        """Issue an ID token (OpenID Connect Core 1.0, section 2).

        The API does not accept it as an access token, because it has a different ``iss``.
        """
        key = self._rsa_key() if claims["aud"] == RS256_CLIENT else PyJWK(self._jwk)
        return jwt.encode(claims, key, key.algorithm_name, headers={"kid": key.key_id})

    def subject_of(self, access_token: str) -> str:
        """Return the ``sub`` of an access token, or an empty string if the token is invalid."""
        key = PyJWK(_public_jwk(self._jwk))
        try:
            claims = jwt.decode(
                access_token, key, ["EdDSA"], audience=self._audience, issuer=self.issuer
            )
        except PyJWTError:
            return ""
        return str(claims["sub"])

    def subject_of_id_token(self, id_token: str, issuer: str) -> str:
        """Return the ``sub`` of an ID token, even an expired one, or an empty string if the token is invalid."""
        try:
            is_rsa = jwt.get_unverified_header(id_token).get("alg") == "RS256"
            key = PyJWK(self._rsa_public_jwk() if is_rsa else _public_jwk(self._jwk))
            claims = jwt.decode(
                id_token,
                key,
                [key.algorithm_name],
                issuer=issuer,
                options={"verify_exp": False, "verify_aud": False},
            )
        except PyJWTError:
            return ""
        return str(claims["sub"])

    def sign_proof(self, name: str, seconds: int, type: str = PROOF) -> str:
        """Return a signed JWT that serves as a session token, a client secret or the cookie of a remembered device.

        Only ``verify_proof`` accepts it. It expires after ``seconds``.
        """
        claims = {"aud": self.issuer, "sub": name, "exp": int(time.time()) + seconds}
        # Unique, so that each session can be revoked separately.
        claims["jti"] = secrets.token_urlsafe(9)
        return jwt.encode(claims, PyJWK(self._jwk), headers={"typ": type})

    def verify_proof(self, proof: str, type: str = PROOF) -> str:
        """Verify a proof of this ``type`` and return the name in it, or an empty string if it is invalid."""
        key = PyJWK(_public_jwk(self._jwk))
        try:
            decoded = jwt.decode_complete(proof, key, ["EdDSA"], audience=self.issuer)
        except PyJWTError:
            return ""

        # Check the type, because an access token can have the same audience.
        return str(decoded["payload"]["sub"]) if decoded["header"].get("typ") == type else ""

    def secret(self, name: str) -> bytes:
        """Derive a 32-byte secret from the signing key and ``name``."""
        return hmac.digest(self._jwk["d"].encode(), name.encode(), "sha256")

    def app(self) -> Starlette:
        """Return an ASGI app that serves the public key at ``JWKS_PATH``. The app does not issue tokens."""

        async def jwks(_request: Request) -> JSONResponse:
            return JSONResponse(self.key_set(), headers={"Cache-Control": "public, max-age=600"})

        return Starlette(routes=[Route(JWKS_PATH, jwks)])


def _public_jwk(jwk: dict[str, Any]) -> dict[str, Any]:
    return {name: jwk[name] for name in _PUBLIC_JWK_FIELDS if name in jwk}


def _new_key() -> dict[str, Any]:
    jwk: dict[str, Any] = OKPAlgorithm.to_jwk(Ed25519PrivateKey.generate(), as_dict=True)
    return {**jwk, "kid": _thumbprint(jwk, "crv", "kty", "x"), "use": "sig", "alg": "EdDSA"}


def _new_rsa_key() -> dict[str, Any]:
    private_key = rsa.generate_private_key(public_exponent=65537, key_size=2048)
    jwk: dict[str, Any] = RSAAlgorithm.to_jwk(private_key, as_dict=True)
    return {**jwk, "kid": _thumbprint(jwk, "e", "kty", "n"), "use": "sig", "alg": "RS256"}


def _thumbprint(jwk: dict[str, Any], *names: str) -> str:
    """Return the JWK thumbprint (RFC 7638), computed from the members in ``names``."""
    public = json.dumps({name: jwk[name] for name in names}, separators=(",", ":"))
    return urlsafe_b64encode(sha256(public.encode()).digest()).rstrip(b"=").decode()


def _stored_rsa_key(key_file: Path) -> dict[str, Any]:
    """Load the RSA key from ``key_file``, creating the file if it is missing.

    If the file is unusable, return a temporary key, so that clients that do not need RSA keep working.
    """
    with suppress(OSError, ValueError, PyJWTError):
        if not key_file.exists():
            _create_key_file(_new_rsa_key(), key_file)
        jwk = json.loads(key_file.read_bytes())
        if isinstance(jwk, dict) and isinstance(PyJWK(jwk).key, rsa.RSAPrivateKey):
            return jwk

    log.warning("rsa_key_not_usable", file=str(key_file))
    return _new_rsa_key()


def _stored_key(key_file: Path) -> dict[str, Any]:
    """Load the Ed25519 key from ``key_file``, creating the file if it is missing. Raise ``UnusableKeyFile``."""
    if not key_file.exists():
        _create_key_file(_new_key(), key_file)

    with suppress(ValueError, PyJWTError):
        jwk = json.loads(key_file.read_bytes())
        if (
            isinstance(jwk, dict)
            and isinstance(jwk.get("kid"), str)
            and isinstance(PyJWK(jwk, "EdDSA").key, Ed25519PrivateKey)
        ):
            return jwk
    raise UnusableKeyFile(key_file)


def _create_key_file(jwk: dict[str, Any], key_file: Path) -> None:
    """Create the key file atomically, readable only by its owner. A file that another process created first is left
    intact.
    """
    key_file.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.NamedTemporaryFile(dir=key_file.parent) as draft:  # created with mode 0600
        draft.write(json.dumps(jwk).encode())
        draft.flush()
        with suppress(FileExistsError):
            os.link(draft.name, key_file)
