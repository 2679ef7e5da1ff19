"""The portal's client for the OpenID Connect provider: authorization code flow with PKCE (RFC 7636), and sign-out."""

import asyncio
import base64
import hashlib
from collections.abc import Mapping
from contextlib import suppress
from typing import Any
from urllib.parse import parse_qsl, urlencode, urlsplit

import httpx
from pydantic import BaseModel, ValidationError

DISCOVERY_SECONDS = 10
"""How long to wait for the provider's metadata. A proxy must not give up first, or signing out would end nothing."""

ID_TOKEN_TOO_LONG = "too-long"  # noqa: S105 - a placeholder
"""Stands for an ID token that the provider has issued, but that could not be stored."""


class ProviderUnavailable(Exception):
    """Raised if the provider does not answer, or answers with something else, such as a maintenance page."""


class _Endpoints(BaseModel):
    authorization_endpoint: str
    token_endpoint: str
    end_session_endpoint: str | None = None


class IdentityProvider:
    """An OpenID Connect provider, as a public client sees it. Each method can raise ``ProviderUnavailable``.

    Args:
        url: The provider's base URL.
        internal_url: Its base URL for requests from this process.
        audience: The audience of the access tokens, which some providers need as a parameter.
        parameters: Further parameters of the authorization request, as a query string.
    """

    def __init__(
        self,
        http: httpx.AsyncClient,
        *,
        url: str,
        internal_url: str,
        client_id: str,
        redirect_uri: str,
        audience: str,
        parameters: str,
    ) -> None:
        self._http = http
        self._url = url
        self._internal_url = internal_url
        self._audience = audience
        self.path = urlsplit(url).path
        self.is_own = urlsplit(url)[:2] == urlsplit(redirect_uri)[:2]  # it has the pages' origin

        self._client_parameters = {"client_id": client_id, "redirect_uri": redirect_uri}
        self._extra_parameters = dict(parse_qsl(parameters))
        if "resource" in self._extra_parameters:  # both requests need it (RFC 8707)
            self._client_parameters["resource"] = self._extra_parameters["resource"]

    async def authorization_url(
        self, state: str, verifier: str, language: str | None, options: Mapping[str, str]
    ) -> str:
        """Return the address of an authorization request. ``options`` are parameters such as ``prompt``."""
        challenge = base64.urlsafe_b64encode(hashlib.sha256(verifier.encode()).digest())
        parameters = {
            **self._client_parameters,
            "response_type": "code",
            "scope": "openid",
            "audience": self._audience,
            "state": state,
            "code_challenge": challenge.decode().rstrip("="),
            "code_challenge_method": "S256",
            **self._extra_parameters,
            **options,
        }
        if language:
            parameters.setdefault("ui_locales", language)

        return f"{(await self.discover()).authorization_endpoint}?{urlencode(parameters)}"

    async def redeem(self, code: str, verifier: str) -> dict[str, Any]:
        """Return the provider's tokens or its ``error``, which some providers send with status 200."""
        endpoint = (await self.discover()).token_endpoint.replace(self._url, self._internal_url, 1)
        form = {"grant_type": "authorization_code", "code": code, "code_verifier": verifier}
        try:
            response = await self._http.post(endpoint, data=form | self._client_parameters)
        except httpx.HTTPError as error:
            raise ProviderUnavailable from error
        if response.is_server_error:
            raise ProviderUnavailable

        with suppress(ValueError):
            if isinstance(body := response.json(), dict):
                return body
        return {"error": f"HTTP {response.status_code}"}

    async def sign_out_url(self, id_token: str) -> str | None:
        """Return the address at which the provider ends its session, or None if it has none."""
        parameters = {"client_id": self._client_parameters["client_id"]}
        # A provider may refuse a return address without the ID token that it has issued.
        if id_token != ID_TOKEN_TOO_LONG:
            parameters["post_logout_redirect_uri"] = self._client_parameters["redirect_uri"]
            if id_token:
                parameters["id_token_hint"] = id_token

        endpoint = (await self.discover()).end_session_endpoint
        return f"{endpoint}?{urlencode(parameters)}" if endpoint else None

    async def discover(self) -> _Endpoints:
        """Read the provider's endpoints from its metadata."""
        url = f"{self._internal_url}/.well-known/openid-configuration"
        try:
            async with asyncio.timeout(DISCOVERY_SECONDS):
                response = await self._http.get(url)
            return _Endpoints.model_validate_json(response.raise_for_status().content)
        except (httpx.HTTPError, TimeoutError, ValidationError) as error:
            raise ProviderUnavailable from error
