"""The factory that builds a FastAPI application from a service's declaration."""

from collections.abc import (
    AsyncIterator,
    Callable,
    Iterable,
)
from contextlib import asynccontextmanager
from functools import partial

from fastapi import FastAPI

from shared import VERSION
from shared.db.database import Database
from shared.http.app_state import ServiceState
from shared.http.docs.openapi import extend_openapi
from shared.http.errors import problems
from shared.http.load.export_cache import ExportCache
from shared.http.load.group_commit import GroupCommit
from shared.http.load.throttling import RateLimiter, WriteLimiter
from shared.http.metrics import Metrics
from shared.http.minimal_state import attach_state
from shared.http.route import ServiceRoute
from shared.http.server.health import health_routes
from shared.http.server.middleware import add_middleware
from shared.http.sign_ins import SignInRecorder
from shared.http.tokens.verifier import TokenVerifier
from shared.messaging.bus import Bus
from shared.service.background import ALL_PARTS, BackgroundRunner, ServicePart
from shared.service.declaration import Service
from shared.settings import SuiteSettings
from shared.stores.officers.officers import CurrentRoles
from shared.timers import delays_of


def db_application_name(service: str) -> str:
    """Return the PostgreSQL ``application_name`` used by the service's database connections."""
    return f"gongyue-{service}"


def open_database(service: Service) -> Database:
    """Return a connection pool for the service's database. It connects on first use."""
    return Database(
        service.settings.database_url.get_secret_value(),
        zone=service.suite.organ_zone,
        pool_size=service.settings.pool_size,
        application=db_application_name(service.name),
    )


def create_app(
    service: Service,
    bus: Bus,
    *,
    parts: Iterable[ServicePart] = ALL_PARTS,
    tokens: TokenVerifier | None = None,
    loads_keys: bool = False,
    database: Database | None = None,
    reached: Callable[[str], None] = lambda _point: None,
) -> FastAPI:
    """Create the FastAPI application for ``service``. Its lifespan starts and stops the background ``parts``.

    ``tokens`` defaults to a verifier for the configured issuer; with ``loads_keys``, it fetches the issuer's keys on
    startup. Without ``database``, the app opens a connection pool and closes it on shutdown. ``reached`` is a hook that
    lets tests interrupt the outbox relay.
    """
    suite = service.suite
    owns_database = database is None
    database = database or open_database(service)
    timer_delays = partial(delays_of, service.all_timers(), database)
    metrics = Metrics(service.name, database, service.all_gauges(), timer_delays)
    background = BackgroundRunner(
        service=service,
        database=database,
        bus=bus,
        metrics=metrics,
        parts=frozenset(parts),
        reached=reached,
    )
    state = _create_state(service, database, metrics, background)

    @asynccontextmanager
    async def lifespan(_app: FastAPI) -> AsyncIterator[None]:
        if loads_keys:
            await state.tokens.load_keys()
        try:
            async with background:
                yield
        finally:
            if owns_database:
                await database.close()

    app = FastAPI(
        title=f"Gongyue {service.title}",
        description=service.summary,
        version=VERSION,
        lifespan=lifespan,
        docs_url=None,
        redoc_url=None,
        openapi_url=None,
        separate_input_output_schemas=False,
        telemetry={"tracing": False, "metrics": False, "logs": False},  # we serve our own /metrics
    )
    attach_state(app, state)

    if ServicePart.API in parts:
        state.tokens = tokens or _verifier(suite)
        _add_api_routes(app, service)
    app.router.routes.extend(health_routes([app]))
    problems.install(app)
    extend_openapi(app)
    add_middleware(app, suite)
    return app


def _create_state(
    service: Service, database: Database, metrics: Metrics, background: BackgroundRunner
) -> ServiceState:
    """Create the objects that an app's requests share."""
    return ServiceState(
        public_url=service.suite.public_url.rstrip("/"),
        service=service,
        database=database,
        metrics=metrics,
        background=background,
        present_roles=CurrentRoles(database),
        sign_ins=SignInRecorder(database),
        # The URL serves as a secret that all processes of the service share, for signing pagination cursors.
        cursor_key=service.settings.database_url.get_secret_value().encode(),
        group_commit=GroupCommit(database),
        exports=ExportCache(),
        limits=RateLimiter(),
        writers=WriteLimiter(service.settings.pool_size),
    )


def _add_api_routes(app: FastAPI, service: Service) -> None:
    for router in service.all_routers():
        if not all(isinstance(route, ServiceRoute) for route in router.routes):
            raise TypeError(f"the router {router.prefix} needs route_class=ServiceRoute")
        app.router.routes.extend(router.routes)  # include_router() would rebuild each route


def _verifier(suite: SuiteSettings) -> TokenVerifier:
    return TokenVerifier(
        issuer=suite.trusted_issuer,
        jwks_url=suite.jwks_url,
        audience=suite.audience,
        longest_seconds=suite.token_seconds,
        roles_claim=suite.roles_claim,
        tls=suite.tls(),
    )
