"""Request and response models for members, their details and their extra fields."""

from collections.abc import Iterable, Mapping
from datetime import date, datetime
from typing import Annotated, Any, Literal, Self

from pydantic import AfterValidator, Field, JsonValue
from pydantic_core import PydanticCustomError

from services.membership.members.domain.extras import (
    BUILTIN_EXTRAS,
    UNIT_VISIBLE_EXTRAS,
    is_valid_custom_column,
)
from services.membership.register.domain.particulars import check_name, check_phone
from services.membership.register.domain.period import AccessionBasis, Ending, EndingOutcome
from services.membership.register.domain.rules import MembershipStatus, checked_identifier
from services.membership.register.errors import ParticularsNotValid
from shared.contracts.base import SectorKey
from shared.http.errors.validation import KNOWN_SECTORS, BodyFieldRule
from shared.http.lists.paging import Page
from shared.http.responses.views import (
    LONG_AGO,
    MEMBER_ID,
    URL,
    View,
    request_example,
    response_example,
)
from shared.http.responses.withheld_actions import WithheldActions
from shared.http.strict import Body, Day, Email, Flag, Prose, SingleLine
from shared.kernel.problem import FieldProblem
from shared.kernel.text import POSTCODE_COLUMNS


class ExtraOut(View):
    """A custom column defined by the association, with its value for a unit."""

    column: str
    text: str


class ExtrasOut(View):
    """Additional fields that the association stores about a unit, outside the member register.

    Registrars and secretaries see all of them. The unit sees its contact person, postal address and position
    (`function`).
    """

    contact_person: str | None
    postal_address: str | None
    function: Annotated[
        str | None,
        Field(description="The unit's position in the association, such as 理事 (council member)."),
    ]
    remark: str | None
    others: list[ExtraOut]

    @classmethod
    def of(cls, texts: Mapping[str, str] | None, *, is_officer: bool) -> Self:
        """Build the response from a unit's extra fields, omitting those that the caller may not see."""
        visible = {
            name: text
            for name, text in (texts or {}).items()
            if is_officer or name in UNIT_VISIBLE_EXTRAS
        }
        others = [
            ExtraOut(column=name, text=visible[name])
            for name in sorted(visible)
            if name not in BUILTIN_EXTRAS
        ]
        return cls(**{name: visible.get(name) for name in BUILTIN_EXTRAS}, others=others)


def _check_custom_column(name: str) -> str:
    if not is_valid_custom_column(name):
        raise PydanticCustomError(
            "column_taken", "The register already has this column, or the name is not valid"
        )
    return name


class OwnColumn(Body):
    """A custom column defined by the association, with its value for a unit. Omit `text` to delete the value."""

    column: Annotated[SingleLine, AfterValidator(_check_custom_column)]
    text: Prose | None = None


def _check_unique_columns(others: list[OwnColumn]) -> list[OwnColumn]:
    if len({custom.column for custom in others}) < len(others):
        raise PydanticCustomError("repeated_item", "Name each column only once")
    return others


