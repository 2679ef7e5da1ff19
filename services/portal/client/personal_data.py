"""The data that the services store about a person, and requests to delete it."""

from datetime import date, datetime

from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.models import Items, Listing, Model, Named, Record, Service


class PersonalDataRecord(Named):
    """The personal data in one record. It can be deleted if ``kept_because`` is None.

    It has all the fields of the API, because the JSON download contains them.
    """

    place: str
    about_url: str | None
    data: dict[str, str]
    kept_because: str | None
    kept_until: date | None
    explanation: dict[str, str] | None
    fields: list[str] = []


class PersonalData(Model):
    places: list[PersonalDataRecord]


class DeletionRequest(Record):
    """A request to delete personal data.

    ``places`` is the answer. While the request is open, only registrars get it, as a preview.
    """

    id: str
    status: str
    person_account: str | None
    person_email: str | None
    created_at: datetime
    due_on: date
    ended_at: datetime | None
    reasons: str | None
    places: list[PersonalDataRecord]

    @property
    def awaits_choice(self) -> bool:
        """Whether a registrar has yet to choose the person at a shared mailbox."""
        return any(place.kept_because == "person_unknown" for place in self.places)


class ContactPerson(Model):
    """A person who has used the mailbox of a deletion request."""

    id: str
    name: str | None
    phones: list[str]
    is_chosen: bool


class PersonalDataApi(Endpoints):
    async def own(self, service: Service) -> PersonalData:
        return await self._get(PersonalData, f"{service}-personal-data")

    async def requests(self, cursor: str | None = None) -> Listing[DeletionRequest]:
        return await self._get(Listing[DeletionRequest], "deletion-requests", cursor=cursor)

    async def request(self, id: str) -> DeletionRequest:
        return await self._get(DeletionRequest, "deletion-requests", id)

    async def submit(self, email: str, account: str) -> DeletionRequest:
        body = non_empty_fields(person_email=email, person_account=account)
        return await self._send("POST", DeletionRequest, "deletion-requests", body=body)

    async def people(self, id: str) -> Items[ContactPerson]:
        return await self._get(Items[ContactPerson], "deletion-requests", id, "people")

    async def choose_people(self, id: str, people: list[str]) -> None:
        await self._request("POST", "deletion-requests", id, "person", body={"people": people})

    async def delete(self, id: str) -> None:
        await self._request("POST", "deletion-requests", id, "deletion")

    async def close(self, id: str, reasons: str) -> None:
        await self._request("POST", "deletion-requests", id, "closing", body={"reasons": reasons})
