"""Typed access to the objects that all requests of an app share. Starlette's ``app.state`` itself has no types."""

from dataclasses import dataclass, field

from starlette.applications import Starlette

from shared.db.database import Database
from shared.http.load.export_cache import ExportCache
from shared.http.load.group_commit import GroupCommit
from shared.http.load.throttling import RateLimiter, WriteLimiter
from shared.http.metrics import Metrics
from shared.http.minimal_state import AppState
from shared.http.service_info import BackgroundStatus, ServiceInfo
from shared.http.sign_ins import SignInRecorder
from shared.http.tokens.verifier import TokenVerifier
from shared.stores.officers.officers import CurrentRoles


@dataclass(kw_only=True, eq=False, repr=False)
class ServiceState(AppState):
    """The state of a service's app.

    Attributes:
        cursor_key: The secret of pagination cursors. All processes of a service share it, so they accept each other's.
        limits: The callers' rate limits.
        writers: Limits concurrent writes, so that connections remain available for other requests.
        tokens: Verifies access tokens. It is set only in a process that serves the API.
    """

    service: ServiceInfo
    database: Database
    metrics: Metrics
    background: BackgroundStatus
    present_roles: CurrentRoles
    sign_ins: SignInRecorder
    cursor_key: bytes
    group_commit: GroupCommit
    exports: ExportCache
    limits: RateLimiter
    writers: WriteLimiter
    tokens: TokenVerifier = field(init=False)


def service_state(app: Starlette) -> ServiceState:
    """Return the state of an app that ``create_app`` has built."""
    state: ServiceState = app.state.gongyue
    return state
