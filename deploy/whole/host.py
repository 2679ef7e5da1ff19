"""Dispatches requests to the services' apps in one process, by the first two segments of the path."""

from collections.abc import AsyncIterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager

from fastapi import FastAPI
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import RedirectResponse, Response
from starlette.routing import BaseRoute, Route
from starlette.types import ASGIApp, Lifespan, Receive, Scope, Send

from deploy.verifier_download import VERIFIER_ROUTE
from shared.http.app_state import service_state
from shared.http.docs.site import docs_routes
from shared.http.errors import problems
from shared.http.minimal_state import AppState, app_state, attach_state
from shared.http.server.health import health_routes
from shared.kernel.errors import errors_in


class ServiceDispatcher:
    """ASGI app that dispatches ``/v1/{path}`` and ``/operations/{service}`` to the app of the responsible service.

    It serves all other paths itself: the documentation, the health checks and ``own_routes``.
    """

    def __init__(self, apps: Sequence[FastAPI], own_routes: Sequence[BaseRoute] = ()) -> None:
        self._by_segment: dict[tuple[str, str], ASGIApp] = {}
        for app in apps:
            service = service_state(app).service
            self._by_segment["operations", service.name] = app
            for path in service.paths:
                if ("v1", path) in self._by_segment:
                    raise ValueError(f"two services have the path /v1/{path}")
                self._by_segment["v1", path] = app

        self._own_app = Starlette(
            routes=[
                *own_routes,
                Route("/", _to_docs),
                *health_routes(apps),
                VERIFIER_ROUTE,
                *docs_routes(apps, own_errors=errors_in("deploy")),
            ],
            lifespan=_lifespan_of(apps),
        )
        attach_state(self._own_app, AppState(public_url=app_state(apps[0]).public_url))
        problems.install(self._own_app)
        self._own_app.add_exception_handler(Exception, self._on_error)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            await self._own_app(scope, receive, send)
            return

        first, _, rest = scope["path"].lstrip("/").partition("/")
        second, _, _ = rest.partition("/")
        app = self._by_segment.get((first, second), self._own_app)
        await app(scope, receive, send)

    async def _on_error(self, request: Request, error: Exception) -> Response:
        # A mounted app, such as the portal, has replaced ``request.app`` by itself.
        own_request = Request({**request.scope, "app": self._own_app})
        return problems.problem(own_request, problems.refusal_for(error))


async def _to_docs(_: Request) -> Response:
    return RedirectResponse("/docs")


def _lifespan_of(apps: Sequence[FastAPI]) -> Lifespan[Starlette]:
    @asynccontextmanager
    async def lifespan(_: Starlette) -> AsyncIterator[None]:
        async with AsyncExitStack() as stack:
            for app in apps:
                await stack.enter_async_context(app.router.lifespan_context(app))
            yield

    return lifespan
