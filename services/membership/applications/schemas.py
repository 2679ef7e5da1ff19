"""Request and response models for membership applications."""

from datetime import date, datetime
from typing import Annotated, Any, Literal, Self

from pydantic import Field, JsonValue, model_validator

from services.membership.applications.domain.application import (
    ApplicationKind,
    Clerk,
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
from services.membership.register.domain.mandate import check_person_can_sign_in
from services.membership.register.domain.particulars import Particulars
from services.membership.register.errors import ParticularsNotValid
from shared.contracts.base import SectorKey
from shared.http.errors.validation import KNOWN_SECTORS
from shared.http.responses.views import (
    LONG_AGO,
    SUBJECT,
    URL,
    BasisOut,
    SubjectOut,
    View,
    request_example,
    response_example,
)
from shared.http.responses.withheld_actions import WithheldActions
from shared.http.strict import (
    Body,
    Choice,
    Day,
    Email,
    Flag,
    Moment,
    PastedLine,
    Prose,
    SingleLine,
    SubjectBody,
)
from shared.kernel.actor import Issuer, Scope, Subject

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
    "applicant": {**SUBJECT},
    "clerk": None,
    "paper": None,
    "member_id": None,
    "missing": [],
    "last_requested": [],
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
    """The details of an organization: names, sectors, legal representative and contact details."""

    legal_name_zh: Annotated[SingleLine, NAME]
    legal_name_en: Annotated[
        SingleLine | None, NAME, Field(description="Defaults to the Chinese name.")
    ] = None
    sectors: Annotated[list[SectorKey], Field(min_length=1, max_length=50), KNOWN_SECTORS]
    legal_representative: Annotated[SingleLine, NAME]
    contact_email: Email
    contact_phone: Annotated[SingleLine | None, PHONE] = None
    group: Annotated[
        SingleLine | None,
        NAME,
        Field(description="The corporate group that the organization has disclosed, if any."),
    ] = None

    def checked(self) -> Particulars:
        """Validate the details and convert them to a domain object. Raises ``ParticularsNotValid``."""
        english: dict[str, Any] = {"legal_name_en": self.legal_name_en or self.legal_name_zh}
        try:
            return Particulars.checked(**self.model_dump() | english)
        except ParticularsNotValid as error:
            # An omitted English name is a copy of the Chinese one, so its errors would be duplicates.
            problems = [
                problem
                for problem in error.problems
                if self.legal_name_en or problem.field not in english
            ]
            raise ParticularsNotValid(problems, within="/particulars") from None


class EntrustedMandateIn(Body):
    """A mandate that authorizes a person to sign the instrument of accession for the unit. `valid_until` is
    exclusive.
    """

    model_config = request_example(
        {"name": "李敏", "subject": {"sub": "li.min"}, "valid_from": LONG_AGO}
    )

    name: SingleLine
    subject: SubjectBody
    valid_from: Moment
    valid_until: Moment | None = None

    def entrusted(self, issuer: Issuer) -> EntrustedMandate:
        """Convert the signing mandate to a domain object."""
        subject = account_of(self.subject, issuer)
        return EntrustedMandate(self.name, subject, self.valid_from, self.valid_until)


class ClerkIn(Body):
    """The mandate that an instrument of accession on paper gives the applicant's account."""

    name: Annotated[SingleLine, NAME, Field(description="The applicant's name.")]
    scopes: Annotated[list[Choice[Scope]], Field(min_length=1, max_length=4)]

    def clerk(self) -> Clerk:
        return Clerk(self.name, frozenset([Scope.ALL] if Scope.ALL in self.scopes else self.scopes))


class ResubmitApplication(Body):
    """The completed details with which a returned application is resubmitted."""

    model_config = request_example(_COMPLETED)

    particulars: ParticularsIn
    legal_representative_subject: Annotated[
        SubjectBody | None,
        Field(
            description="The legal representative's account. Defaults to the applicant, unless `clerk` is set."
        ),
    ] = None
    clerk: Annotated[
        ClerkIn | None,
        Field(
            description="Set this if the applicant is not the legal representative, and the instrument of accession will be signed on paper. The legal representative then needs no account. The printed instrument names this mandate."
        ),
    ] = None
    accepts_rules: Flag
    remark: Annotated[
        Prose | None,
        Field(description="A note for the registrar, such as why an item is missing."),
    ] = None

    def representative_subject(self, issuer: Issuer, applicant: Subject) -> Subject:
        """Return the legal representative's account: the given one, none for a clerk, or else the applicant's."""
        if self.legal_representative_subject or self.clerk:
            return account_of(self.legal_representative_subject, issuer)
        return applicant


def account_of(account: SubjectBody | None, issuer: Issuer) -> Subject:
    """Convert a person's account to a subject, whose ``sub`` is empty if there is no account.

    The API shows that empty ``sub``, because an application's ``legal_representative_subject`` is never null.
    """
    if account is None:
        return issuer.subject("")

    subject = account.within(issuer)
    check_person_can_sign_in(subject, issuer)
    return subject


class SubmitApplication(ResubmitApplication):
    """An organization's application for membership (Art. 28)."""

    model_config = request_example({"identifier": "91110108QTY458N227", **_COMPLETED})

    identifier: Annotated[
        PastedLine, IDENTIFIER, Field(description="Unified social credit code, 18 characters.")
    ]
    entrusted: list[EntrustedMandateIn] = Field(default_factory=list, max_length=20)

    @model_validator(mode="after")
    def _signatories_need_an_account(self) -> Self:
        if self.entrusted and self.clerk and not self.legal_representative_subject:
            raise ValueError("`entrusted` signs online, which needs `legal_representative_subject`")
        return self


class NameSuccessor(Body):
    """The new legal representative of an applying organization.

    The name and the account change together; otherwise the previous representative would act under the new name.
    """

    model_config = request_example(
        {"legal_representative": "王强", "subject": {"sub": "wang.qiang"}}
    )

    legal_representative: SingleLine
    subject: Annotated[
        SubjectBody | None,
        Field(description="Null if the successor has no account, and signs on paper."),
    ]


class ReturnApplication(Body):
    """The missing items that the applicant must supply before resubmitting the application."""

    model_config = request_example({"missing": ["Proof of the legal representative"]})

    missing: Annotated[list[SingleLine], Field(min_length=1, max_length=50)]


class ApproveApplication(Body):
    """Options for approving an application. Required only if another unit has the same name as the applicant."""

    model_config = request_example({"name_confirmed": False})

    name_confirmed: NameConfirmed = False


class RefuseApplication(Body):
    """The lawful ground (Art. 28) and the reasons for refusing an application."""

    model_config = request_example(
        {"ground": "not_a_practitioner", "reasons": "Runs no Internet business."}
    )

    ground: Annotated[
        str,
        Field(
            max_length=80,
            description="One of the two lawful grounds for refusal.",
            json_schema_extra={"enum": [ground.value for ground in RefusalGround]},
        ),
    ]
    reasons: Prose


class CloseApplication(Body):
    """The reasons for closing an application that the unit did not authorize, or that was approved by mistake."""

    model_config = request_example({"reasons": "该单位来函称未委托申请人。"})

    reasons: Prose
    approved_by_mistake: Annotated[
        Flag,
        Field(
            description="Set to true if the approval was a mistake. The application must have the status `approved`."
        ),
    ] = False


class SubmitPaper(Body):
    """How the applicant has sent the signed and stamped instrument of accession."""

    model_config = request_example({"document_id": None})

    document_id: Annotated[
        SingleLine | None,
        Field(
            description="The application's document that is the copy, or null if the paper was posted."
        ),
    ]


class ReturnPaper(Body):
    """Why another copy of the instrument of accession is needed. The applicant can read this."""

    model_config = request_example({"reasons": "加入书未加盖公章。"})

    reasons: Prose


class RecordPaper(Body):
    """What the signed and stamped instrument of accession says."""

    model_config = request_example(
        {"signed_on": "2026-03-10", "clerk": {"name": "李敏", "scopes": ["circulars"]}}
    )

    signed_on: Annotated[Day, Field(description="The date on the paper.")]
    clerk: Annotated[
        ClerkIn | None,
        Field(
            description="The mandate that the paper gives the applicant, or null if it names none."
        ),
    ]


class ClerkOut(View):
    """The mandate that an instrument of accession on paper gives the applicant's account."""

    name: str
    scopes: list[Scope]


class PaperOut(View):
    """The progress of an instrument of accession on paper."""

    sent_at: Annotated[
        datetime | None,
        Field(
            description="When the applicant uploaded or posted it. `signature_due_on` then no longer applies."
        ),
    ]
    document_id: Annotated[
        str | None, Field(description="The uploaded copy. Null if the paper was posted.")
    ]
    due_on: Annotated[date | None, Field(description="The registrars' deadline for recording it.")]
    returned_because: Annotated[
        str | None, Field(description="Why a registrar has asked for another copy.")
    ]
    signed_on: Annotated[
        date | None,
        Field(
            description="The date on the paper, once it is recorded. The membership begins at the application's `signed_at`."
        ),
    ]


class ParticularsOut(View):
    """The details of an organization: names, sectors, legal representative and contact details."""

    legal_name_zh: str
    legal_name_en: str
    sectors: list[SectorKey]
    legal_representative: str
    contact_email: str
    contact_phone: str | None
    group: str | None
    unreachable: bool

    @classmethod
    def of(cls, particulars: Particulars) -> ParticularsOut:
        return cls.from_row(particulars, sectors=list(particulars.sectors))


class EntrustedMandateOut(View):
    """A mandate that authorizes a person to sign the instrument of accession. `valid_until` is exclusive."""

    name: str
    subject: SubjectOut
    valid_from: datetime
    valid_until: datetime | None


class SignedTextOut(View):
    """The version of the convention that a unit signed. `text_digest` equals the `digest` of that version."""

    convention_version: int
    text_digest: str

    @classmethod
    def of(cls, signed: SignedText | None) -> SignedTextOut | None:
        """Build the response model, or return None if no signed text was recorded."""
        return cls.from_row(signed) if signed else None


class EarlierRefusalOut(View):
    """A previous refusal of the application, which was later corrected or revoked."""

    ground: str | None
    reasons: str | None
    decided_at: datetime | None
    replaced_at: datetime
    taken_back_because: str | None


class ApplicationOut(View):
    """A membership application, as shown to its parties and to registrars."""

    model_config = response_example(_APPLICATION)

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
    legal_representative_subject: Annotated[
        SubjectOut,
        Field(
            description="Its `sub` is empty if the legal representative has no account, and signs on paper."
        ),
    ]
    accepts_rules: bool
    remark: str | None
    entrusted: Annotated[
        list[EntrustedMandateOut],
        Field(description="The people authorized to sign the instrument of accession."),
    ]
    member_id: str | None
    missing: Annotated[
        list[str], Field(description="What the applicant must add, while the status is `returned`.")
    ]
    last_requested: Annotated[
        list[str],
        Field(description="What the registrar asked for when the application was last returned."),
    ]
    ground: RefusalGround | None
    reasons: str | None
    review_due_on: date
    review_overdue: bool
    review_basis: BasisOut
    decided_at: datetime | None
    decided_by: Annotated[
        SubjectOut | None,
        Field(description="The registrar who made the decision. Shown only to registrars."),
    ]
    signed_at: datetime | None
    signed_text: SignedTextOut | None
    signature_due_on: Annotated[
        date | None,
        Field(
            description="The deadline for signing. An approved application that is not signed by this date is closed."
        ),
    ]
    closed_because: ClosingReason | None
    former_membership: Annotated[
        MembershipRecordOut | None,
        Field(
            description="The membership history of a returning unit. Shown only to registrars; null in lists."
        ),
    ]
    formerly_used_by: Annotated[
        list[str] | None,
        Field(
            description="The ids of the units that had this identifier before it was corrected. Shown only to registrars, and not in the response to an action."
        ),
    ]
    other_applications: Annotated[
        list[str] | None,
        Field(
            description="The ids of the other applications in progress for the same organization. Shown only to registrars, and not in the response to an action."
        ),
    ]
    created_at: datetime
    updated_at: datetime
    earlier_refusals: list[EarlierRefusalOut]
    applicant: Annotated[
        SubjectOut, Field(description="The account that submitted the application.")
    ]
    clerk: Annotated[
        ClerkOut | None,
        Field(
            description="The applicant's mandate for an instrument on paper: as applied for, and later as recorded."
        ),
    ]
    paper: Annotated[
        PaperOut | None, Field(description="Null until an instrument on paper is sent or recorded.")
    ]
    approved_by_mistake: Annotated[
        bool,
        Field(
            description="True if the application was closed because it had been approved by mistake. `closed_because` is then `not_authorised`, but says nothing about the applicant."
        ),
    ] = False
