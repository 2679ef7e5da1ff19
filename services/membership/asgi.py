"""App factories, as in ``uvicorn --factory services.membership.asgi:create_app``."""

from starlette.types import ASGIApp

from services.membership.service import membership
from shared.serve import asgi_app
from shared.service.background import ALL_PARTS, ServicePart


def create_app() -> ASGIApp:
    """Create the whole service, with its background work. It needs RabbitMQ."""
    return asgi_app(membership, ALL_PARTS)


def create_api() -> ASGIApp:
    """Create only the API. Another process must run the background work."""
    return asgi_app(membership, frozenset({ServicePart.API}))
