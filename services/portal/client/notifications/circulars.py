"""Circulars and their attachments."""

from collections.abc import Sequence
from datetime import date, datetime, time
from typing import Literal
from zoneinfo import ZoneInfo

from pydantic import TypeAdapter

from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.lookups import MemberName
from services.portal.client.models import (
    Input,
    Items,
    Listing,
    Model,
    Named,
    NextNumber,
    Record,
    Text,
)
from shared.http.lists.paging import MAX_PAGE_SIZE
from shared.slips.lines import CHOICE_SEPARATOR, ReplySlipQuestion, allows_several

_SLIP_QUESTION = TypeAdapter(ReplySlipQuestion)


class CircularRecipients(Model):
    """The recipients of a circular. Only secretaries see ``members``."""

    kind: str
    sector: str | None
    members: list[str] | None


class WithdrawnContent(Model):
    """A withdrawn file or, without ``file_name``, the withdrawn text."""

    file_name: str | None
    sha256: str
    reasons: str
    blocked_at: datetime


class ReplyForwarding(Model):
    """The record that the replies were sent to a department. Only secretaries see ``by``."""

    number: int
    department: str
    sent_on: date
    receipt: str
    recorded_at: datetime
    by: str | None
    in_error_because: str | None

    def latest_reply_at(self, zone: ZoneInfo) -> datetime:
        """Return the time after which a new or changed reply cannot have been among those sent."""
        return min(self.recorded_at, datetime.combine(self.sent_on, time.max, zone))


class Deadline(Model):
    on: date


class ReplyFormQuestion(Model):
    """A question on a reply form. ``ReplySlipQuestion`` explains its fields."""

    text: str
    kind: str
    options: list[str]
    repeated: bool
    multiple: bool = False
    required: bool = False
    required_if: list[str] = []
    max_answers: int | None = None

    def as_slip_question(self) -> ReplySlipQuestion:
        return _SLIP_QUESTION.validate_python(self.model_dump())

    @property
    def needs_hint(self) -> bool:
        """Whether several options can be chosen, and the text does not say so."""
        return self.multiple and not allows_several(self.text)

    def chosen_in(self, answer: str | int) -> list[str]:
        """Return the options in an answer to a choice, or the ids of its files."""
        return str(answer).split(CHOICE_SEPARATOR)


class IssuedCircular(Model):
    """The fields of a circular that only the withdrawal of its text changes, once it has been issued."""

    id: str
    number: str | None
    document_number: str | None
    title: Text
    body: Text
    audience: CircularRecipients
    reply_slip: str | None
    issued_at: datetime | None
    corrects: str | None
    mistake: str | None


class Circular(IssuedCircular, Record):
    version: int
    status: str
    category: str
    subcategory: str | None
    acknowledgement_required: bool
    acknowledge_by: date | None
    issue_at: datetime | None
    scheduling_refused: str | None
    ordered_by: str | None
    correction_id: str | None
    corrected_by: str | None
    blocked: list[WithdrawnContent]
    created_at: datetime
    updated_at: datetime
    due_on_as_issued: date | None = None
    is_withdrawn: bool
    forwardings: list[ReplyForwarding]


class ListedCircular(Circular):
    """A circular in a list. Only secretaries see the counts."""

    addressed: int | None
    acknowledged: int | None
    due_on: date | None
    replied: int | None
    answer_again: int | None

    @property
    def answered(self) -> int:
        """The number of replies, or of acknowledgements if there is no reply form."""
        return (self.replied if self.reply_slip else self.acknowledged) or 0


class Rewording(Model):
    """A question of a corrected circular, or one of its options, whose text the correction does not have.

    ``new_text`` is the one of the ``candidates`` that means the same. Without it, members are asked again.
    """

    question: str
    option: str | None
    candidates: list[str]
    new_text: str | None
    is_decided: bool


class NamedMember(Named):
    member_id: str


class Preview(Model):
    """What members would get if the circular were sent now. ``reach`` is their number.

    ``by_post`` counts those that need a letter, and ``answer_again`` those whose earlier reply is not enough.
    ``asked_again`` has the questions concerned. The replies of ``dropped_replies`` are not carried over.
    """

    title: Text
    body: Text
    acknowledge_by: Deadline | None
    reach: int
    by_post: int
    questions: list[ReplyFormQuestion]
    answer_again: int
    rewordings: list[Rewording]
    asked_again: list[str]
    dropped_replies: list[NamedMember]

    @property
    def has_undecided_rewordings(self) -> bool:
        return not all(rewording.is_decided for rewording in self.rewordings)


class Document(Model):
    id: str
    title: str
    size: int
    sha256: str = ""


class AssociationPosition(Model):
    """A position in the association, such as council member."""

    function: str
    members_count: int


class TextInput(Input):
    zh: str
    en: str | None


