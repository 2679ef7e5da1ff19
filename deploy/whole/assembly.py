"""Puts the services, the provider and the pages together in one app.

Settings, tokens, rights and guards are those of a deployment in containers. Only the bus is in the process: events are durable in
the databases, and go on where they were after a crash.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

import httpx
from fastapi import FastAPI
from starlette.routing import BaseRoute
from starlette.types import ASGIApp, Receive, Scope, Send

from deploy.declared import takes_complaints
from deploy.signing_in import sign_in_of
from deploy.whole.admission import AdmissionControl
from deploy.whole.host import Host
from services.notifications.settings import NotificationsSettings
from services.portal.app import People, Portal
from services.signin.by_mail import SignInByMail
from services.signin.protocol import Provider
from services.signin.signer import JWKS_PATH, Signer
from shared.contracts.catalog import bindings_of
from shared.http.tokens import TokenVerifier
from shared.messaging.memory import MemoryBus
from shared.service import Service, create_app
from shared.settings import SuiteSettings

INSIDE = "http://inside"
"""What the pages call the address of this process."""

ASK_SECONDS = 5


@dataclass(frozen=True, slots=True)
class Trial:
    """What trials and tests add. ``provider``: where people sign in if they do not by e-mail. For the rest, see ``Portal``."""

    routes: Sequence[BaseRoute] = ()
    provider: Provider | None = None
    people: People = ()
    example: Mapping[str, str] = field(default_factory=dict)
    document_of: Callable[[FastAPI], dict[str, Any]] = lambda app: app.openapi()


class Whole:
    """The apps of ``services``. ``signer``: signs the tokens, unless another provider does. Close it after use.

    ``api``: a client that reaches all of it without a connection, once it is assembled.
    """

    _host: Host
    pages: Portal

    def __init__(self, services: Sequence[Service], signer: Signer | None) -> None:
        self._services, self._signer, self._suite = services, signer, services[0].suite
        bus = MemoryBus({s.name: bindings_of(s.name) for s in services if s.all_handlers()})
        self.tokens = _verifier(self._suite, signer)
        self.apps = [create_app(service, bus, tokens=self.tokens) for service in services]
        self.api = httpx.AsyncClient(
            transport=httpx.ASGITransport(self._inside),
            base_url=INSIDE,
            headers={"Accept-Encoding": "identity"},  # packing and unpacking would only take time
        )
        self._to_provider = self.api if signer else _outside(self._suite)

    def assembled(self, trial: Trial | None = None) -> ASGIApp:
        """The app that a server runs."""
        trial, suite, signer = trial or Trial(), self._suite, self._signer
        provider = self._by_mail(signer) if signer and suite.signs_in_by_mail else trial.provider
        self.pages = Portal(
            self.api,
            lambda: [trial.document_of(app) for app in self.apps],
            suite.organ_zone,
            suite.public_url,
            sign_in_of(suite, self._to_provider, self.api, is_own=provider is not None),
            trial.people,
            has_systems=suite.signs_in_by_mail,
            takes_complaints=takes_complaints(self._services),
            example=trial.example,
        )
        own = [*signer.app().routes, *provider.routes()] if signer and provider else []
        self._host = Host(self.apps, [*own, *trial.routes, *self.pages.routes()])
        return AdmissionControl(self._host)

    async def aclose(self) -> None:
        """Close its clients."""
        await self.api.aclose()
        await self._to_provider.aclose()

    def _by_mail(self, signer: Signer) -> SignInByMail:
        settings = (service.settings for service in self._services)
        (mail,) = (one for one in settings if isinstance(one, NotificationsSettings))
        return SignInByMail(signer, self._suite, mail, self.api)

    async def _inside(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Calls from inside do not pass the door: the visitor for whom they are made has."""
        try:
            await self._host(scope, receive, send)
        except Exception as error:  # for the pages, this is a connection that breaks
            raise httpx.TransportError(type(error).__name__) from error


def _outside(suite: SuiteSettings) -> httpx.AsyncClient:
    return httpx.AsyncClient(verify=suite.tls(), timeout=ASK_SECONDS, trust_env=False)


def _verifier(suite: SuiteSettings, signer: Signer | None) -> TokenVerifier:
    """Asks the provider for its keys, and ``signer`` without a connection."""
    return TokenVerifier(
        issuer=suite.trusted_issuer,
        jwks_url=f"{INSIDE}{JWKS_PATH}" if signer else suite.jwks_url,
        audience=suite.audience,
        longest_seconds=suite.token_seconds,
        roles_claim=suite.roles_claim,
        transport=httpx.ASGITransport(signer.app()) if signer else None,
        tls=None if signer else suite.tls(),
    )
