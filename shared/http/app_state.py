"""Typed access to the objects that all requests of an app share. Starlette's ``app.state`` itself has no types."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from starlette.applications import Starlette

if TYPE_CHECKING:  # several of these modules import this one
    from shared.db.database import Database
    from shared.db.officers import CurrentRoles
    from shared.http.export_cache import ExportCache
    from shared.http.group_commit import GroupCommit
    from shared.http.server.metrics import Metrics
    from shared.http.throttling import RateLimiter, WriteLimiter
    from shared.http.tokens import TokenVerifier
    from shared.service import BackgroundRunner, Service


@dataclass(kw_only=True, eq=False)
class AppState:
    """The state that any app of the API needs, if only to link an error to its documentation."""

    public_url: str


@dataclass(kw_only=True, eq=False, repr=False)
class ServiceState(AppState):
    """The state of a service's app.

    Attributes:
        cursor_key: The secret of pagination cursors. All processes of a service share it, so they accept each other's.
        limits: The callers' rate limits.
        writers: Limits concurrent writes, so that connections remain available for other requests.
        tokens: Verifies access tokens. It is set only in a process that serves the API.
    """

    service: Service
    database: Database
    metrics: Metrics
    background: BackgroundRunner
    present_roles: CurrentRoles
    cursor_key: bytes
    group_commit: GroupCommit
    exports: ExportCache
    limits: RateLimiter
    writers: WriteLimiter
    tokens: TokenVerifier = field(init=False)


def attach_state(app: Starlette, state: AppState) -> None:
    app.state.gongyue = state


def app_state(app: Starlette) -> AppState:
    state: AppState = app.state.gongyue
    return state


def service_state(app: Starlette) -> ServiceState:
    """Return the state of an app that ``create_app`` has built."""
    state: ServiceState = app.state.gongyue
    return state
