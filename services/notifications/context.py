"""The request context for the routes of the notifications service."""

from typing import Annotated

from fastapi import Depends

from services.notifications.encryption import Keyring
from services.notifications.settings import NotificationsSettings
from shared.http.context import RequestContext
from shared.kernel.actor import Role


class NotificationsContext(RequestContext):
    """Request context that gives routes access to the settings of the notifications service."""

    settings: NotificationsSettings

    @property
    def keyring(self) -> Keyring:
        """The keyring that encrypts the secrets of webhook endpoints."""
        return self.settings.keyring

    @property
    def is_secretary(self) -> bool:
        """Whether the caller has the secretary role, which writes circulars and answers petitions."""
        return self.actor.has(Role.SECRETARY)


CurrentContext = Annotated[NotificationsContext, Depends(NotificationsContext.of_request)]
