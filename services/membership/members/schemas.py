"""Request and response models of members, their particulars and extras."""

from collections.abc import Iterable, Mapping
from datetime import date, datetime
from typing import Annotated, Any, Literal, Self

from pydantic import AfterValidator, Field, JsonValue
from pydantic_core import PydanticCustomError

from services.membership.members.domain.extras import KNOWN, SEEN_BY_UNIT, is_own_name
from services.membership.register.domain.particulars import check_name, check_phone
from services.membership.register.domain.period import AccessionBasis, Ending, EndingOutcome
from services.membership.register.domain.rules import MembershipStatus, checked_identifier
from services.membership.register.errors import ParticularsNotValid, Problem
from shared.contracts.base import SectorKey
from shared.http.paging import Page
from shared.http.strict import Body, Day, Email, Flag, Line, Prose
from shared.http.validation import KNOWN_SECTORS, Rule
from shared.http.views import LONG_AGO, MEMBER_ID, URL, View, sent, shown
from shared.http.withheld import WithheldActions


class ExtraOut(View):
    """A column that the office has named itself, and what it says about the unit."""

    column: str
    text: str


class ExtrasOut(View):
    """What the office's own list says besides the register.

    Registrars and secretaries see all of it. The unit sees its contact person, its address and its function.
    """

    contact_person: str | None
    postal_address: str | None
    function: Annotated[str | None, Field(description="In the association, such as 理事.")]
    remark: str | None
    others: list[ExtraOut]

    @classmethod
    def of(cls, texts: Mapping[str, str] | None, *, is_officer: bool) -> Self:
        """What an officer or the unit sees of ``texts``."""
        seen = {n: text for n, text in (texts or {}).items() if is_officer or n in SEEN_BY_UNIT}
        others = [ExtraOut(column=n, text=seen[n]) for n in sorted(seen) if n not in KNOWN]
        return cls(**{name: seen.get(name) for name in KNOWN}, others=others)


def _own(name: str) -> str:
    if not is_own_name(name):
        raise PydanticCustomError("column_taken", "The register has this column, or it is no name")
    return name


class OwnColumn(Body):
    """A column that the office has named itself, and what it says about the unit. Without a text it is deleted."""

    column: Annotated[Line, AfterValidator(_own)]
    text: Prose | None = None


def _each_once(others: list[OwnColumn]) -> list[OwnColumn]:
    if len({one.column for one in others}) < len(others):
        raise PydanticCustomError("repeated_item", "Name each column only once")
    return others


class ReplaceExtras(Body):
    """All that the office's own list says about a unit besides the register."""

    model_config = sent(
        {
            "contact_person": "王芳",
            "postal_address": "北京市海淀区示例路 1 号，100080",
            "function": "理事",
            "remark": None,
            "others": [{"column": "微信", "text": "example"}],
        }
    )

    contact_person: Prose | None
    postal_address: Prose | None
    function: Prose | None
    remark: Prose | None
    others: Annotated[list[OwnColumn], Field(max_length=100), AfterValidator(_each_once)] = Field(
        default_factory=list
    )

    def texts(self) -> dict[str, str | None]:
        """By the names of their columns."""
        known = {name: getattr(self, name) for name in KNOWN}
        return known | {one.column: one.text for one in self.others}


def _refuse(problems: Iterable[Problem]) -> None:
    if found := list(problems):
        raise ParticularsNotValid(found)


IDENTIFIER = Rule(lambda text, _: checked_identifier(text, ""))
NAME = Rule(lambda text, _: _refuse(check_name("", text)))
PHONE = Rule(lambda text, _: _refuse(check_phone("", text)))

PERIOD_ID = "per_019a0c5f3b7e7c4d8a21f0e5d6c7b8aa"

_NAMES: dict[str, JsonValue] = {
    "legal_name_zh": "北京示例网络科技有限公司",
    "legal_name_en": "Beijing Example Network Technology Co., Ltd.",
    "sectors": ["application_service"],
}
_MEMBER: dict[str, JsonValue] = {
    "id": MEMBER_ID,
    "object": "member",
    "version": 2,
    "url": f"{URL}/members/{MEMBER_ID}",
    "status": "member",
    "allowed_actions": [],
    "identifier": "91110108QTY458N227",
    **_NAMES,
    "group": None,
    "member_since": "2026-03-10",
    "ceased_on": None,
    "contact": None,
    "details": None,
    "created_at": LONG_AGO,
    "updated_at": LONG_AGO,
    "extras": None,
}
_HISTORY: dict[str, JsonValue] = {
    "object": "member_history",
    "member_id": MEMBER_ID,
    "names": [{"valid_from": "2026-03-10", "register_version": 1, **_NAMES}],
    "periods": [{"id": PERIOD_ID, "opened_on": "2026-03-10", "ended_on": None}],
    "took_over": None,
}
_EVIDENCE = "市监登字〔2026〕第 118 号"


NameConfirmed = Annotated[
    Flag, Field(description="Another unit has this name, and the two are different units.")
]


def _absent() -> Any:
    """The default of a field that was not sent. The field does not accept ``null``."""


class PublicPeriodOut(View):
    """A membership period."""

    id: str
    opened_on: date
    ended_on: date | None


class EndingGroundOut(View):
    """The reason for an ending."""

    successor_member_id: Annotated[
        str | None, Field(description="The member into which the unit merged.")
    ]
    dissolved_on: Annotated[
        date | None, Field(description="The day on which the unit ceased to exist.")
    ]
    evidence: Annotated[
        str | None, Field(description="The reference of the official act. Only for the registrar.")
    ]