class ReplaceExtras(Body):
    """The complete new set of a unit's extra fields, which the association stores outside the member register."""

    model_config = request_example(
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
    others: Annotated[
        list[OwnColumn], Field(max_length=100), AfterValidator(_check_unique_columns)
    ] = Field(default_factory=list)

    def texts(self) -> dict[str, str | None]:
        """Return the values of all built-in and custom extra fields, keyed by column name."""
        builtin = {name: getattr(self, name) for name in BUILTIN_EXTRAS}
        return builtin | {custom.column: custom.text for custom in self.others}


def _raise_if_problems(problems: Iterable[FieldProblem]) -> None:
    if problem_list := list(problems):
        raise ParticularsNotValid(problem_list)


IDENTIFIER = BodyFieldRule(lambda text, _: checked_identifier(text, ""))
NAME = BodyFieldRule(lambda text, _: _raise_if_problems(check_name("", text)))
PHONE = BodyFieldRule(lambda text, _: _raise_if_problems(check_phone("", text)))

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


NameConfirmed = Annotated[
    Flag,
    Field(
        description="Set to true to confirm that another unit with the same name is a different organization."
    ),
]

IsNameCorrection = Annotated[
    bool,
    Field(
        description="True if a registrar corrected a misspelled name, and the unit was not renamed."
    ),
]


def _absent() -> Any:
    """Provide the default for a field that may be omitted but does not accept ``null``."""


class PublicPeriodOut(View):
    """A period during which a unit was or is a member."""

    id: str
    opened_on: date
    ended_on: date | None


class EndingGroundOut(View):
    """The circumstances of a membership's termination."""

    successor_member_id: Annotated[
        str | None, Field(description="The member into which the unit merged.")
    ]
    dissolved_on: Annotated[
        date | None, Field(description="The date on which the unit ceased to exist.")
    ]
    evidence: Annotated[
        str | None,
        Field(
            description="A reference to the official document behind the termination. Shown only to registrars."
        ),
    ]
    entered_by_mistake: Annotated[
        bool,
        Field(
            description="True if this annuls an imported entry. Its kind is `withdrawn`, but the unit did not withdraw."
        ),
    ] = False


class PeriodOut(PublicPeriodOut, EndingGroundOut):
    """A membership period and how it ended. Shown only to the member and to registrars."""

    basis: AccessionBasis
    ending: Ending | None
    ending_id: Annotated[
        str | None,
        Field(
            description="The id of the termination that ended the period. See `/v1/endings/{id}`."
        ),
    ] = None
    ground_case_id: str | None


class AnnouncedEndingOut(EndingGroundOut):
    """A pending termination of a membership, which takes effect on a later date.

    While `is_unconfirmed` is true, it awaits a registrar's confirmation; see `/v1/endings/{id}`.
    """

    id: str
    is_unconfirmed: bool
    kind: Ending
    effective_on: date
    effective_at: datetime


class SettledEndingOut(EndingGroundOut):
    """An announced termination of a membership that has no effect. `outcome` gives the reason.

    - `moot`: another termination, described by `ended_by` and `ended_on`, took effect first.
    - `lapsed`: the successor's membership ended before the merger.
    - `retracted`: also used for a cancellation that is suspended while its case is pending.
    """

    kind: Ending
    effective_on: date
    outcome: EndingOutcome
    ended_by: Ending | None
    ended_on: date | None
    case_id: str | None
    decision_number: str | None


class MembershipRecordOut(View):
    """A unit's membership history: all its periods, and all announced terminations that have no effect."""

    periods: list[PeriodOut]
    settled_endings: list[SettledEndingOut]


class ContactOut(View):
    """A unit's contact details. Shown only to the member itself and to registrars. Secretaries can get the phone
    number from `GET /v1/register/phone-contacts`.

    `legal_representative` and `contact_email` are empty strings if the imported member list did not include them.
    """

    legal_representative: str
    contact_email: str
    contact_phone: str | None
    unreachable: Annotated[
        bool,
        Field(
            description="True if a registrar has marked the unit as unreachable, or if `email_refused`, `post_returned` or `mandates_ended` is true."
        ),
    ]
    email_refused: Annotated[
        bool, Field(description="True if the contact e-mail address does not exist.")
    ]
    post_returned: Annotated[
        bool, Field(description="True if a letter to the unit was returned undelivered.")
    ]
    mandates_ended: Annotated[
        bool, Field(description="True if the unit's last mandate for all matters has ended.")
    ]


class CorrectionOut(View):
    """A correction to a unit's register entry, proposed by a registrar. Null fields remain unchanged."""

    identifier: str | None
    member_since: date | None
    identifier_confirmed: Annotated[
        bool,
        Field(
            description="True if the identifier is confirmed as correct even if its check digit is wrong."
        ),
    ]
    exchanged_with: Annotated[
        str | None,
        Field(
            description="The id of the member that currently has `identifier`. The two units swap identifiers."
        ),
    ] = None
    evidence: str


class SuccessionOut(View):
    """The register names `successor` as the legal representative, but `predecessor` holds that mandate."""

    predecessor: str
    successor: str
    effective_on: Annotated[
        date, Field(description="The day of a scheduled change. Today if it is in effect.")
    ]


class ScheduledChangeOut(View):
    """A change of a member's details that takes effect on a later day."""

    effective_on: date
    values: Annotated[
        dict[str, str | list[str] | bool | None],
        Field(description="The new values, by their names in `PATCH /v1/members/{member_id}`."),
    ]


class MemberDetailsOut(MembershipRecordOut):
    """The non-public details of a member. Shown only to the member itself and to registrars."""

    announced_endings: list[AnnouncedEndingOut]
    former_identifiers: list[str]
    awaited_correction: Annotated[
        CorrectionOut | None,
        Field(description="The correction that is pending a second registrar's approval, if any."),
    ]
    not_handed_over_by: Annotated[
        str | None,
        Field(
            description="The name of the person who still holds the legal representative's mandate, if the register names someone else."
        ),
    ] = None
    succession: Annotated[
        SuccessionOut | None,
        Field(
            description="A present or scheduled change of the legal representative that the mandate has not followed. A registrar settles it with `same-person` or `claim-code`."
        ),
    ] = None
    listed_as_left_at: Annotated[
        datetime | None,
        Field(
            description="When an imported list marked this current member as having left. Null once a termination is recorded, or after `departure-dismissal`. Shown only to registrars."
        ),
    ] = None
    scheduled_changes: Annotated[
        list[ScheduledChangeOut],
        Field(description="The changes of details for later days, earliest first."),
    ] = Field(default_factory=list)


class MemberOut(View):
    """A current or former member in the register. The public fields do not reveal why a membership ended."""

    model_config = response_example(_MEMBER)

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
    details: Annotated[
        MemberDetailsOut | None,
        Field(
            description="Non-public details, shown only to the member and to registrars. Always null in lists."
        ),
    ]
    created_at: datetime
    updated_at: datetime
    extras: ExtrasOut | None
    entered_by_mistake: Annotated[
        bool,
        Field(
            description="True if the unit's imported entry was annulled, so that it never was a member. Such a unit is found only by its id."
        ),
    ] = False


class MembersOut(Page[MemberOut]):
    """A page of members, with the total number of matches."""

    total: int


class ChangeParticulars(Body):
    """Changes to a member's details, and the date on which they take effect (default: today).

    Only registrars can set `post_returned` and `unreachable`. Setting `unreachable` to false also clears the current
    reasons why the unit is unreachable. The contact person and postal address change immediately.
    """

    model_config = request_example(
        {"legal_name_zh": "北京新名网络科技有限公司", "valid_from": "2026-11-01"}
    )

    valid_from: Day | None = None
    legal_name_zh: Annotated[SingleLine, NAME] = Field(default_factory=_absent)
    legal_name_en: Annotated[SingleLine, NAME] = Field(default_factory=_absent)
    sectors: Annotated[list[SectorKey], Field(min_length=1, max_length=50), KNOWN_SECTORS] = Field(
        default_factory=_absent
    )
    legal_representative: Annotated[SingleLine, NAME] = Field(default_factory=_absent)
    contact_email: Email = Field(default_factory=_absent)
    contact_phone: Annotated[SingleLine | None, PHONE] = None
    contact_person: Prose | None = None
    postal_address: Prose | None = None
    group: Annotated[SingleLine | None, NAME] = None
    unreachable: Flag = Field(default_factory=_absent)
    post_returned: Flag = Field(default_factory=_absent)
    name_confirmed: NameConfirmed = False
    is_name_correction: Annotated[
        Flag,
        Field(
            description="Set to true if the old name was misspelled and the unit has not been renamed. Later bulletins and the public history call the change a correction, and still show the old name. Only registrars can set this. It has no effect unless a name changes."
        ),
    ] = False


class TakeoverOut(View):
    """A unit that merged into this member."""

    member_id: str
    legal_name_zh: str
    legal_name_en: str
    on: date
    register_version: int


class HistoryEntryOut(View):
    """The names and sectors that a unit has from a given date."""

    valid_from: date
    register_version: int
    legal_name_zh: str
    legal_name_en: str
    sectors: list[SectorKey]
    is_name_correction: IsNameCorrection = False


class MemberHistoryOut(View):
    """A unit's names over time and its membership periods. Only the unit itself and registrars see why a period
    ended.
    """

    model_config = response_example(_HISTORY)

    object: Literal["member_history"] = "member_history"
    member_id: str
    names: list[HistoryEntryOut]
    periods: list[PeriodOut] | list[PublicPeriodOut]
    took_over: Annotated[
        list[TakeoverOut] | None,
        Field(
            description="The units that merged into this member. Shown only to the member and to registrars."
        ),
    ]


class PostalAddressOut(View):
    """A member's postal address. `postcode` is set if the association keeps it in a custom column."""

    model_config = response_example(
        {"postal_address": "北京市海淀区示例路 1 号", "postcode": "100080"}
    )

    postal_address: str | None
    postcode: str | None

    @classmethod
    def of(cls, extras: Mapping[str, str]) -> Self:
        postcodes = (text for name, text in extras.items() if name.casefold() in POSTCODE_COLUMNS)
        return cls(postal_address=extras.get("postal_address"), postcode=next(postcodes, None))
