"""A small server in the benchmark's own process: the four services and the portal, without admission control."""

from collections.abc import AsyncIterator, Callable, Collection, Mapping, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass, replace

import httpx
from fastapi import FastAPI
from pydantic import SecretStr
from starlette.types import Receive, Scope, Send

from deploy.issuer import DevelopmentIssuer
from deploy.sign_in_provider import create_sign_in
from deploy.whole.host import ServiceDispatcher
from deploy.whole.transport import InProcessClient
from services.amendments.service import amendments
from services.amendments.settings import AmendmentsSettings
from services.cases.service import cases
from services.cases.settings import CasesSettings
from services.membership.service import membership
from services.membership.settings import MembershipSettings
from services.notifications.service import notifications
from services.notifications.settings import NotificationsSettings
from services.portal.app import portal_routes
from services.portal.web.site import Site
from shared.contracts.catalog import bindings_of
from shared.db.database import Database
from shared.http.app_state import service_state
from shared.kernel.actor import TOKEN_ROLES, Role
from shared.messaging.memory import MemoryBus
from shared.service.app import create_app
from shared.service.background import ServicePart
from shared.service.declaration import Service
from shared.settings import OWN_ISSUER, SuiteSettings
from tests.support.notifications.mailbox import mailbox
from tests.support.requests.world import LOCAL_WEBHOOK_SETTINGS, PUBLIC_LOG_SETTINGS

URL = "http://suite.test"
KEY = SecretStr("11" * 32)
OFFICERS_PER_ROLE = 3
ISSUER = DevelopmentIssuer(None, issuer=OWN_ISSUER, environment="development")


def account(role: Role, number: int = 1) -> str:
    """Return the e-mail address with which an officer signs in."""
    return f"{role}-{number}@association.example"


SUITE = SuiteSettings(
    public_url=URL,
    test_clock=True,
    requests_per_minute=1_000_000,
    officers=",".join(
        f"{account(role, number + 1)} {role}"
        for role in sorted(TOKEN_ROLES)
        for number in range(OFFICERS_PER_ROLE)
    ),
)


@dataclass(frozen=True, slots=True)
class Installation:
    """The running services. ``http`` is a visitor's client. ``observers`` see each of the portal's calls to the API."""

    apps: Sequence[FastAPI]
    http: httpx.AsyncClient
    observers: list[Callable[[Scope], None]]

    @property
    def databases(self) -> dict[str, Database]:
        return {service_state(app).service.name: service_state(app).database for app in self.apps}


@asynccontextmanager
async def running(
    urls: Mapping[str, str], parts: Collection[ServicePart]
) -> AsyncIterator[Installation]:
    """Run ``parts`` of each service on the migrated databases at ``urls`` until the block ends."""
    observers: list[Callable[[Scope], None]] = []

    async def handle(scope: Scope, receive: Receive, send: Send) -> None:
        await host(scope, receive, send)

    async def handle_for_portal(scope: Scope, receive: Receive, send: Send) -> None:
        for observe in observers:
            observe(scope)
        await host(scope, receive, send)

    async with AsyncExitStack() as stack:
        services = _services(urls, (await stack.enter_async_context(mailbox())).url)
        bus = MemoryBus({service.name: bindings_of(service.name) for service in services})
        apps = [create_app(one, bus, parts=parts, tokens=ISSUER.verifier()) for one in services]
        for app in apps:
            await stack.enter_async_context(app.router.lifespan_context(app))
        options = {"base_url": URL, "headers": {"Accept-Encoding": "identity"}}
        api = InProcessClient(handle_for_portal, URL)
        http = httpx.AsyncClient(
            transport=httpx.ASGITransport(handle, raise_app_exceptions=False), **options
        )
        sign_in = create_sign_in(SUITE, api, api, is_own=True)
        site = Site(api, URL, SUITE.organ_zone, sign_in, signs_in_by_mail=True)
        host = ServiceDispatcher(apps, portal_routes(site))
        yield Installation(apps, http, observers)


def _services(urls: Mapping[str, str], smtp_url: str) -> list[Service]:
    """Declare the services. Notices are queued as e-mails but not sent, because that would take an hour."""
    url = {name: {"database_url": SecretStr(value)} for name, value in urls.items()}
    mail = {"smtp_url": SecretStr(smtp_url), "mail_from": "office@association.example"}
    others = {"webhook_keys": KEY, **LOCAL_WEBHOOK_SETTINGS, **PUBLIC_LOG_SETTINGS}
    notifying = notifications(
        NotificationsSettings(**url["notifications"], **mail, **others), SUITE
    )
    return [
        membership(MembershipSettings(**url["membership"], development_subjects=True), SUITE),
        cases(CasesSettings(**url["cases"], receipt_key=KEY), SUITE),
        amendments(AmendmentsSettings(**url["amendments"]), SUITE),
        replace(notifying, workers=[w for w in notifying.workers if w.name != "deliver_mail"]),
    ]
