"""A subscription that a release adds to an existing type of event says since when."""

import yaml

from shared.contracts.catalog import CATALOG, LATER_SUBSCRIPTIONS, bindings_of
from tests.released.surface import FOLDER, RELEASES


def added_subscriptions():
    """Yield each service and binding of today that a release lacked, although it published such events."""
    for commit, release in RELEASES.items():
        released = yaml.safe_load((FOLDER / commit / "bindings.yaml").read_text(encoding="utf-8"))
        published = {CATALOG[event_type].binding for event_type in release["events"]}

        for service, bindings in released.items():
            for binding in published.intersection(bindings_of(service)).difference(bindings):
                yield service, binding


def test_each_later_subscription_is_declared():
    """Otherwise ``gongyue check`` reports the events from before an upgrade as lost."""
    assert set(added_subscriptions()) == LATER_SUBSCRIPTIONS.keys()
