"""The desk of notifications: how the caller sees circulars, petitions and endpoints."""

from typing import Annotated, Any

from fastapi import Depends
from sqlalchemy import Row

from services.notifications.api.schemas.circulars import CircularOut, ListedCircularOut
from services.notifications.api.schemas.endpoints import EndpointOut, IssuedSecretOut
from services.notifications.api.schemas.petitions import PetitionOut
from services.notifications.domain.circular import Circular
from services.notifications.domain.endpoint import Endpoint
from services.notifications.domain.petition import Petition
from services.notifications.domain.target import TargetRules
from services.notifications.sealing import Keyring
from services.notifications.settings import NotificationsSettings
from services.notifications.usecases.endpoints import Issued
from shared.db.rows import from_row
from shared.http.desk import Desk
from shared.kernel.actor import Role


class NotificationsDesk(Desk):
    """Shows the resources of notifications."""

    settings: NotificationsSettings

    @property
    def keyring(self) -> Keyring:
        """The keys that encrypt the secrets of endpoints."""
        return self.settings.keyring

    @property
    def target_rules(self) -> TargetRules:
        """The addresses to which webhooks can go."""
        return self.settings.target_rules(self.suite)

    @property
    def is_secretary(self) -> bool:
        """Whether the caller writes circulars and answers petitions."""
        return self.actor.has(Role.SECRETARY)

    def circular(self, circular: Circular, *, created: bool = False) -> CircularOut:
        """A circular with the fields that the caller may see."""
        shown = CircularOut.of(circular, self.actor, self.url)
        self.versioned(shown, circular.version)
        return self.created(shown) if created else shown

    def listed_circular(self, row: Row[Any]) -> ListedCircularOut:
        """A circular in a list."""
        return ListedCircularOut.of(
            from_row(Circular, row),
            self.actor,
            self.url,
            addressed=row.addressed if self.is_secretary else None,
            acknowledged=row.acknowledged if self.is_secretary else None,
        )

    def petition(self, petition: Petition) -> PetitionOut:
        """A petition with the steps that the caller may see."""
        return PetitionOut.of(petition, self.actor, self.url)

    def endpoint(self, endpoint: Endpoint) -> EndpointOut:
        """An endpoint without its secret."""
        return self.versioned(EndpointOut.of(endpoint, self.url), endpoint.version)

    def issued(self, issued: Issued) -> IssuedSecretOut:
        """An endpoint with its new secret."""
        shown = IssuedSecretOut.issued(issued, self.url)
        return self.once(self.versioned(shown, issued.endpoint.version))


CurrentDesk = Annotated[NotificationsDesk, Depends(NotificationsDesk.of_request)]
