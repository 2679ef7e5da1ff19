"""Request bodies and responses for the founding of the convention."""

from collections.abc import Sequence
from datetime import date, datetime
from typing import Annotated, Literal, Self

from pydantic import Field, ValidationError, model_validator

from services.amendments.founding.domain.founding import (
    MAX_INITIATING_UNITS,
    Founding,
    InitiatingUnit,
)
from services.amendments.founding.domain.lifecycle import FoundingStatus
from shared.contracts.base import SectorKey
from shared.http.responses.list_warnings import ListWarningOut
from shared.http.responses.views import BasisOut, SubjectOut, View, request_example
from shared.http.strict import (
    COPIED_LINES,
    Body,
    Email,
    LongProse,
    PastedLine,
    SingleLine,
    SubjectBody,
)
from shared.kernel.actor import Actor, Issuer, Role
from shared.kernel.credit_code import normalize_code
from shared.lists.doubts import Doubt


class InitiatingUnitIn(Body):
    """An organization that founds the convention: its details for the member register, and the people who may sign for
    it.
    """

    legal_name_zh: SingleLine
    legal_name_en: Annotated[
        SingleLine | None, Field(description="Defaults to the Chinese name.")
    ] = None
    identifier: Annotated[PastedLine, Field(description="The unified social credit code.")]
    sectors: Annotated[list[SectorKey], Field(min_length=1, max_length=50)]
    legal_representative: Annotated[
        SingleLine, Field(description="The name of the legal representative.")
    ]
    legal_representative_subject: SubjectBody
    entrusted_subject: SubjectBody | None = None
    contact_email: Email

    def unit(self, issuer: Issuer) -> InitiatingUnit:
        """Convert the input to an ``InitiatingUnit``. ``issuer`` is the default sign-in provider of its
        representatives.
        """
        proxy_signatory = self.entrusted_subject
        return InitiatingUnit(
            identifier=normalize_code(self.identifier),
            particulars={
                "legal_name_zh": self.legal_name_zh,
                "legal_name_en": self.legal_name_en or self.legal_name_zh,
                "sectors": sorted(set(self.sectors)),
                "legal_representative": self.legal_representative,
                "contact_email": self.contact_email,
            },
            legal_representative=self.legal_representative_subject.within(issuer),
            entrusted=None if proxy_signatory is None else proxy_signatory.within(issuer),
        )


class NameInitiatingUnits(Body):
    """The complete list of organizations that found the convention, given in `units`, in `table`, or split between
    both.
    """

    model_config = request_example(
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
            description=(
                "Tab- or comma-separated rows with the column headers of a member list. Legal representatives sign in with "
                "`representative_email`, or else with `contact_email`. Available only if users sign in by e-mail address, "
                "and in trial installations."
            )
        ),
    ] = None
    units: Annotated[
        list[InitiatingUnitIn],
        Field(default_factory=list, min_length=1, max_length=MAX_INITIATING_UNITS),
    ]

    @model_validator(mode="after")
    def _has_units(self) -> Self:
        if self.table is None and not self.units:
            raise ValidationError.from_exception_data(
                "units", [{"type": "missing", "loc": ("units",), "input": None}]
            )
        return self

    def initiating_units(self, issuer: Issuer) -> list[InitiatingUnit]:
        """Convert ``units`` to domain objects, in order. ``issuer`` is the default sign-in provider of the
        representatives.
        """
        return [unit.unit(issuer) for unit in self.units]


class SignConvention(Body):
    """The text digest and rulebook version that you have read, as returned by `GET /v1/convention`.

    The signature is rejected if either has changed since.
    """

    model_config = request_example({"text_digest": "0" * 64, "rulebook_version": 2})

    text_digest: SingleLine | None = None
    rulebook_version: Annotated[int | None, Field(strict=True, ge=0, lt=2**31)] = None


class NamedUnitOut(View):
    """The details of an initiating unit as they were submitted. If they are resubmitted as is, the unit counts as
    unchanged.
    """

    legal_name_zh: str
    legal_name_en: str
    identifier: str
    sectors: list[str]
    legal_representative: str
    legal_representative_subject: SubjectOut
    entrusted_subject: SubjectOut | None
    contact_email: str

    @classmethod
    def of(cls, unit: InitiatingUnit) -> NamedUnitOut:
        return cls.model_validate(
            {
                **unit.particulars,
                "identifier": unit.identifier,
                "legal_representative_subject": SubjectOut.of(unit.legal_representative),
                "entrusted_subject": SubjectOut.of(unit.entrusted) if unit.entrusted else None,
            }
        )


class InitiatingUnitOut(View):
    """An organization that founds the convention. `signed_at` is null if it has not signed yet.

    `has_lost_sector` is true if one of its sectors is missing from a re-imported text, so it must be listed again.
    `emails` are the addresses that receive the request to sign. Only the secretary sees `emails` and `particulars`.
    """

    legal_name_zh: str
    legal_name_en: str
    signed_at: datetime | None
    has_lost_sector: bool
    emails: list[str]
    particulars: NamedUnitOut | None


class FoundingOut(View):
    """The status of the convention's founding, with the initiating units and their signatures.

    `publish_by` is the publication deadline. `is_late` is true if the convention was published after the deadline, or
    is still unpublished after it.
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
    warnings: Annotated[
        list[ListWarningOut],
        Field(
            description="The doubts about a list that has just been submitted, such as two units with the same name. Empty in all other responses. They have no `choices`: edit the list instead."
        ),
    ]

    @classmethod
    def of(
        cls, founding: Founding, actor: Actor, today: date, doubts: Sequence[Doubt] = ()
    ) -> FoundingOut:
        """Build the response for ``actor``. Only a secretary sees the units' e-mail addresses and details."""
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
                    # A re-imported text lacks one of the unit's sectors, so the unit cannot sign for now.
                    has_lost_sector=unit.has_lost_sector,
                    emails=unit.signatory_emails if actor.has(Role.SECRETARY) else [],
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
            warnings=[
                ListWarningOut.of(doubt).model_copy(update={"choices": []}) for doubt in doubts
            ],
        )
