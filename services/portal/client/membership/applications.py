"""Applications for membership."""

from collections.abc import Sequence
from datetime import date, datetime
from typing import Literal

from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.lookups import Provision, Version
from services.portal.client.models import (
    Account,
    Input,
    Items,
    Listing,
    Model,
    Named,
    Record,
    Subject,
    Text,
)


class Particulars(Named):
    """An applicant's details. The names and contact details are empty once the personal data has been deleted."""

    sectors: list[str]
    legal_representative: str
    contact_email: str
    contact_phone: str | None
    group: str | None


class Signatory(Model):
    """A person who is authorized to sign in place of the legal representative."""

    name: str
    subject: Subject
    valid_from: datetime
    valid_until: datetime | None


class EarlierRefusal(Model):
    """A refusal that was taken back or corrected. ``taken_back_because`` is None if only the reasons were corrected."""

    ground: str | None
    reasons: str | None
    decided_at: datetime | None
    replaced_at: datetime
    taken_back_because: str | None


class Period(Model):
    opened_on: date
    ended_on: date | None
    ending: str | None
    evidence: str | None
    entered_by_mistake: bool = False


class FormerMembership(Model):
    periods: list[Period]


class SignedText(Model):
    convention_version: int


class Clerk(Model):
    """The mandate that an instrument on paper gives the applicant."""

    name: str
    scopes: list[str]


class Paper(Model):
    sent_at: datetime | None
    document_id: str | None
    due_on: date | None
    returned_because: str | None
    signed_on: date | None


class Application(Record):
    id: str
    status: str
    kind: str
    identifier: str
    particulars: Particulars
    legal_representative_subject: Account
    accepts_rules: bool
    remark: str | None
    entrusted: list[Signatory]
    member_id: str | None
    missing: list[str]
    last_requested: list[str]
    ground: str | None
    reasons: str | None
    review_due_on: date
    review_overdue: bool
    decided_at: datetime | None
    decided_by: Subject | None
    signed_at: datetime | None
    signed_text: SignedText | None
    signature_due_on: date | None
    closed_because: str | None
    former_membership: FormerMembership | None
    formerly_used_by: list[str] | None
    other_applications: list[str] | None
    earlier_refusals: list[EarlierRefusal]
    created_at: datetime
    updated_at: datetime
    applicant: Subject
    clerk: Clerk | None
    paper: Paper | None
    approved_by_mistake: bool = False

    @property
    def is_paper_sent(self) -> bool:
        return bool(self.paper and self.paper.sent_at)

    @property
    def can_delete_documents(self) -> bool:
        """Whether the visitor is the applicant, and the application has not been decided."""
        return "retraction" in self.allowed_actions and self.status != "approved"

    def can_be_repeated_by(self, account: str) -> bool:
        """Check whether ``account`` is offered a new application with these details."""
        is_repeatable = self.approved_by_mistake or self.status == "retracted"
        return is_repeatable and account == self.applicant.sub


class Document(Model):
    id: str
    title: str
    size: int


class ProvisionToSign(Provision):
    is_translation_older: bool


class TextToSign(Model):
    """The convention in force. ``to_come`` holds the published versions that take effect later."""

    version: Version
    to_come: list[Version]
    binding: str
    titles: Text
    provisions: list[ProvisionToSign]


class AccountInput(Input):
    sub: str
    issuer: str | None = None


class ParticularsInput(Input):
    legal_name_zh: str
    legal_name_en: str | None
    sectors: list[str]
    legal_representative: str
    contact_email: str
    contact_phone: str | None
    group: str | None


class ClerkInput(Input):
    name: str
    scopes: list[str]


class ApplicationInput(Input):
    """The content of an application.

    Without ``legal_representative_subject`` or ``clerk``, the applicant is the legal representative.
    """

    particulars: ParticularsInput
    legal_representative_subject: AccountInput | None
    clerk: ClerkInput | None
    accepts_rules: bool
    remark: str | None


class ApplicationsApi(Endpoints):
    async def listing(
        self, cursor: str | None = None, *, status: str = "", q: str = ""
    ) -> Listing[Application]:
        return await self._get(
            Listing[Application], "applications", status=status, q=q, cursor=cursor
        )

    async def get(self, id: str) -> Application:
        return await self._get(Application, "applications", id)

    async def documents(self, id: str) -> Items[Document]:
        return await self._get(Items[Document], "applications", id, "documents")

    async def text_to_sign(self) -> TextToSign:
        return await self._get(TextToSign, "convention")

    async def submit(self, identifier: str, details: ApplicationInput) -> Application:
        body = {**dict(details), "identifier": identifier}
        return await self._send("POST", Application, "applications", body=body)

    async def resubmit(self, id: str, details: ApplicationInput) -> None:
        await self._request("POST", "applications", id, "resubmission", body=details)

    async def add_document(self, id: str, title: str, content: bytes) -> Document:
        return await self._send(
            "POST", Document, "applications", id, "documents", body=content, title=title
        )

    async def delete_document(self, id: str, document_id: str) -> None:
        await self._request("DELETE", "applications", id, "documents", document_id)

    async def name_successor(self, id: str, name: str, account: str) -> None:
        body = {"legal_representative": name, "subject": {"sub": account} if account else None}
        await self._request("POST", "applications", id, "succession", body=body)

    async def authorize_signatory(
        self, id: str, name: str, account: str, start: datetime, end: datetime | None
    ) -> None:
        body = non_empty_fields(
            name=name, subject={"sub": account}, valid_from=start, valid_until=end
        )
        await self._request("POST", "applications", id, "mandate", body=body)

    async def send_back(self, id: str, missing: Sequence[str]) -> None:
        await self._request("POST", "applications", id, "returning", body={"missing": missing})

    async def approve(self, id: str, *, name_confirmed: bool) -> None:
        body = {"name_confirmed": name_confirmed}
        await self._request("POST", "applications", id, "approval", body=body)

    async def refuse(
        self, id: str, action: Literal["refusal", "correction"], ground: str, reasons: str
    ) -> None:
        body = {"ground": ground, "reasons": reasons}
        await self._request("POST", "applications", id, action, body=body)

    async def close(self, id: str, reasons: str, *, approved_by_mistake: bool) -> None:
        body = non_empty_fields(reasons=reasons, approved_by_mistake=approved_by_mistake or None)
        await self._request("POST", "applications", id, "closing", body=body)

    async def reopen(self, id: str, reasons: str) -> None:
        await self._request("POST", "applications", id, "reopening", body={"reasons": reasons})

    async def send_paper(self, id: str, document_id: str | None) -> None:
        body = {"document_id": document_id}
        await self._request("POST", "applications", id, "paper-submission", body=body)

    async def return_paper(self, id: str, reasons: str) -> None:
        await self._request("POST", "applications", id, "paper-return", body={"reasons": reasons})

    async def record_paper(self, id: str, signed_on: date, clerk: ClerkInput | None) -> None:
        body = {"signed_on": signed_on, "clerk": clerk}
        await self._request("POST", "applications", id, "paper-signature", body=body)

    async def retract(self, id: str) -> None:
        await self._request("POST", "applications", id, "retraction")

    async def sign(self, id: str) -> Application:
        return await self._send("POST", Application, "applications", id, "instrument")
