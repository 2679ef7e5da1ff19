"""Sample events that trigger notices, built from the published event examples."""

from typing import Any

from services.notifications.notices.wording import TEMPLATES, TO_ADDRESS, TO_ROLE
from shared.contracts.base import Event
from shared.contracts.catalog import CATALOG, published_examples
from shared.kernel.ids import new_id

NOTICE_EVENTS = [
    CATALOG[type_].event for type_, t in TEMPLATES.items() if not t.to.startswith(TO_ADDRESS)
]
TO_OFFICERS = [event for event in NOTICE_EVENTS if TO_ROLE in TEMPLATES[event.type].to]
TO_ALL = [event for event in NOTICE_EVENTS if not TEMPLATES[event.type].to]
TO_ONE_UNIT = [event for event in NOTICE_EVENTS if event not in (*TO_ALL, *TO_OFFICERS)]


def example_event[E: Event](type_: type[E], unit: str = "", **changes: Any) -> E:
    """Build an event from its published example, with a new id for the entity that it is about.

    If the event concerns a member, that member is ``unit``. If it has a register version, the version is 1. ``changes``
    overrides fields.
    """
    data = dict(published_examples()[type_.type]["data"])
    data[type_.about] = new_id(data[type_.about].partition("_")[0])
    data |= {
        name: value
        for name, value in (("member_id", unit), ("register_version", 1))
        if name in data
    }
    to = TEMPLATES[type_.type].to
    if to == "audience":
        data |= {"audience": "members", "sector": None, "members": [{"member_id": unit}]}
    elif to != "member_id" and to and TO_ROLE not in to and not to.startswith(TO_ADDRESS):
        data[to] = [{"member_id": unit}]
    return type_.model_validate(data | changes)
