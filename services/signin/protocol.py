"""The OpenID Connect endpoints: authorization code flow with PKCE (RFC 7636) for the portal and allowed origins.

Systems get tokens with the client credentials grant (RFC 6749, section 4.4). The provider needs no database.
"""

import asyncio
import base64
import hashlib
import secrets
import time
from abc import ABC, abstractmethod
from collections.abc import Collection, Mapping
from contextlib import suppress
from typing import NamedTuple
from urllib.parse import unquote, urlencode

from starlette.datastructures import FormData, QueryParams
from starlette.requests import Request
from starlette.responses import JSONResponse, PlainTextResponse, RedirectResponse, Response
from starlette.routing import Route

from services.portal.sign_in.cookies import (
    CALLBACK_PATH,
    DEVICE_COOKIE,
    REMEMBERED,
    SESSION_COOKIE,
    TOKEN_COOKIES,
)
from services.portal.web.form_data import SIGN_IN_FORM, read_form
from services.portal.web.i18n import using_language
from services.signin.layout import sign_in_language
from services.signin.origins import RedirectAllowlist
from services.signin.sessions import SESSION_SECONDS, RefreshGrant, Sessions, session_expiry
from services.signin.signer import DEFAULT_CLIENT_ID, LIFETIME_SECONDS, Signer
from shared.kernel.actor import Role, Scope
from shared.kernel.headers import credentials_in

PREFIX = "/issuer"

CODE_SECONDS = 60
MIN_REMAINING_SECONDS = 60
"""Minimum remaining session lifetime for issuing a token to another site.

With shorter-lived tokens, client libraries would renew them every second.
"""

SYSTEM_PREFIX = "system-"
"""Prefix of the client ids of connected systems."""

GRANT_TYPES = ("authorization_code", "refresh_token", "client_credentials")
UNKNOWN_REDIRECT_MESSAGE = (
    f"unknown redirect_uri. It must be <origin>{CALLBACK_PATH}, and the operator must name the origin in GONGYUE_SIGN_IN_ORIGINS and GONGYUE_ALLOWED_ORIGINS."
    " The operator can list other addresses in GONGYUE_SIGN_IN_REDIRECT_URIS."
    " If this site has https, the page needs it too, except on localhost.\n"
    f"redirect_uri 须为 <origin>{CALLBACK_PATH}，且系统管理员已将该来源列入 GONGYUE_SIGN_IN_ORIGINS 和 GONGYUE_ALLOWED_ORIGINS。"
    "其他地址须列入 GONGYUE_SIGN_IN_REDIRECT_URIS。"
    "本站使用 https 时，该页面也须使用 https（localhost 除外）。"
)
REAUTH_PARAMS = ("prompt", "max_age")
"""The authorization request parameters with which a client can force the user to sign in again."""

_CORS_HEADERS = {"Access-Control-Allow-Origin": "*"}
"""CORS headers for responses that do not depend on a cookie.

Any origin may read them, because only an allowed origin can obtain an authorization code.
"""

_NO_STORE = _CORS_HEADERS | {"Cache-Control": "no-store"}


class TokenIdentity(NamedTuple):
    """The subject and roles to put in an access token. ``is_external`` marks an officer for one case, who has none."""

    sub: str
    roles: Collection[Role] = ()
    is_external: bool = False

    @property
    def session_cookie_seconds(self) -> int | None:
        """How long the browser keeps the session. An officer's ends with the browser."""
        return None if self.roles or self.is_external else SESSION_SECONDS


class _Grant(NamedTuple):
    """The state behind an authorization code. ``asked`` holds the parameters of the authorization request.

    If ``is_remembered``, ``session`` is the cookie of a remembered device.
    """

    account: TokenIdentity
    session: str
    asked: QueryParams
    ends_at: float
    is_remembered: bool = False


