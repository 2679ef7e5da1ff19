"""Inspections, and the self-assessments with which members answer them."""

from collections.abc import Sequence
from datetime import date
from typing import Literal

from services.portal.client.cases.matters import (
    IncomingLetterDetails,
    Matter,
    MatterEntry,
    Participant,
)
from services.portal.client.cases.violation_cases import CaseFilter, Statement
from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.models import Listing, Model, Named
from shared.http.lists.paging import MAX_PAGE_SIZE

AssessmentAction = Literal["answer", "returning", "review"]


class Inspection(Matter):
    """An inspection, which asks members to assess themselves. ``must_answer`` is None for officers."""

    title: str | None
    must_answer: bool | None


class Assessment(Matter):
    """A member's answer to an inspection. ``source_id`` is the inspection. Only officers see it."""

    title: str | None
    source_id: str | None
    lacks_answer: bool = False
    case_id: str | None = None
    is_left_to_case: bool = False

    @property
    def member(self) -> Participant | None:
        for participant in self.participants:
            if participant.capacity == "inspected":
                return participant
        return None


class InspectedMembers(Model):
    """The members that an inspection asks. A member sees only itself in ``members``."""

    kind: str
    sector: str | None = None
    members: list[str] | None = None


class InspectionEntryDetails(IncomingLetterDetails):
    """The fields of a docket entry that depend on its action."""

    provisions: list[str] = []
    audience: InspectedMembers | None = None
    due_on: date | None = None


InspectionEntry = MatterEntry[InspectionEntryDetails]


class AskedMember(Named):
    member_id: str
    needs_posting: bool = False


class InspectionsApi(Endpoints):
    async def listing(self, filters: CaseFilter, cursor: str | None) -> Listing[Inspection]:
        return await self._get(Listing[Inspection], "inspections", cursor=cursor, **dict(filters))

    async def get(self, id: str) -> Inspection:
        return await self._get(Inspection, "inspections", id)

    async def docket(
        self, kind: Literal["inspections", "assessments"], id: str, cursor: str | None = None
    ) -> Listing[InspectionEntry]:
        return await self._get(
            Listing[InspectionEntry], kind, id, "docket", cursor=cursor, limit=MAX_PAGE_SIZE
        )

    async def open(
        self,
        request: Statement,
        provisions: Sequence[str],
        audience: str,
        *,
        sector: str,
        members: Sequence[str],
        due_on: date | None,
    ) -> Inspection:
        recipients = non_empty_fields(kind=audience, sector=sector, members=members or None)
        body = dict(request) | non_empty_fields(
            provisions=provisions, audience=recipients, due_on=due_on
        )
        return await self._send("POST", Inspection, "inspections", body=body)

    async def close(self, id: str, report: Statement) -> None:
        await self._request("POST", "inspections", id, "closure", body=report)

    async def answers(self, id: str, cursor: str | None) -> Listing[Assessment]:
        """List the answers to an inspection. A member sees only its own answer."""
        return await self._get(
            Listing[Assessment],
            "inspections",
            id,
            "assessments",
            cursor=cursor,
            limit=MAX_PAGE_SIZE,
        )

    async def unanswered(
        self, id: str, cursor: str | None = None, *, needs_posting: bool | None = None
    ) -> Listing[AskedMember]:
        return await self._get(
            Listing[AskedMember],
            "inspections",
            id,
            "unanswered",
            needs_posting=needs_posting,
            cursor=cursor,
            limit=MAX_PAGE_SIZE,
        )

    async def submit_assessment(self, id: str, answer: Statement) -> Assessment:
        return await self._send("POST", Assessment, "inspections", id, "assessments", body=answer)

    async def record_letter(
        self, id: str, member_id: str, answer: Statement, received_on: date
    ) -> Assessment:
        body = dict(answer) | {"member_id": member_id, "received_on": received_on}
        return await self._send("POST", Assessment, "inspections", id, "incoming-letter", body=body)

    async def assessments(self, filters: CaseFilter, cursor: str | None) -> Listing[Assessment]:
        return await self._get(Listing[Assessment], "assessments", cursor=cursor, **dict(filters))

    async def assessment(self, id: str) -> Assessment:
        return await self._get(Assessment, "assessments", id)

    async def add_to_assessment(
        self, id: str, action: AssessmentAction, statement: Statement
    ) -> None:
        await self._request("POST", "assessments", id, action, body=statement)

    async def mark_letter_in_error(self, id: str, entry: int, reason: str) -> None:
        body = {"entry": entry, "reason": reason}
        await self._request("POST", "assessments", id, "letter-in-error", body=body)
