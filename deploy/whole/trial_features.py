"""What a trial adds to the pages. A real installation has none of it."""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime

from starlette.routing import BaseRoute

from services.portal.web.site import People
from services.signin.protocol import Provider


@dataclass(frozen=True, slots=True)
class TrialFeatures:
    """Extra routes and portal options for trials and tests.

    ``provider`` is the sign-in provider to use when e-mail sign-in is not configured. See ``Site`` for the other
    fields.
    """

    routes: Sequence[BaseRoute] = ()
    provider: Provider | None = None
    people: People = ()
    example: Mapping[str, str] = field(default_factory=dict)
    clock: Callable[[], Awaitable[datetime]] | None = None
