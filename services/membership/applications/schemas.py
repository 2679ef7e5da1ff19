"""The request bodies and views of applications."""

from dataclasses import asdict
from datetime import date, datetime
from typing import Annotated, Literal

from pydantic import Field, JsonValue

from services.membership.applications.domain.application import (
    ApplicationKind,
    ClosingReason,
    EntrustedMandate,
    RefusalGround,
    SignedText,
)
from services.membership.members.domain.lifecycle import ApplicationStatus
from services.membership.members.schemas import (
    IDENTIFIER,
    NAME,
    PHONE,
    MembershipRecordOut,
    NameConfirmed,
)
from services.membership.register.domain.particulars import Particulars
from services.membership.register.errors import ParticularsNotValid
from shared.contracts.base import SectorKey
from shared.http.strict import (
    AddedBody,
    Body,
    Copied,
    Email,
    Flag,
    Line,
    Moment,
    Prose,
    SubjectBody,
)
from shared.http.validation import KNOWN_SECTORS
from shared.http.views import LONG_AGO, SUBJECT, URL, BasisOut, SubjectOut, View, sent, shown
from shared.http.withheld import WithheldActions
from shared.kernel.actor import Issuer, Subject

APPLICATION_ID = "app_019a0c5e11f07a3c9b42d1c3e4f5a6b7"

_PARTICULARS: dict[str, JsonValue] = {
    "legal_name_zh": "北京示例网络科技有限公司",
    "legal_name_en": "Beijing Example Network Technology Co., Ltd.",
    "sectors": ["application_service"],
    "legal_representative": "张磊",
    "contact_email": "liaison@unit.example",
}
_COMPLETED: dict[str, JsonValue] = {
    "particulars": _PARTICULARS,
    "accepts_rules": True,
}
_APPLICATION: dict[str, JsonValue] = {
    "id": APPLICATION_ID,
    "object": "application",
    "version": 2,
    "url": f"{URL}/applications/{APPLICATION_ID}",
    "status": "approved",
    "waiting_for": "mandate",
    "allowed_actions": ["instrument"],
    "kind": "first",
    "identifier": "91110108QTY458N227",
    "particulars": {
        **_PARTICULARS,
        "contact_phone": None,
        "group": None,
        "unreachable": False,
    },
    "legal_representative_subject": {**SUBJECT},
    "accepts_rules": True,
    "remark": None,
    "entrusted": [],
    "member_id": None,
    "missing": [],
    "ground": None,
    "reasons": None,
    "review_due_on": "2026-04-09",
    "review_overdue": False,
    "review_basis": {"rule": "application.review_term", "article": "28", "rulebook_version": 1},
    "decided_at": LONG_AGO,
    "decided_by": None,
    "signed_at": None,
    "signed_text": None,
    "signature_due_on": "2026-04-09",
    "closed_because": None,
    "former_membership": None,
    "formerly_used_by": [],
    "other_applications": [],
    "earlier_refusals": [],
    "created_at": LONG_AGO,
    "updated_at": LONG_AGO,
}


class ParticularsIn(Body):
    """The particulars of a unit."""

    legal_name_zh: Annotated[Line, NAME]
    legal_name_en: Annotated[
        Line | None, NAME, Field(description="By default, the Chinese name.")
    ] = None
    sectors: Annotated[list[SectorKey], Field(min_length=1, max_length=50), KNOWN_SECTORS]
    legal_representative: Annotated[Line, NAME]
    contact_email: Email
    contact_phone: Annotated[Line | None, PHONE] = None
    group: Annotated[Line | None, NAME, Field(description="The disclosed affiliation, if any.")] = (
        None
    )

    def checked(self) -> Particulars:
        """The particulars as a domain object. Raises ParticularsNotValid."""
        english = {"legal_name_en": self.legal_name_en or self.legal_name_zh}
        try:
            return Particulars.checked(**self.model_dump() | english)
        except ParticularsNotValid as refusal:
            own = [p for p in refusal.problems if self.legal_name_en or p.field not in english]
            raise ParticularsNotValid(own, within="/particulars") from None


class EntrustedMandateIn(Body):
    """A mandate to sign the instrument for the unit. ``valid_until`` is exclusive."""

    model_config = sent({"name": "李敏", "subject": {"sub": "li.min"}, "valid_from": LONG_AGO})

    name: Line
    subject: SubjectBody
    valid_from: Moment
    valid_until: Moment | None = None

    def entrusted(self, issuer: Issuer) -> EntrustedMandate:
        """The mandate as a domain object."""
        return EntrustedMandate(
            self.name, self.subject.within(issuer), self.valid_from, self.valid_until
        )


class ResubmitApplication(Body):
    """The completed application."""

    model_config = sent(_COMPLETED)

    particulars: ParticularsIn
    legal_representative_subject: Annotated[
        SubjectBody | None, Field(description="By default, the applicant.")
    ] = None
    accepts_rules: Flag
    remark: Annotated[
        Prose | None,
        Field(description="What the registrar should know, such as why an item is missing."),
    ] = None

    def represented_by(self, issuer: Issuer, applicant: Subject) -> Subject:
        """The legal representative: by default, the applicant."""
        given = self.legal_representative_subject
        return given.within(issuer) if given else applicant


