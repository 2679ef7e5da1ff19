"""``/v1/event-types``: the types of webhooks."""

from fastapi import APIRouter, Depends

from services.notifications.api.desk import CurrentDesk
from services.notifications.api.schemas.event_types import EventTypeOut
from services.notifications.wording.templates import EVENT_TYPES
from shared.http.access import PUBLIC_ACCESS
from shared.http.paging import Page
from shared.http.route import WorkRoute

router = APIRouter(
    prefix="/v1",
    tags=["Read the types of webhooks"],
    dependencies=[Depends(PUBLIC_ACCESS)],
    route_class=WorkRoute,
)


@router.get("/event-types", summary="All types of webhooks")
async def list_event_types(desk: CurrentDesk) -> Page[EventTypeOut]:
    """Each type with its meaning, the JSON schema of its body and an example. All types are on one page."""
    types = [EventTypeOut.of(event_type, desk.url) for event_type in EVENT_TYPES.values()]
    return Page(items=types, next_cursor=None)
