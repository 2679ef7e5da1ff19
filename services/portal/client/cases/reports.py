"""Complaints about members, which the API calls reports, and the paper letters to complainants."""

from collections.abc import Sequence
from datetime import date, datetime
from typing import Literal

from services.portal.client.cases.matters import IssuedDates, Matter, MatterEntry, Participant
from services.portal.client.cases.violation_cases import CaseFilter, NewAllegation, Statement
from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.models import Input, Listing, Model
from shared.http.lists.paging import MAX_PAGE_SIZE

StatementAction = Literal["refusal", "question", "response", "objection", "withdrawal"]


class Report(Matter):
    """A complaint about a member.

    An informant, such as a private person, sees only the statuses ``open`` and ``closed``, and no deadlines.
    """

    title: str | None
    case_id: str | None

    @property
    def reported(self) -> Participant | None:
        """The member that the complaint is about. Only case officers see it here."""
        for participant in self.participants:
            if participant.capacity == "reported":
                return participant
        return None

    @property
    def complainant(self) -> Participant | None:
        """The member or person that complained. None for an anonymous tip, and for visitors who may not know."""
        for participant in self.participants:
            if participant.capacity in ("reporter", "informant"):
                return participant
        return None


class Incident(Model):
    """An incident that a complaint describes. ``citation`` is the broken rule in the complainant's words."""

    facts: str
    from_on: date
    to_on: date
    citation: str
    provision: str | None = None


class ReportEntryDetails(Model):
    """The fields of a docket entry that depend on its action. ``result`` is the number of the published result."""

    respondent: str | None = None
    allegations: list[Incident] = []
    broken_terms: list[str] = []
    due_on: date | None = None
    result: int | None = None
    verdict: str | None = None
    provisions: list[str] = []
    measure: str | None = None
    as_issued: IssuedDates | None = None


ReportEntry = MatterEntry[ReportEntryDetails]


class LetterToComplainant(Model):
    """A paper letter to a complainant. ``number`` is that of the docket entry which the letter conveys."""

    number: int
    action: str
    entered_at: datetime
    text: str | None
    verdict: str | None
    is_posted: bool


class Correspondence(Model):
    """The name and address of a person who complained by letter or telephone, and the letters to that person."""

    name: str
    postal_address: str
    letters: list[LetterToComplainant]


class NewIncident(Input):
    facts: str
    from_on: date
    to_on: date
    citation: str
    provision: str | None


class ComplainantInput(Input):
    name: str
    postal_address: str


class ReportsApi(Endpoints):
    async def listing(self, filters: CaseFilter, cursor: str | None) -> Listing[Report]:
        return await self._get(Listing[Report], "reports", cursor=cursor, **dict(filters))

    async def get(self, id: str) -> Report:
        return await self._get(Report, "reports", id)

    async def docket(self, id: str, cursor: str | None = None) -> Listing[ReportEntry]:
        return await self._get(
            Listing[ReportEntry], "reports", id, "docket", cursor=cursor, limit=MAX_PAGE_SIZE
        )

    async def file(
        self,
        respondent: str,
        incidents: Sequence[NewIncident],
        request: Statement,
        sender: ComplainantInput | None,
    ) -> Report:
        body = dict(request) | non_empty_fields(
            respondent=respondent, allegations=incidents, sender=sender
        )
        return await self._send("POST", Report, "reports", body=body)

    async def add_statement(self, id: str, action: StatementAction, statement: Statement) -> None:
        await self._request("POST", "reports", id, action, body=statement)

    async def open_case(
        self, id: str, reasons: Statement, conduct: Sequence[NewAllegation]
    ) -> Report:
        body = dict(reasons) | {"allegations": conduct}
        return await self._send("POST", Report, "reports", id, "opening", body=body)

    async def join_case(self, id: str, reasons: Statement, case_id: str) -> None:
        body = dict(reasons) | {"case_id": case_id}
        await self._request("POST", "reports", id, "joining", body=body)

    async def correspondence(self, id: str) -> Correspondence:
        return await self._get(Correspondence, "reports", id, "letters")

    async def mark_posted(self, id: str, number: int) -> None:
        await self._request("POST", "reports", id, "letters", number, "posting")

    async def correct_sender(self, id: str, sender: ComplainantInput) -> None:
        await self._request("POST", "reports", id, "sender", body=sender)
