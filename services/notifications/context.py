"""The request context of the notifications routes."""

from typing import Annotated

from fastapi import Depends

from services.notifications.sealing import Keyring
from services.notifications.settings import NotificationsSettings
from shared.http.context import RequestContext
from shared.kernel.actor import Role


class NotificationsContext(RequestContext):
    """Shows the resources of notifications."""

    settings: NotificationsSettings

    @property
    def keyring(self) -> Keyring:
        """The keys that encrypt the secrets of endpoints."""
        return self.settings.keyring

    @property
    def is_secretary(self) -> bool:
        """Whether the caller writes circulars and answers petitions."""
        return self.actor.has(Role.SECRETARY)


CurrentContext = Annotated[NotificationsContext, Depends(NotificationsContext.of_request)]
