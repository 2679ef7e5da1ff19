"""Violation cases, and the erasure of files that were filed in a matter."""

from collections.abc import Sequence
from datetime import date, datetime
from typing import Literal

from services.portal.client.cases.matters import (
    Attachment,
    Commitment,
    Exhibit,
    IncomingLetterDetails,
    IssuedDates,
    Matter,
    MatterEntry,
    OfficerConflict,
    Participant,
)
from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.models import Input, Listing, Model, NextNumber, Subject, Text
from shared.http.lists.paging import MAX_PAGE_SIZE

CASES = "violation-cases"

StatementAction = Literal[
    "session", "note", "returning", "discontinuance", "reopening", "confirmation"
]
MatterKind = Literal["violation-cases", "reports", "inspections", "assessments"]


class Case(Matter):
    title: str | None
    words_wait: bool | None
    reports: list[str] | None
    source_id: str | None
    case_id: str | None
    waits_until: date | None = None
    lacks_officer: str | None = None
    proposed_effective_on: date | None = None
    last_fixed_effective_on: date | None = None
    result_number: int | None = None
    watched_days: list[Commitment] = []
    conflicts: list[OfficerConflict] = []

    @property
    def respondent(self) -> Participant | None:
        """The accused member. After a merger, its successor is a second respondent."""
        for participant in self.participants:
            if participant.capacity == "respondent":
                return participant
        return None


class SourceMatter(Model):
    """A matter that can lead to a case."""

    id: str
    participants: list[Participant]
    created_at: datetime


class Allegation(Model):
    number: int
    provision: str
    convention_version: int
    from_on: date
    to_on: date
    facts: str


class CaseFinding(Model):
    allegation: int
    breach: bool
    adverse: bool
    verified: bool
    reasons: str
    provision: str | None = None

    @property
    def verdict(self) -> str:
        """The finding in one word.

        ``harmful`` and ``harmless`` are proven breaches, with and without an adverse effect.
        """
        if self.breach and self.verified:
            return "harmful" if self.adverse else "harmless"
        return "no_breach" if self.verified else "unproven"


class PublicationTerms(Model):
    own_text_needs_approval: bool


class OutcomeInForce(Model):
    """The findings and the sanction that are in force after all rulings so far, or after one docket entry.

    ``due_on`` is the deadline that this entry set for the member. ``ended_on`` is the day on which the cancellation
    ended the membership, if it has. ``awaits_delivery`` means that it is on hold until the ruling reaches the member.
    """

    findings: list[CaseFinding]
    measure: str | None
    effective_on: date | None
    due_on: date | None
    ended_on: date | None = None
    awaits_delivery: bool = False


class Redaction(Model):
    what: str
    why: str


class CaseEntryDetails(IncomingLetterDetails):
    """The fields of a docket entry that depend on its action."""

    allegations: list[Allegation] = []
    findings: list[CaseFinding] = []
    intended: str | None = None
    measure: str | None = None
    effective_on: date | None = None
    outcome: str | None = None
    cancellation: str | None = None
    readmitted_from: date | None = None
    reopens: bool = False
    complete: bool = False
    capacity: str | None = None
    taken_over_from: Subject | None = None
    taken_over_by: Subject | None = None
    takeover_reason: str | None = None
    conflict_taken_back: str | None = None
    deadline: str | None = None
    due_on: date | None = None
    until: date | None = None
    case_id: str | None = None
    text: Text | None = None
    summary: Text | None = None
    redactions: list[Redaction] = []
    watched_day: str | None = None
    words: str | None = None
    is_done: bool = False
    document_number: str | None = None
    merged_cases: list[str] = []
    stay: str | None = None
    lifted_before_effect: bool = False
    removed_decider: Subject | None = None
    as_issued: IssuedDates | None = None
    names_cleared_member: bool | None = None
    paper: int | None = None
    delivery: str | None = None


CaseEntry = MatterEntry[CaseEntryDetails]


class MergedStatement(Model):
    """A statement of the member in the case ``case_id``, which has been merged into another."""

    case_id: str
    entry: CaseEntry


class FiledDocuments(Model):
    documents: list[Exhibit]


class Erasure(Model):
    """The result of a request to erase a file. ``erased_at`` is None until a second officer has approved."""

    erased_at: datetime | None


class StaffMember(Model):
    status: str
    roles: list[str] | None