class PeriodOut(PublicPeriodOut, EndingGroundOut):
    """A membership period and how it ended. Only the member and the registrar see this."""

    basis: AccessionBasis
    ending: Ending | None
    ending_id: Annotated[str | None, Field(description="See `/v1/endings/{id}`.")] = None
    ground_case_id: str | None


class AnnouncedEndingOut(EndingGroundOut):
    """An ending that takes effect on a later day.

    While `is_unconfirmed` is true, it waits for a registrar: `/v1/endings/{id}`.
    """

    id: str
    is_unconfirmed: bool
    kind: Ending
    effective_on: date
    effective_at: datetime


class SettledEndingOut(EndingGroundOut):
    """An announced ending that has no effect, and why.

    `moot`: another ending took effect first, which `ended_by` and `ended_on` describe. `lapsed`:
    the successor ceased before the merger. A cancellation is `retracted` while it waits for its case.
    """

    kind: Ending
    effective_on: date
    outcome: EndingOutcome
    ended_by: Ending | None
    ended_on: date | None
    case_id: str | None
    decision_number: str | None


class MembershipRecordOut(View):
    """All periods of a unit, and all announced endings that have no effect."""

    periods: list[PeriodOut]
    settled_endings: list[SettledEndingOut]


class ContactOut(View):
    """How to reach a unit. Only the member itself and the registrar see this.

    The legal representative and the e-mail address are empty texts if an imported list had none.
    """

    legal_representative: str
    contact_email: str
    contact_phone: str | None
    unreachable: Annotated[
        bool, Field(description="A registrar has set it, or one of the next three is true.")
    ]
    email_refused: Annotated[bool, Field(description="The contact address does not exist.")]
    post_returned: Annotated[bool, Field(description="A letter to the unit came back.")]
    mandates_ended: Annotated[
        bool, Field(description="The last mandate for all matters has ended.")
    ]


class CorrectionOut(View):
    """What a registrar wants to put right in the entry of a unit. Null: that is right already."""

    identifier: str | None
    member_since: date | None
    identifier_confirmed: Annotated[
        bool, Field(description="The code is right, even if its check digit is wrong.")
    ]
    exchanged_with: Annotated[
        str | None,
        Field(description="The member that has `identifier`, and gets that of this unit."),
    ] = None
    evidence: str


class MemberDetailsOut(MembershipRecordOut):
    """Fields that only the member itself and the registrar see."""

    announced_endings: list[AnnouncedEndingOut]
    former_identifiers: list[str]
    awaited_correction: Annotated[
        CorrectionOut | None,
        Field(description="What waits for the agreement of another registrar."),
    ]
    not_handed_over_by: Annotated[
        str | None,
        Field(
            description="Who still has the mandate of the legal representative, although the register names another person."
        ),
    ] = None


class MemberOut(View):
    """A unit on the register. The public fields do not say why a unit ceased."""

    model_config = shown(_MEMBER)

    id: str
    object: Literal["member"] = "member"
    version: int
    url: str
    status: MembershipStatus
    allowed_actions: Annotated[
        list[str],
        Field(description="The actions that the caller can take now. Always empty in lists."),
    ]
    withheld_actions: WithheldActions = ()
    identifier: str
    legal_name_zh: str
    legal_name_en: str
    sectors: list[SectorKey]
    group: str | None
    member_since: date
    ceased_on: date | None
    contact: ContactOut | None
    details: Annotated[MemberDetailsOut | None, Field(description="Always null in lists.")]
    created_at: datetime
    updated_at: datetime
    extras: ExtrasOut | None


class MembersOut(Page[MemberOut]):
    """A page of units, and the number of all units that match."""

    total: int


class ChangeParticulars(Body):
    """The new values, and the day from which they are valid (default: today).

    Only the registrar can set ``post_returned`` and ``unreachable``, where false also ends the present causes. The contact person and the postal address change at once, and have no history.
    """

    model_config = sent({"legal_name_zh": "北京新名网络科技有限公司", "valid_from": "2026-11-01"})

    valid_from: Day | None = None
    legal_name_zh: Annotated[Line, NAME] = Field(default_factory=_absent)
    legal_name_en: Annotated[Line, NAME] = Field(default_factory=_absent)
    sectors: Annotated[list[SectorKey], Field(min_length=1, max_length=50), KNOWN_SECTORS] = Field(
        default_factory=_absent
    )
    legal_representative: Annotated[Line, NAME] = Field(default_factory=_absent)
    contact_email: Email = Field(default_factory=_absent)
    contact_phone: Annotated[Line | None, PHONE] = None
    contact_person: Prose | None = None
    postal_address: Prose | None = None
    group: Annotated[Line | None, NAME] = None
    unreachable: Flag = Field(default_factory=_absent)
    post_returned: Flag = Field(default_factory=_absent)
    name_confirmed: NameConfirmed = False


class TakeoverOut(View):
    """A unit that merged into this one."""

    member_id: str
    legal_name_zh: str
    legal_name_en: str
    on: date
    register_version: int


class HistoryEntryOut(View):
    """The names and sectors of a unit from a day on."""

    valid_from: date
    register_version: int
    legal_name_zh: str
    legal_name_en: str
    sectors: list[SectorKey]


class MemberHistoryOut(View):
    """The names and periods of a unit. Only the unit itself and the registrar see why a period ended."""

    model_config = shown(_HISTORY)

    object: Literal["member_history"] = "member_history"
    member_id: str
    names: list[HistoryEntryOut]
    periods: list[PeriodOut] | list[PublicPeriodOut]
    took_over: Annotated[
        list[TakeoverOut] | None,
        Field(
            description="The units that merged into this one. Only for the member and the registrar."
        ),
    ]
