"""A subscription that a release adds to an existing type of event says since when."""

from shared.contracts.catalog import CATALOG, LATER_SUBSCRIPTIONS, bindings_of
from tests.released.newest import recorded


def added_subscriptions():
    """Yield each service and binding of today that the newest release lacked, although it published such events."""
    events = recorded("interface.yaml")["events"]
    published = {entry.binding for event_type, entry in CATALOG.items() if event_type in events}

    for service, bindings in recorded("bindings.yaml").items():
        for binding in published.intersection(bindings_of(service)).difference(bindings):
            yield service, binding


def test_each_later_subscription_is_declared():
    """Otherwise ``gongyue check`` reports the events from before an upgrade as lost."""
    assert set(added_subscriptions()) - LATER_SUBSCRIPTIONS.keys() == set()
