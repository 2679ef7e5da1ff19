"""Combines the services, the sign-in provider and the portal into one ASGI app.

Settings, tokens, permissions and safety checks are the same as in a container deployment. Only the event bus differs:
it is in memory. Events are stored in the databases, so their delivery resumes after a crash.
"""

from collections.abc import Sequence

import httpx
from starlette.types import ASGIApp, Receive, Scope, Send

from deploy.service_definitions import accepts_complaints
from deploy.sign_in_provider import create_sign_in
from deploy.whole.admission import AdmissionControl
from deploy.whole.host import ServiceDispatcher
from deploy.whole.response_cache import ResponseCache
from deploy.whole.transport import InProcessClient
from deploy.whole.trial_features import TrialFeatures
from services.notifications.settings import NotificationsSettings
from services.portal.app import portal_routes
from services.portal.web.site import Site
from services.signin.by_mail import SignInByMail
from services.signin.signer import JWKS_PATH, Signer
from shared.contracts.catalog import bindings_of
from shared.http.tokens.verifier import TokenVerifier
from shared.messaging.memory import MemoryBus
from shared.service.app import create_app
from shared.service.declaration import Service
from shared.settings import SuiteSettings

INTERNAL_URL = "http://inside"
"""Placeholder base URL for the portal's in-process requests to the API."""

PROVIDER_TIMEOUT_SECONDS = 5


class SingleProcessSuite:
    """Builds a single ASGI app from all ``services``. Call ``aclose()`` after use.

    ``signer`` signs the access tokens, and is None if an external provider issues them. ``api`` is an in-process HTTP
    client for the combined app, usable after ``build_app()`` has been called.
    """

    _host: ServiceDispatcher

    def __init__(self, services: Sequence[Service], signer: Signer | None) -> None:
        self._services = services
        self._signer = signer
        self._suite = services[0].suite
        bus = MemoryBus(
            {
                service.name: bindings_of(service.name)
                for service in services
                if service.all_handlers()
            }
        )
        self.tokens = _verifier(self._suite, signer)
        self.apps = [create_app(service, bus, tokens=self.tokens) for service in services]
        self.api = InProcessClient(self._handle_internal, INTERNAL_URL)
        self._to_provider = self.api if signer else _provider_client(self._suite)

    def build_app(self, trial: TrialFeatures | None = None) -> ASGIApp:
        """Build one ASGI app for the services, the portal and sign-in, with limits on request rate, size and
        concurrency.

        A trial has no response cache, because its scripts read at once what they have just changed.
        """
        cache = None if trial else ResponseCache()
        trial = trial or TrialFeatures()
        suite = self._suite
        signer = self._signer

        # The built-in sign-in provider, or None if an external one is used or there is none.
        provider = self._by_mail(signer) if signer and suite.signs_in_by_mail else trial.provider
        site = Site(
            http=self.api,
            url=suite.public_url,
            zone=suite.organ_zone,
            sign_in=create_sign_in(suite, self._to_provider, self.api, is_own=provider is not None),
            people=trial.people,
            signs_in_by_mail=suite.signs_in_by_mail,
            takes_complaints=accepts_complaints(self._services),
            example=trial.example,
            clock=trial.clock,
            is_trial=suite.environment == "development",
        )

        sign_in_routes = [*signer.app().routes, *provider.routes()] if signer and provider else []
        self._host = ServiceDispatcher(
            self.apps, [*sign_in_routes, *trial.routes, *portal_routes(site)]
        )
        return AdmissionControl(self._host, cache=cache)

    async def aclose(self) -> None:
        """Close the HTTP clients."""
        await self.api.aclose()
        await self._to_provider.aclose()

    def _by_mail(self, signer: Signer) -> SignInByMail:
        all_settings = (service.settings for service in self._services)
        (mail_settings,) = (
            settings for settings in all_settings if isinstance(settings, NotificationsSettings)
        )
        return SignInByMail(signer, self._suite, mail_settings, self.api)

    async def _handle_internal(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Handle an in-process request without admission control, which the original request has passed."""
        try:
            await self._host(scope, receive, send)
        except Exception as error:  # the portal handles this like a broken connection
            raise httpx.TransportError(type(error).__name__) from error


def _provider_client(suite: SuiteSettings) -> httpx.AsyncClient:
    return httpx.AsyncClient(verify=suite.tls(), timeout=PROVIDER_TIMEOUT_SECONDS, trust_env=False)


def _verifier(suite: SuiteSettings, signer: Signer | None) -> TokenVerifier:
    """Create the token verifier, with public keys from ``signer`` in-process or from the external provider."""
    return TokenVerifier(
        issuer=suite.trusted_issuer,
        jwks_url=f"{INTERNAL_URL}{JWKS_PATH}" if signer else suite.jwks_url,
        audience=suite.audience,
        longest_seconds=suite.token_seconds,
        roles_claim=suite.roles_claim,
        transport=httpx.ASGITransport(signer.app()) if signer else None,
        tls=None if signer else suite.tls(),
    )
