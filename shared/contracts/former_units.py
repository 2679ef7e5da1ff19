"""Base event for listing the former members whose last contact address must not be deleted yet.

The address is still needed while replies must reach the former member.
"""

from shared.contracts.base import Event, Unit


class FormerUnitsListed(Event):
    """Base class for events that list the former members that a service must still be able to contact.

    Each list replaces the previous one. The event is retained, so that the publisher can look up its latest list.
    """

    retained = True

    list_id: str
    units: list[Unit]
