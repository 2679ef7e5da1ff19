"""What the HTTP layer needs to know about a service."""

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Protocol

from fastapi import APIRouter

from shared.contracts.pending import PendingActAdvanced
from shared.db.transaction import Reader
from shared.http.sign_ins import SaveSignIn
from shared.kernel.errors import Refusal
from shared.settings import ServiceSettings, SuiteSettings
from shared.stores.roster.mandates import Represented


@dataclass(frozen=True, slots=True)
class DocumentedCallers:
    """Who may call an operation whose use case accepts fewer callers than its access rule, for the API reference."""

    description: str
    are_staff: bool


@dataclass(frozen=True, slots=True, kw_only=True)
class Api:
    """The HTTP interface of a service.

    - ``unrecorded``: operations without logs, metrics or idempotency keys. The public ones also ignore access tokens.
    - ``webhooks``: OpenAPI path items for the webhooks that the service sends, by type.
    - ``schemas``: returns additional named schemas for the OpenAPI document, which no route refers to.
    - ``callers``: returns who may call an operation, given its path and id, or None if its access rule says it all.
    - ``save_sign_in``: stores the roles of an officer who calls with a token from an external identity provider.
    """

    routers: Sequence[APIRouter]
    unrecorded: frozenset[str] = field(default_factory=frozenset)
    webhooks: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    schemas: Callable[[], Mapping[str, Any]] = dict
    callers: Callable[[str, str], DocumentedCallers | None] = lambda _path, _operation_id: None
    save_sign_in: SaveSignIn | None = None


class ServiceInfo(Protocol):
    """The part of a service's declaration that requests read. ``shared.service.declaration.Service`` documents the attributes.

    That module builds the app from this package, so this package cannot import it.
    """

    @property
    def name(self) -> str: ...
    @property
    def title(self) -> str: ...
    @property
    def summary(self) -> str: ...
    @property
    def settings(self) -> ServiceSettings: ...
    @property
    def suite(self) -> SuiteSettings: ...
    @property
    def api(self) -> Callable[[], Api]: ...
    @property
    def paths(self) -> list[str]: ...
    @property
    def represented(self) -> Represented: ...
    @property
    def migrations(self) -> Path: ...
    @property
    def records_acts(self) -> bool: ...
    @property
    def pending_event(self) -> type[PendingActAdvanced] | None: ...
    @property
    def unrecorded_acts(self) -> frozenset[str]: ...
    @property
    def uncounted(self) -> frozenset[str]: ...
    @property
    def list_states(self) -> Mapping[str, Callable[[Reader], Awaitable[str]]]: ...
    def all_errors(self) -> list[type[Refusal]]: ...


class BackgroundStatus(Protocol):
    """A process's background tasks, for the health checks and the start. ``BackgroundRunner`` implements it."""

    @property
    def failing(self) -> list[str]: ...
    @property
    def serves_api(self) -> bool: ...
    @property
    def lacks_consumer(self) -> bool: ...
    def hold_until(self, may_start: Callable[[], Awaitable[None]]) -> None: ...

    def hold_actions_until(self, may_act: asyncio.Event) -> None: ...

    def stop_actions(self) -> None: ...