class SubmitApplication(ResubmitApplication):
    """An application to accede (Art. 28)."""

    model_config = sent({"identifier": "91110108QTY458N227", **_COMPLETED})

    identifier: Annotated[
        Copied, IDENTIFIER, Field(description="Unified social credit code, 18 characters.")
    ]
    entrusted: list[EntrustedMandateIn] = Field(default_factory=list, max_length=20)


class NameSuccessor(Body):
    """The new legal representative. Name and account change together, or the former one would act under the new name."""

    model_config = sent({"legal_representative": "王强", "subject": {"sub": "wang.qiang"}})

    legal_representative: Line
    subject: SubjectBody


class ReturnApplication(Body):
    """A list of what is missing."""

    model_config = sent({"missing": ["Proof of the legal representative"]})

    missing: Annotated[list[Line], Field(min_length=1, max_length=50)]


class ApproveApplication(AddedBody):
    """Needed only if another unit has the name of the applicant."""

    model_config = sent({"name_confirmed": False})

    name_confirmed: NameConfirmed = False


class RefuseApplication(Body):
    """A lawful ground (Art. 28) and the reasons."""

    model_config = sent({"ground": "not_a_practitioner", "reasons": "Runs no Internet business."})

    ground: Annotated[
        str,
        Field(
            max_length=80,
            description="One of the two lawful grounds.",
            json_schema_extra={"enum": [ground.value for ground in RefusalGround]},
        ),
    ]
    reasons: Prose


class CloseApplication(Body):
    """Why the applicant does not act for the unit."""

    model_config = sent({"reasons": "该单位来函称未委托申请人。"})

    reasons: Prose


class ParticularsOut(View):
    """The particulars of a unit."""

    legal_name_zh: str
    legal_name_en: str
    sectors: list[SectorKey]
    legal_representative: str
    contact_email: str
    contact_phone: str | None
    group: str | None
    unreachable: bool

    @classmethod
    def of(cls, particulars: Particulars) -> "ParticularsOut":
        """The view of ``particulars``."""
        return cls(**asdict(particulars))


class EntrustedMandateOut(View):
    """A mandate to sign the instrument. ``valid_until`` is exclusive."""

    name: str
    subject: SubjectOut
    valid_from: datetime
    valid_until: datetime | None


class SignedTextOut(View):
    """The wording that a unit signed. `text_digest` is the `digest` of that version of the convention."""

    convention_version: int
    text_digest: str

    @classmethod
    def of(cls, signed: SignedText | None) -> "SignedTextOut | None":
        """The view, or None if nothing is recorded."""
        return cls.from_row(signed) if signed else None


class EarlierRefusalOut(View):
    """A refusal whose words were corrected, or that was taken back."""

    ground: str | None
    reasons: str | None
    decided_at: datetime | None
    replaced_at: datetime
    taken_back_because: str | None


class ApplicationOut(View):
    """An application as its parties and the registrar see it."""

    model_config = shown(_APPLICATION)

    id: str
    object: Literal["application"] = "application"
    version: int
    url: str
    status: ApplicationStatus
    waiting_for: str | None
    allowed_actions: list[str]
    withheld_actions: WithheldActions = ()
    kind: ApplicationKind
    identifier: str
    particulars: ParticularsOut
    legal_representative_subject: SubjectOut
    accepts_rules: bool
    remark: str | None
    entrusted: Annotated[
        list[EntrustedMandateOut],
        Field(description="The persons with a mandate to sign the instrument."),
    ]
    member_id: str | None
    missing: list[str]
    ground: RefusalGround | None
    reasons: str | None
    review_due_on: date
    review_overdue: bool
    review_basis: BasisOut
    decided_at: datetime | None
    decided_by: Annotated[SubjectOut | None, Field(description="Only for the registrar.")]
    signed_at: datetime | None
    signed_text: SignedTextOut | None
    signature_due_on: Annotated[
        date | None,
        Field(description="An approved application that is not signed by then is closed."),
    ]
    closed_because: ClosingReason | None
    former_membership: Annotated[
        MembershipRecordOut | None,
        Field(
            description="The history of a returning unit. Only for the registrar; null in lists."
        ),
    ]
    formerly_used_by: Annotated[
        list[str] | None,
        Field(
            description="The ids of the units that had this identifier before a correction. Only for the registrar, and not in"
            " the response to an action."
        ),
    ]
    other_applications: Annotated[
        list[str] | None,
        Field(
            description="The ids of the other applications in progress for the same legal entity. Only for the registrar,"
            " and not in the response to an action."
        ),
    ]
    created_at: datetime
    updated_at: datetime
    earlier_refusals: list[EarlierRefusalOut]