class Statement(Input):
    """The text and the files of a docket entry."""

    text: str
    documents: list[Attachment]


class ConfirmedStatement(Statement):
    """A statement with contact details or files from a complaint, which the officer has confirmed."""

    confirmed_disclosures: list[str]


class NewAllegation(Input):
    """A new allegation."""

    provision: str
    facts: str
    from_on: date
    to_on: date


class NewFinding(Input):
    allegation: int
    breach: bool
    adverse: bool
    verified: bool
    reasons: str
    provision: str | None


class AppealDecision(Input):
    outcome: str
    findings: list[NewFinding]
    measure: str | None
    effective_on: date | None
    cancellation: str | None
    readmitted_from: date | None
    document_number: str | None


class ResultText(Input):
    zh: str
    en: str | None


class NewRedaction(Input):
    what: str
    why: str


class CaseFilter(Input):
    status: str = ""
    unit: str = ""
    capacity: str = ""
    sort: str = ""
    known_to_unit: bool | None = None
    overdue: bool | None = None
    mine: bool | None = None
    unassigned: bool | None = None
    changed_since: datetime | None = None


class ViolationCasesApi(Endpoints):
    async def listing(
        self, filters: CaseFilter, cursor: str | None = None, limit: int = 50
    ) -> Listing[Case]:
        return await self._get(Listing[Case], CASES, cursor=cursor, limit=limit, **dict(filters))

    async def get(self, id: str) -> Case:
        return await self._get(Case, CASES, id)

    async def docket(self, id: str, cursor: str | None = None) -> Listing[CaseEntry]:
        return await self._get(
            Listing[CaseEntry], CASES, id, "docket", cursor=cursor, limit=MAX_PAGE_SIZE
        )

    async def merged_statements(
        self, id: str, cursor: str | None = None
    ) -> Listing[MergedStatement]:
        return await self._get(
            Listing[MergedStatement],
            CASES,
            id,
            "merged-statements",
            cursor=cursor,
            limit=MAX_PAGE_SIZE,
        )

    async def standing(self, id: str, entry: int | None = None) -> OutcomeInForce:
        return await self._get(OutcomeInForce, CASES, id, "standing", entry=entry)

    async def publication_terms(self, id: str) -> PublicationTerms:
        return await self._get(PublicationTerms, CASES, id, "publication")

    async def with_document(self, number: str, limit: int) -> Listing[Case]:
        return await self._get(Listing[Case], CASES, document_number=number, limit=limit)

    async def next_number(self) -> NextNumber:
        return await self._get(NextNumber, CASES, "next-document-number")

    async def assessments(self) -> Listing[SourceMatter]:
        return await self._get(Listing[SourceMatter], "assessments", limit=MAX_PAGE_SIZE)

    async def staff(self, cursor: str | None = None) -> Listing[StaffMember]:
        return await self._get(Listing[StaffMember], "officers", cursor=cursor, limit=MAX_PAGE_SIZE)

    async def open(
        self,
        respondent: str,
        statement: Statement,
        allegations: Sequence[NewAllegation],
        source_id: str,
    ) -> Case:
        fields = non_empty_fields(
            respondent=respondent, allegations=allegations, source_id=source_id
        )
        return await self._send("POST", Case, CASES, body=dict(statement) | fields)

    async def assign(self, id: str, capacity: str, takeover_reason: str = "") -> None:
        """Assign the visitor, who has declared that they have no conflict of interest."""
        body = non_empty_fields(
            capacity=capacity, no_conflict=True, takeover_reason=takeover_reason
        )
        await self._request("POST", CASES, id, "assignment", body=body)

    async def add_statement(self, id: str, action: StatementAction, statement: Statement) -> None:
        await self._post_statement(id, action, statement)

    async def serve(
        self,
        id: str,
        statement: Statement,
        allegations: Sequence[NewAllegation] | None,
        number: str,
    ) -> None:
        """Serve new ``allegations``, or the current ones if there are none."""
        await self._post_statement(
            id,
            "service",
            statement,
            allegations=allegations,
            **non_empty_fields(document_number=number),
        )

    async def respond(
        self,
        id: str,
        action: Literal["response", "reconsideration-request"],
        statement: Statement,
        *,
        complete: bool,
    ) -> None:
        await self._post_statement(id, action, statement, complete=complete)

    async def record_letter(
        self, id: str, action: str, statement: Statement, received_on: date, *, is_verbatim: bool
    ) -> None:
        body = dict(statement) | {
            "action": action,
            "received_on": received_on,
            "is_verbatim": is_verbatim,
        }
        await self._request("POST", CASES, id, "incoming-letter", body=body)

    async def mark_letter_in_error(self, id: str, entry: int, reason: str) -> None:
        body = {"entry": entry, "reason": reason}
        await self._request("POST", CASES, id, "letter-in-error", body=body)

    async def record_findings(
        self, id: str, statement: Statement, findings: Sequence[NewFinding], intended: str | None
    ) -> None:
        await self._post_statement(id, "findings", statement, findings=findings, intended=intended)

    async def decide(
        self,
        id: str,
        statement: Statement,
        measure: str | None,
        effective_on: date | None,
        findings: Sequence[NewFinding],
        number: str,
    ) -> None:
        """Issue the decision in a case. ``measure`` is the sanction, and ``number`` the document number."""
        await self._post_statement(
            id,
            "decision",
            statement,
            measure=measure,
            effective_on=effective_on,
            findings=findings,
            **non_empty_fields(document_number=number),
        )

    async def decide_appeal(self, id: str, statement: Statement, decision: AppealDecision) -> None:
        await self._post_statement(id, "reconsideration", statement, **dict(decision))

    async def publish(
        self,
        id: str,
        text: ResultText,
        summary: ResultText | None,
        redactions: Sequence[NewRedaction],
        number: str,
        *,
        names_cleared_member: bool,
        confirmed_disclosures: Sequence[str],
    ) -> Case:
        body = {
            "text": text,
            "summary": summary,
            "redactions": redactions,
            **non_empty_fields(
                document_number=number,
                names_cleared_member=names_cleared_member or None,
                confirmed_disclosures=confirmed_disclosures or None,
            ),
        }
        return await self._send("POST", Case, CASES, id, "publication", body=body)

    async def correct_result(
        self,
        id: str,
        text: ResultText,
        summary: ResultText | None,
        *,
        confirmed_disclosures: Sequence[str],
        names_cleared_member: bool | None = None,
    ) -> Case:
        """Correct the text of a published result. Sending a colleague's text unchanged approves it."""
        body: dict[str, object] = {"text": text, "summary": summary}
        if confirmed_disclosures:
            body["confirmed_disclosures"] = confirmed_disclosures
        if names_cleared_member is not None:
            body["names_cleared_member"] = names_cleared_member
        return await self._send("POST", Case, CASES, id, "addendum", body=body)

    async def merge(self, id: str, statement: Statement, case_id: str) -> None:
        await self._post_statement(id, "joining", statement, case_id=case_id)

    async def challenge(
        self,
        id: str,
        action: Literal["challenge", "rejection"],
        statement: Statement,
        capacity: str,
    ) -> None:
        """Ask for the officer in ``capacity`` to be replaced, or reject that request."""
        await self._post_statement(id, action, statement, capacity=capacity)

    async def extend(
        self,
        id: str,
        action: Literal["extension", "extension-request"],
        statement: Statement,
        deadline: str,
        until: date,
    ) -> Case:
        body = dict(statement) | {"deadline": deadline, "until": until}
        return await self._send("POST", Case, CASES, id, action, body=body)

    async def refuse_extension(self, id: str, statement: Statement, deadline: str) -> None:
        await self._post_statement(id, "extension-refusal", statement, deadline=deadline)

    async def update_commitment(
        self, id: str, statement: Statement, commitment: str, *, is_done: bool
    ) -> None:
        await self._post_statement(id, "review", statement, watched_day=commitment, is_done=is_done)

    async def filed_documents(
        self, kind: MatterKind, id: str, cursor: str | None = None
    ) -> Listing[FiledDocuments]:
        return await self._get(
            Listing[FiledDocuments], kind, id, "docket", cursor=cursor, limit=MAX_PAGE_SIZE
        )

    async def erase_document(self, id: str, reason: str) -> Erasure:
        body = {"reason": reason}
        return await self._send("POST", Erasure, "documents", id, "erasure", body=body)

    async def _post_statement(
        self, id: str, action: str, statement: Statement, **fields: object
    ) -> None:
        await self._request("POST", CASES, id, action, body=dict(statement) | fields)
