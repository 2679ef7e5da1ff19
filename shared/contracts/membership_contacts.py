"""Events about the contact addresses of former members."""

from shared.contracts.base import Classification, Event
from shared.contracts.membership import Contact


class ContactsRestored(
    Event,
    type="membership.contacts.restored.v1",
    aggregate="contacts",
    about="contacts_id",
    classification=Classification.CONFIDENTIAL,
):
    """The contact addresses with which former members left apply again, because their later entries were annulled.

    An address is empty if the member had none, or if it was deleted. Each event contains at most 500 addresses.
    """

    retained = True

    contacts_id: str
    contacts: list[Contact]
