"""Request bodies and responses for the founding of the convention."""

from datetime import date, datetime
from typing import Annotated, Literal, Self

from pydantic import Field, ValidationError, model_validator

from services.amendments.founding.domain.founding import MOST_UNITS, Founding, InitiatingUnit
from services.amendments.founding.domain.lifecycle import FoundingStatus
from shared.contracts.base import SectorKey
from shared.http.strict import (
    COPIED_LINES,
    AddedBody,
    Body,
    Copied,
    Email,
    Line,
    LongProse,
    SubjectBody,
)
from shared.http.views import BasisOut, SubjectOut, View, sent
from shared.kernel.actor import Actor, Issuer, Role
from shared.kernel.credit_code import normalised


class InitiatingUnitIn(Body):
    """A unit that founds the convention: its data for the register of members, and the people who may sign for it."""

    legal_name_zh: Line
    legal_name_en: Annotated[Line | None, Field(description="By default, the Chinese name.")] = None
    identifier: Annotated[Copied, Field(description="The unified social credit code.")]
    sectors: Annotated[list[SectorKey], Field(min_length=1, max_length=50)]
    legal_representative: Annotated[Line, Field(description="The person's name.")]
    legal_representative_subject: SubjectBody
    entrusted_subject: SubjectBody | None = None
    contact_email: Email

    def unit(self, issuer: Issuer) -> InitiatingUnit:
        """The unit as a domain object. ``issuer``: the default issuer of the representatives' subjects."""
        entrusted = self.entrusted_subject
        return InitiatingUnit(
            normalised(self.identifier),
            {
                "legal_name_zh": self.legal_name_zh,
                "legal_name_en": self.legal_name_en or self.legal_name_zh,
                "sectors": sorted(set(self.sectors)),
                "legal_representative": self.legal_representative,
                "contact_email": self.contact_email,
            },
            self.legal_representative_subject.within(issuer),
            None if entrusted is None else entrusted.within(issuer),
        )


class NameInitiatingUnits(Body):
    """All units that found the convention: in `units`, in `table`, or some in each."""

    model_config = sent(
        {
            "units": [
                {
                    "legal_name_zh": "北京示例网络科技有限公司",
                    "legal_name_en": "Beijing Example Network Technology Co., Ltd.",
                    "identifier": "91110108QTY458N227",
                    "sectors": ["application_service"],
                    "legal_representative": "张磊",
                    "legal_representative_subject": {"sub": "zhang.lei"},
                    "contact_email": "liaison@unit.example",
                }
            ]
        }
    )

    table: Annotated[
        Annotated[LongProse, COPIED_LINES] | None,
        Field(
            description="Rows with the column names of a member list, separated by tabs or commas. The legal representatives "
            "sign in with `representative_email`, or else with `contact_email`. Only where people sign in by e-mail, and in trials."
        ),
    ] = None
    units: Annotated[
        list[InitiatingUnitIn], Field(default_factory=list, min_length=1, max_length=MOST_UNITS)
    ]

    @model_validator(mode="after")
    def _has_units(self) -> Self:
        if self.table is None and not self.units:
            raise ValidationError.from_exception_data(
                "units", [{"type": "missing", "loc": ("units",), "input": None}]
            )
        return self

    def initiating_units(self, issuer: Issuer) -> list[InitiatingUnit]:
        """The units as domain objects, in order. ``issuer``: the default issuer of the representatives' subjects."""
        return [unit.unit(issuer) for unit in self.units]


class SignConvention(AddedBody):
    """What you have read, as in `GET /v1/convention`. If it has changed since, you do not sign."""

    model_config = sent({"text_digest": "0" * 64, "rulebook_version": 2})

    text_digest: Line | None = None
    rulebook_version: Annotated[int | None, Field(strict=True, ge=0, lt=2**31)] = None


class NamedUnitOut(View):
    """A unit as it was named. If you name it so again, it counts as unchanged."""

    legal_name_zh: str
    legal_name_en: str
    identifier: str
    sectors: list[str]
    legal_representative: str
    legal_representative_subject: SubjectOut
    entrusted_subject: SubjectOut | None
    contact_email: str

    @classmethod
    def of(cls, unit: InitiatingUnit) -> "NamedUnitOut":
        """The view of ``unit``."""
        return cls.model_validate(
            {
                **unit.particulars,
                "identifier": unit.identifier,
                "legal_representative_subject": SubjectOut.of(unit.legal_representative),
                "entrusted_subject": unit.entrusted and SubjectOut.of(unit.entrusted),
            }
        )


class InitiatingUnitOut(View):
    """An initiating unit. `signed_at` is null if it has not signed yet.

    `has_lost_sector`: a new text lacks one of its sectors, so it must be named again. `emails`: where it is asked to sign; only
    the secretary sees them, and the `particulars`.
    """

    legal_name_zh: str
    legal_name_en: str
    signed_at: datetime | None
    has_lost_sector: bool
    emails: list[str]
    particulars: NamedUnitOut | None


class FoundingOut(View):
    """The founding of the convention.

    `publish_by` is the last day for the publication. `is_late` is true if the convention was published later, or is still
    unpublished after this day.
    """

    object: Literal["founding"] = "founding"
    version: int
    status: FoundingStatus
    allowed_actions: list[str]
    text_digest: str
    units: list[InitiatingUnitOut]
    valid_at: datetime | None
    valid_on: date | None
    publish_by: date | None
    publish_basis: BasisOut | None
    published_at: datetime | None
    published_on: date | None
    is_late: bool
    created_at: datetime
    updated_at: datetime

    @classmethod
    def of(cls, founding: Founding, actor: Actor, today: date) -> "FoundingOut":
        """The view that ``actor`` has on ``today``."""
        return cls(
            version=founding.version,
            status=founding.status,
            allowed_actions=founding.open_to(actor),
            text_digest=founding.text_digest,
            units=[
                InitiatingUnitOut(
                    legal_name_zh=str(unit.particulars["legal_name_zh"]),
                    legal_name_en=str(unit.particulars["legal_name_en"]),
                    signed_at=unit.signed_at,
                    has_lost_sector=unit.has_lost_sector,
                    emails=unit.signs_at if actor.has(Role.SECRETARY) else [],
                    particulars=NamedUnitOut.of(unit) if actor.has(Role.SECRETARY) else None,
                )
                for unit in founding.units
            ],
            valid_at=founding.valid_at,
            valid_on=founding.valid_on,
            publish_by=founding.publish_by,
            publish_basis=None if founding.basis is None else BasisOut.of(founding.basis),
            published_at=founding.published_at,
            published_on=founding.published_on,
            is_late=founding.is_late(today),
            created_at=founding.named_at,
            updated_at=founding.updated_at,
        )