class AudienceInput(Input):
    kind: str
    sector: str = ""
    members: Sequence[str] = ()


class SameMeaningInput(Input):
    """The new text for each old one, or None to ask again. ``options`` are grouped by the old text of their question."""

    questions: dict[str, str | None]
    options: dict[str, dict[str, str | None]]


class DraftInput(Input):
    category: str
    subcategory: str | None
    title: TextInput
    body: TextInput
    audience: AudienceInput
    acknowledgement_required: bool
    acknowledge_by: date | None
    reply_slip: str | None
    mistake: str | None
    same_meaning: SameMeaningInput | None = None


class CircularsApi(Endpoints):
    async def listing(
        self,
        cursor: str | None = None,
        *,
        status: str = "",
        category: str = "",
        subcategory: str = "",
        to_named: bool | None = None,
        unit: str = "",
        q: str = "",
    ) -> Listing[ListedCircular]:
        """List circulars. ``to_named`` selects those that are addressed to individually named members."""
        return await self._get(
            Listing[ListedCircular],
            "circulars",
            status=status,
            category=category,
            subcategory=subcategory,
            to_named=to_named,
            unit=unit,
            q=q,
            cursor=cursor,
        )

    async def get(self, id: str) -> Circular:
        return await self._get(Circular, "circulars", id)

    async def preview(self, id: str, on: date | None = None) -> Preview:
        return await self._get(Preview, "circulars", id, "preview", on=on)

    async def create(self, draft: DraftInput) -> Circular:
        return await self._send("POST", Circular, "circulars", body=draft)

    async def change(self, id: str, draft: DraftInput) -> Circular:
        return await self._send("PUT", Circular, "circulars", id, "draft", body=draft)

    async def act(self, id: str, action: Literal["unscheduling", "discarding", "reminder"]) -> None:
        await self._request("POST", "circulars", id, action)

    async def send_test(self, id: str) -> None:
        await self._request("POST", "circulars", id, "test-email")

    async def next_number(self, year: int | None = None) -> NextNumber:
        return await self._get(NextNumber, "circulars", "next-document-number", year=year)

    async def issue(
        self, id: str, number: str, files: Sequence[str], register_version: int | None
    ) -> None:
        body = {
            "document_number": number or None,
            "document_ids": files,
            "register_version": register_version,
        }
        await self._request("POST", "circulars", id, "issue", body=body)

    async def schedule(self, id: str, at: datetime, number: str, files: Sequence[str]) -> None:
        body = {"issue_at": at, "document_number": number or None, "document_ids": files}
        await self._request("POST", "circulars", id, "scheduling", body=body)

    async def correct(self, id: str, mistake: str) -> Circular:
        body = non_empty_fields(mistake=mistake)
        return await self._send("POST", Circular, "circulars", id, "correction", body=body)

    async def copy(self, id: str) -> Circular:
        return await self._send("POST", Circular, "circulars", id, "copy")

    async def forward_replies(self, id: str, department: str, sent_on: date, receipt: str) -> None:
        body = {"department": department, "sent_on": sent_on, "receipt": receipt}
        await self._request("POST", "circulars", id, "forwarding", body=body)

    async def mark_forwarding_in_error(self, id: str, number: int, reason: str) -> None:
        body = {"number": number, "reason": reason}
        await self._request("POST", "circulars", id, "forwarding-in-error", body=body)

    async def block_text(
        self, id: str, reasons: str, document_ids: Sequence[str], *, keep_correction: bool
    ) -> None:
        body = {
            "reasons": reasons,
            "document_ids": document_ids,
            "keep_correction": keep_correction,
        }
        await self._request("POST", "circulars", id, "blocking", body=body)

    async def documents(self, id: str) -> Items[Document]:
        return await self._get(Items[Document], "circulars", id, "documents")

    async def attach(self, id: str, title: str, content: bytes) -> None:
        await self._request("POST", "circulars", id, "documents", body=content, title=title)

    async def remove_document(self, id: str, document_id: str) -> None:
        await self._request("DELETE", "circulars", id, "documents", document_id)

    async def block_document(
        self, id: str, document_id: str, reasons: str, *, keep_correction: bool
    ) -> None:
        body = {"reasons": reasons, "keep_correction": keep_correction}
        await self._request(
            "POST", "circulars", id, "documents", document_id, "blocking", body=body
        )

    async def functions(self) -> Items[AssociationPosition]:
        return await self._get(Items[AssociationPosition], "register", "functions")

    async def members_with_function(
        self, function: str, sector: str, cursor: str | None = None
    ) -> Listing[MemberName]:
        return await self._get(
            Listing[MemberName],
            "members",
            function=function,
            sector=sector,
            cursor=cursor,
            limit=MAX_PAGE_SIZE,
        )
