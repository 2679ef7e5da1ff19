"""The system administrator's status page, and the events that a service could not process."""

import asyncio
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Literal

from fastapi import APIRouter, Response

from services.portal.client.models import Service
from services.portal.client.operations import QueuedEvent, Stuck
from services.portal.views.office.gauges import (
    CHECKS,
    QUEUES,
    GaugeProblem,
    duration,
    has_stale_worker,
    information_in,
    problems_in,
)
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l, _lp
from services.portal.web.page import Back, CurrentPage, Page

router = APIRouter()

SERVICES: dict[Service, str] = {
    "membership": _l("Membership service"),
    "cases": _l("Cases service"),
    "amendments": _l("Amendments service"),
    "notifications": _l("Notifications service"),
}
STUCK: tuple[Stuck, ...] = ("dead", "failing", "refused")
ACTIONS = {
    "retry": ActionTexts(
        _lp("event", "Retry"),
        _l("The service processes the event again. Fix the cause of the error first."),
        _l("The event has been queued again."),
    ),
    "discarding": ActionTexts(
        _lp("event", "Skip"),
        _l("The event is never processed, and later events can proceed. This cannot be undone."),
        _l("The event has been skipped."),
    ),
}


@dataclass(frozen=True)
class EventList:
    """One service's queued events of one status.

    ``is_stuck`` means that the operator can retry or skip the events.
    """

    service: Service
    title: str
    is_stuck: bool
    events: list[QueuedEvent]


async def read_gauges(page: Page) -> dict[Service, dict[str, int] | None]:
    """Return the gauges of each service, or None if it does not answer."""
    states = await asyncio.gather(
        *(page.optional(page.api.operations.gauges(service)) for service in SERVICES)
    )
    if page.site.is_trial:
        for state in filter(None, states):
            state.gauges.pop("history_unprotected", None)
    return {
        service: state.gauges if state else None
        for service, state in zip(SERVICES, states, strict=True)
    }


def problems_of(gauges: Mapping[Service, Mapping[str, int] | None]) -> list[GaugeProblem]:
    return problems_in(_by_name(gauges))


def _by_name(
    gauges: Mapping[Service, Mapping[str, int] | None],
) -> dict[str, Mapping[str, int] | None]:
    return {str(SERVICES[service]): values for service, values in gauges.items()}


@router.get("/operator")
async def status_page(page: CurrentPage) -> Response:
    """Show the services' gauges and problems, their queued events, and the addresses that messages do not reach."""
    page.require("operator")

    receivers, gauges = await asyncio.gather(
        page.optional(page.api.webhooks.receivers(failing=True)), read_gauges(page)
    )
    names, lists_by_service = await asyncio.gather(
        page.member_names(
            receiver.member_id for receiver in (receivers.items if receivers else ())
        ),
        asyncio.gather(
            *(_read_events(page, service, gauges[service] or {}) for service in SERVICES)
        ),
    )

    return await page.render(
        "operations/status.html",
        services=SERVICES,
        gauges=gauges,
        problems=problems_of(gauges),
        information=information_in(_by_name(gauges)),
        queues=QUEUES,
        has_stale_worker=has_stale_worker,
        duration=duration,
        event_lists=[
            event_list
            for service_lists in lists_by_service
            for event_list in service_lists
            if event_list.events
        ],
        receivers=receivers,
        names=names,
        actions=ACTIONS,
    )


@router.api_route("/operations/{service}/incoming-events/{id}/{action}", methods=FORM)
async def resolve_event(
    page: CurrentPage, service: Service, id: str, action: Literal["retry", "discarding"]
) -> Response:
    """Confirm and then retry or skip an event that a service could not process."""
    page.require("operator")
    form = await page.form(Form)

    if await form.is_valid():
        with form.sending() as api:
            await api.operations.resolve(service, id, action)
            return page.redirect("operator", ACTIONS[action].done)

    lists = await asyncio.gather(
        *(page.api.operations.incoming(service, status) for status in STUCK)
    )
    return await page.render_form(
        form,
        ACTIONS[action],
        Back("operator", _("System status")),
        "operations/event_form.html",
        service=SERVICES[service],
        event=next((event for events in lists for event in events.items if event.id == id), None),
    )


async def _read_events(page: Page, service: Service, gauges: Mapping[str, int]) -> list[EventList]:
    """Read the lists of events that are not empty according to the gauges."""
    api = page.api.operations
    lists = []
    for status in STUCK:
        if gauges.get(f"incoming_{status}"):
            events = await page.optional.items(api.incoming(service, status))
            title = CHECKS[f"incoming_{status}"].title
            lists.append(EventList(service, title, is_stuck=True, events=events))

    if gauges.get("outgoing_waiting") or gauges.get("outgoing_unroutable"):
        events = await page.optional.items(api.outgoing(service))
        lists.append(EventList(service, QUEUES["outgoing_waiting"], is_stuck=False, events=events))
    return lists
