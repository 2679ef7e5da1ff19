"""Base event for requesting a replay of missed events. Only the requesting service receives the replayed events."""

from typing import Annotated

from pydantic import Field

from shared.contracts.base import Event


class ReplayRequested(Event):
    """A request by the service ``asker`` that the service ``publisher`` resend events.

    Each service has its own subclass with its own event type. The request covers the events of the aggregate
    ``missing``, starting at ``sequence_from``. If ``missing`` is null, it covers all retained events of ``publisher``,
    or, if ``register_from`` is set, only the changes to the member register from that version onward.
    """

    replay_id: str
    publisher: str
    asker: str
    register_from: Annotated[int, Field(ge=1)] | None = None
    missing: str | None = None
    sequence_from: Annotated[int, Field(ge=1)] | None = None
