"""Selects the OpenID Connect provider that the portal uses for sign-in."""

import httpx

from services.portal.sign_in import SignIn
from services.signin.protocol import PREFIX
from services.signin.signer import DEFAULT_CLIENT_ID
from shared.settings import SuiteSettings


def create_sign_in(
    suite: SuiteSettings, http: httpx.AsyncClient, api: httpx.AsyncClient, *, is_own: bool
) -> SignIn | None:
    """Build the portal's sign-in client, or return None if no provider is configured.

    Without a provider, only the public pages are available. ``http`` is the client for requests to the provider.
    ``is_own`` means that the built-in provider is used, which has the same base URL as the API.
    """
    if not (suite.client_id or is_own):
        return None
    url = suite.public_url.rstrip("/")
    return SignIn(
        http,
        api,
        provider=f"{url}{PREFIX}" if is_own else suite.issuer,
        # The provider's URL for requests from this process, if it differs from the public one.
        inside=str(api.base_url.join(PREFIX)) if is_own else "",
        client_id=suite.client_id or DEFAULT_CLIENT_ID,
        audience=suite.audience,
        url=url,
        roles_claim=suite.roles_claim,
        parameters=suite.sign_in_parameters,
    )