class Provider(ABC):
    """Base class for the OpenID Connect provider of the installation at ``url``. Subclasses authenticate the user."""

    def __init__(self, signer: Signer, url: str, redirects: RedirectAllowlist) -> None:
        self._signer = signer
        self._url = url
        self._redirects = redirects
        self._sessions = Sessions(signer)
        self._grants: dict[str, _Grant] = {}

    @abstractmethod
    async def recognise(self, request: Request, known: str) -> str | Response:
        """Authenticate the user and return their name, or return the next page of the sign-in form.

        ``known`` is the name of the user who is already signed in, or an empty string.
        """

    @abstractmethod
    async def account_of(self, person: str) -> TokenIdentity:
        """Return the subject and roles for a signed-in person's access tokens."""

    @abstractmethod
    async def admit(self, system: str) -> str:
        """Return the client id of an authenticated system if it may get a token, or an empty string otherwise."""

    async def token_of(self, name: str) -> str:
        """Issue an access token for a person or a system."""
        if _is_system(name):
            return self._signer.token(sub=name, client=name)
        account = await self.account_of(name)
        return self._signer.token(sub=account.sub, roles=account.roles)

    def routes(self) -> list[Route]:
        """Return the routes for discovery, JWKS, authorization, tokens, UserInfo and sign-out."""
        return [
            Route(f"{PREFIX}/.well-known/openid-configuration", self.discovery),
            Route(f"{PREFIX}/jwks.json", self.jwks),
            Route(f"{PREFIX}/authorize", self.authorize, methods=["GET", "POST"]),
            Route(f"{PREFIX}/token", self.token, methods=["POST"]),
            Route(f"{PREFIX}/userinfo", self.userinfo, methods=["GET", "POST", "OPTIONS"]),
            Route(f"{PREFIX}/sign-out", self.sign_out, methods=["GET", "POST"]),
        ]

    async def discovery(self, _: Request) -> Response:
        """Serve the provider's metadata (OpenID Connect Discovery 1.0).

        Access tokens have a separate issuer identifier. The member register stores it with each person, so it must stay
        the same when the installation's URL changes.
        """
        base = f"{self._url}{PREFIX}"
        metadata = {
            "issuer": base,
            "access_token_issuer": self._signer.issuer,
            "authorization_endpoint": f"{base}/authorize",
            "token_endpoint": f"{base}/token",
            "userinfo_endpoint": f"{base}/userinfo",
            "end_session_endpoint": f"{base}/sign-out",
            "jwks_uri": f"{base}/jwks.json",
            "scopes_supported": ["openid"],
            "response_types_supported": ["code"],
            "response_modes_supported": ["query"],
            "grant_types_supported": GRANT_TYPES,
            "code_challenge_methods_supported": ["S256"],
            "subject_types_supported": ["public"],
            "id_token_signing_alg_values_supported": ["EdDSA", "RS256"],
            "token_endpoint_auth_methods_supported": [
                "none",
                "client_secret_basic",
                "client_secret_post",
            ],
        }
        return JSONResponse(metadata, headers=_CORS_HEADERS)

    async def jwks(self, _: Request) -> Response:
        """Serve the public keys as a JWKS. The first request generates the RSA key, which takes a moment."""
        keys = await asyncio.to_thread(self._signer.id_token_keys)
        return JSONResponse(keys, headers=_CORS_HEADERS)

    async def authorize(self, request: Request) -> Response:
        """Handle an authorization request: authenticate the user, then redirect to the client with an authorization
        code.
        """
        params = request.query_params
        session = request.cookies.get(SESSION_COOKIE, "")
        redirect_uri = params.get("redirect_uri", "")
        if redirect_uri not in self._redirects.signed_in:
            return PlainTextResponse(UNKNOWN_REDIRECT_MESSAGE, 400)
        if params.get("code_challenge_method") != "S256" or not params.get("code_challenge"):
            return PlainTextResponse("needs a code_challenge with S256", 400)

        session_person = await self.person_in(session)
        if session_person and _requires_reauth(params, session):
            session_person = ""
        if not session_person and (response := await self._authorize_device(request)):
            return response

        is_silent = params.get("prompt") == "none"
        with using_language(sign_in_language(request)):
            person = session_person if is_silent else await self.recognise(request, session_person)
        # Until the user is authenticated, ``recognise`` returns the next page of the sign-in form.
        if isinstance(person, Response):
            return person

        # Read the roles now: a person who becomes an officer before the code is redeemed has not passed 2FA.
        account = await self.account_of(person) if person else None
        if account is None or (is_silent and not self._matches_hint(params, account)):
            return _redirect_to_client(redirect_uri, params, error="login_required")

        code = secrets.token_urlsafe(24)
        response = _redirect_to_client(redirect_uri, params, code=code)
        if person != session_person:
            session = self.begin_session(request, response, person)
        # Set it each time, because the person may have become an officer.
        self.set_provider_cookie(response, SESSION_COOKIE, session, account.session_cookie_seconds)

        self._add_grant(code, _Grant(account, session, params, time.time() + CODE_SECONDS))
        return response

    async def _authorize_device(self, request: Request) -> Response | None:
        """Give a remembered device an authorization code, if our own pages ask for one. It starts no session."""
        params = request.query_params
        is_portal = params["redirect_uri"] == self._url + CALLBACK_PATH
        if not is_portal or REMEMBERED not in params or "login" in params.get("prompt", ""):
            return None

        device = request.cookies.get(DEVICE_COOKIE, "")
        person = await self.remembered_person(device)
        if not person:
            return None

        code = secrets.token_urlsafe(24)
        ends_at = time.time() + CODE_SECONDS
        self._add_grant(
            code, _Grant(TokenIdentity(person), device, params, ends_at, is_remembered=True)
        )
        return _redirect_to_client(params["redirect_uri"], params, code=code)

    def _add_grant(self, code: str, grant: _Grant) -> None:
        now = time.time()
        live = {issued: other for issued, other in self._grants.items() if other.ends_at > now}
        self._grants = live | {code: grant}

    def _matches_hint(self, params: QueryParams, account: TokenIdentity) -> bool:
        """Check that ``id_token_hint``, if given, names this account (OpenID Connect Core 1.0, section 3.1.2.1)."""
        hint = params.get("id_token_hint")
        return not hint or self._signer.subject_of_id_token(hint, self._url + PREFIX) == account.sub

    async def token(self, request: Request) -> Response:
        """Issue tokens for an authorization code with its PKCE verifier, a refresh token, or a system's client
        credentials.
        """
        async with read_form(request, SIGN_IN_FORM) as form:
            grant_type = form.get("grant_type")
            if grant_type == "client_credentials":
                system = self._authenticate_system(request, form)
                return await self._token_response_for_system(system, form.get("scope"))
            if grant_type == "refresh_token":
                tokens = await self._tokens_for_refresh_token(str(form.get("refresh_token")))
            elif grant_type == "authorization_code":
                tokens = await self._tokens_for_code(form)
            else:
                return JSONResponse({"error": "unsupported_grant_type"}, 400, _NO_STORE)

        if not tokens:
            return JSONResponse({"error": "invalid_grant"}, 400, _NO_STORE)
        return _token_response(tokens)

    async def userinfo(self, request: Request) -> Response:
        """Return the ``sub`` of an access token (OpenID Connect Core 1.0, section 5.3). ``GET /v1/me`` has more
        details.
        """
        if request.method == "OPTIONS":
            return Response(
                None, 204, _CORS_HEADERS | {"Access-Control-Allow-Headers": "Authorization"}
            )

        token = credentials_in(request.headers.get("authorization"), "Bearer")
        if sub := self._signer.subject_of(token or ""):
            return JSONResponse({"sub": sub}, headers=_NO_STORE)

        challenge = 'Bearer error="invalid_token"' if token else "Bearer"
        return Response(None, 401, _NO_STORE | {"WWW-Authenticate": challenge})

    async def sign_out(self, request: Request) -> Response:
        """End the session for all clients (OpenID Connect RP-Initiated Logout 1.0).

        A ``post_logout_redirect_uri`` that is not on the allowlist is ignored.
        """
        params = request.query_params
        if request.method == "POST":  # a cross-site request carries the cookie only with GET
            async with read_form(request, SIGN_IN_FORM) as form:
                fields = {**params, **form}
            forwarded: dict[str, object] = {
                name: fields[name]
                for name in ("post_logout_redirect_uri", "state")
                if name in fields
            }
            return RedirectResponse(f"{PREFIX}/sign-out?{urlencode(forwarded)}", 303)

        redirect_uri = params.get("post_logout_redirect_uri", "")
        if redirect_uri not in self._redirects.signed_out:
            redirect_uri = self._url + CALLBACK_PATH

        self._sessions.revoke(request.cookies.get(SESSION_COOKIE, ""))
        response = _redirect_to_client(redirect_uri, params)
        response.delete_cookie(SESSION_COOKIE, path=PREFIX)
        self.forget_device(request, response)
        for name in request.cookies.keys() & TOKEN_COOKIES:
            response.delete_cookie(name)
        return response

    async def signed_in(self, request: Request) -> str:
        """Return the name of the person signed in with the request's session cookie, or an empty string."""
        return await self.person_in(request.cookies.get(SESSION_COOKIE, ""))

    async def person_in(self, session: str) -> str:
        """Return the name of the person signed in with the ``session`` token, or an empty string."""
        name = self._sessions.name_in(session)
        return "" if _is_system(name) else name  # a client secret is not a session

    async def remembered_person(self, device: str) -> str:
        """Return the name of the person for whom the cookie ``device`` remembers a device, or an empty string."""
        return self._sessions.owner_of(device)

    def forget_device(self, request: Request, response: Response) -> None:
        """Revoke and delete the cookie of a remembered device, if the browser has one."""
        if DEVICE_COOKIE in request.cookies:
            self._sessions.forget(request.cookies[DEVICE_COOKIE])
            response.delete_cookie(DEVICE_COOKIE, path=PREFIX)

    def begin_session(self, request: Request, response: Response, name: str) -> str:  # noqa: ARG002 - for subclasses
        """Start a session for ``name``, and return its token. The caller puts it into the cookie.

        The browser's previous session is revoked, because the user could not sign out of it afterwards.
        """
        self._sessions.revoke(request.cookies.get(SESSION_COOKIE, ""))
        return self._signer.sign_proof(name, SESSION_SECONDS)

    def set_provider_cookie(
        self, response: Response, name: str, value: str, seconds: int | None
    ) -> None:
        """Set an HttpOnly cookie for the provider's path. Without ``seconds``, it ends with the browser."""
        is_secure = self._url.startswith("https:")
        response.set_cookie(
            name, value, seconds, path=PREFIX, secure=is_secure, httponly=True, samesite="lax"
        )

    async def _tokens_for_code(self, form: FormData) -> Mapping[str, object] | None:
        """Consume an authorization code and return its tokens.

        Return None if the code or its session is no longer valid, or the PKCE verifier or redirect URI does not match.
        """
        grant = self._grants.pop(str(form.get("code")), None)
        if grant is None or grant.ends_at <= time.time():
            return None
        person_in = self.remembered_person if grant.is_remembered else self.person_in
        if not await person_in(grant.session):
            return None

        params = grant.asked
        redirect_uri = grant.asked["redirect_uri"]
        digest = hashlib.sha256(str(form.get("code_verifier")).encode()).digest()
        challenge = base64.urlsafe_b64encode(digest).decode().rstrip("=")
        if (
            challenge != params["code_challenge"]
            or form.get("redirect_uri", redirect_uri) != redirect_uri
        ):
            return None

        is_portal = redirect_uri == self._url + CALLBACK_PATH
        if is_portal:  # the portal renews its tokens with the cookie
            token = self._signer.token(
                sub=grant.account.sub, roles=grant.account.roles, is_remembered=grant.is_remembered
            )
            return {"access_token": token, "scope": "openid"}

        renewal = RefreshGrant(grant.session, params.get("client_id", DEFAULT_CLIENT_ID))
        claims = {"nonce": params["nonce"]} if "nonce" in params else {}
        return await self._tokens_for_other_origin(
            renewal, self._sessions.refresh_token(renewal), **claims
        )

    async def _tokens_for_refresh_token(self, token: str) -> Mapping[str, object] | None:
        renewal = self._sessions.redeem(token)
        if renewal is None:
            return None
        return await self._tokens_for_other_origin(
            renewal, self._sessions.refresh_token(renewal, after=token)
        )

    async def _tokens_for_other_origin(
        self, renewal: RefreshGrant, refresh_token: str, **claims: str
    ) -> Mapping[str, object] | None:
        """Build the token response for a client on another origin, or return None if the session is invalid or about to
        expire.

        The session and the roles are checked on every call, so a token never outlives the session or has more roles
        than the user.
        """
        person = await self.person_in(renewal.session)
        ends_at = session_expiry(renewal.session)
        if not person:
            return None

        account = await self.account_of(person)
        now = int(time.time())
        lifetime_seconds = min(LIFETIME_SECONDS, ends_at - now)
        if lifetime_seconds <= MIN_REMAINING_SECONDS:
            return None

        return {
            "access_token": self._signer.token(
                sub=account.sub,
                roles=account.roles,
                lifetime_seconds=lifetime_seconds,
                now=lambda: now,
            ),
            "expires_in": lifetime_seconds,
            "scope": "openid",
            "refresh_token": refresh_token,
            "id_token": self._signer.id_token(
                iss=self._url + PREFIX,
                aud=renewal.client,
                sub=account.sub,
                iat=now,
                exp=now + lifetime_seconds,
                auth_time=ends_at - SESSION_SECONDS,
                **claims,
            ),
        }

    async def _token_response_for_system(self, system: str, requested_scope: object) -> Response:
        """Respond with an access token if the system is admitted, or else with status 401."""
        if await self.admit(system):
            scope = {"scope": Scope.CIRCULARS} if requested_scope else {}
            return _token_response({"access_token": await self.token_of(system), **scope})

        # Some clients send their password only after a challenge (RFC 9110, section 15.5.2).
        challenge = {"WWW-Authenticate": 'Basic realm="gongyue"'}
        return JSONResponse({"error": "invalid_client"}, 401, _NO_STORE | challenge)

    def _authenticate_system(self, request: Request, form: FormData) -> str:
        """Authenticate a system's client credentials and return its client id, or an empty string if they are invalid.

        The credentials come from the form or from the ``Authorization`` header (RFC 6749, section 2.3.1).
        """
        client_id = str(form.get("client_id", ""))
        secret = str(form.get("client_secret", ""))
        basic_credentials = credentials_in(request.headers.get("authorization"), "Basic")
        if basic_credentials is not None:
            with suppress(ValueError):  # not base64
                quoted_id, _, quoted_secret = (
                    base64.b64decode(basic_credentials).decode().partition(":")
                )
                client_id = unquote(quoted_id)
                secret = unquote(quoted_secret)

        is_valid = _is_system(client_id) and self._signer.verify_proof(secret) == client_id
        return client_id if is_valid else ""


def _is_system(name: str) -> bool:
    """Check whether ``name`` is a system's client id. A person's e-mail address may have the same prefix."""
    return name.startswith(SYSTEM_PREFIX) and "@" not in name


def _token_response(tokens: Mapping[str, object]) -> Response:
    body = {"token_type": "Bearer", "expires_in": LIFETIME_SECONDS, **tokens}
    return JSONResponse(body, headers=_NO_STORE)


def _redirect_to_client(redirect_uri: str, params: QueryParams, **result: str) -> Response:
    if "state" in params:
        result["state"] = params["state"]
    separator = "&" if "?" in redirect_uri else "?"
    return RedirectResponse(
        f"{redirect_uri}{separator}{urlencode(result)}" if result else redirect_uri, 303
    )


def _requires_reauth(params: QueryParams, session: str) -> bool:
    """Check whether ``prompt`` or ``max_age`` requires a new sign-in (OpenID Connect Core 1.0, section 3.1.2.1)."""
    age = time.time() - (session_expiry(session) - SESSION_SECONDS)
    with suppress(KeyError, ValueError):
        if age > int(params["max_age"]):
            return True
    return "login" in params.get("prompt", "").split()
