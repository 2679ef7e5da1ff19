"""Request and response models for published case results and their statistics."""

from datetime import date, datetime
from typing import Annotated, Literal

from pydantic import Field, StringConstraints

from services.cases.docket.domain.acts import Verdict
from services.cases.docket.domain.lifecycle import Capacity
from services.cases.docket.schemas.views import (
    DIGEST,
    LONG_AGO,
    UNIT,
    URL,
    DeadlineOut,
    extensible_enum,
)
from services.cases.results.domain.editions import WithdrawnMeasure
from services.cases.results.domain.standing import IN_FORCE, DevelopmentKind
from shared.contracts.cases import Measure
from shared.http.responses.views import View, request_example, response_example
from shared.http.routes.document_numbers import DocumentNumberOut
from shared.http.strict import Body, Int32, Prose
from shared.kernel.provisions import PROVISION_ID_PATTERN

Provision = Annotated[str, StringConstraints(pattern=PROVISION_ID_PATTERN)]


class AppliedOut(View):
    """A provision and the convention version whose wording was applied. `GET /v1/convention?version=` returns that
    wording.
    """

    provision: str
    convention_version: int


class FindingOut(View):
    """The finding on one allegation: the provision concerned, and whether a breach was established."""

    provision: str
    is_breach: bool


class DevelopmentOut(View):
    """A fact of the case that qualifies an edition today, with the day on which it happened or will happen.

    | `kind` | meaning |
    | --- | --- |
    | `set_aside`, `changed` | A later ruling has cleared the member, or has changed the findings or the measure |
    | `moot` | The cancellation has no effect, because the membership has ended in another way |
    | `took_effect` | A cancellation that was published as moot has ended the membership after all |
    | `under_appeal`, `reopened` | A review is in progress |
    | `on_hold` | The cancellation is on hold during that review, or until the ruling has reached the member |
    | `takes_effect` | The cancellation will end the membership |
    """

    kind: Annotated[str, extensible_enum("What has happened or will happen.", DevelopmentKind)]
    on: date


class IssuedOutcomeOut(View):
    """The values that the edition's fields of the same names had at its publication."""

    measure: Measure | None
    left_before_cancellation: bool
    already_expelled: bool


class ResultOut(View):
    """The published result of a violation case. `member_id` is null if no breach was established.

    An edition says what was in force when it was published. Always show `standing` or `developments` with it.
    """

    model_config = response_example(
        {
            "number": 14,
            "edition": 1,
            "object": "case_result",
            "url": f"{URL}/case-results/14",
            "verdict": "breach",
            "measure": "circular",
            "member_id": UNIT,
            "provisions": ["art_13"],
            "applied": [{"provision": "art_13", "convention_version": 1}],
            "findings": [{"provision": "art_13", "is_breach": True}],
            "text_zh": "经查，违反第十三条。",
            "text_en": "Article 13 was infringed.",
            "summary_zh": "经查，违反第十三条。",
            "summary_en": "Article 13 was infringed.",
            "left_before_cancellation": False,
            "already_expelled": False,
            "blocked_at": None,
            "document_number": None,
            "allowed_actions": [],
            "redactions": [],
            "days": 61,
            "missed_deadlines": 0,
            "published_at": LONG_AGO,
            "standing": "in_force",
            "developments": [],
            "as_issued": {
                "measure": "circular",
                "left_before_cancellation": False,
                "already_expelled": False,
            },
            "withdrawn_measure": None,
            "cleared_member_id": None,
            "is_hidden": False,
        }
    )

    number: int
    edition: Annotated[
        int,
        Field(
            description="The edition number. Greater than 1 if the result was corrected or reconsidered."
        ),
    ]
    object: Literal["case_result"] = "case_result"
    url: str
    measure: Annotated[
        Measure | None,
        Field(
            description="The sanction, if any. For `circular`, this published result serves as the circular."
        ),
    ]
    member_id: str | None
    provisions: list[str]
    applied: Annotated[
        list[AppliedOut],
        Field(
            description="The `provisions`, each with the convention version that applied to the conduct."
        ),
    ]
    findings: Annotated[
        list[FindingOut],
        Field(
            description="One finding per allegation. Empty if the case ended without a decision."
        ),
    ]
    text_zh: str
    text_en: Annotated[
        str | None, Field(description="The English translation. The Chinese text is authoritative.")
    ]
    summary_zh: Annotated[
        str, Field(description="A short summary for readers who are unfamiliar with the case.")
    ]
    summary_en: str | None
    left_before_cancellation: Annotated[
        bool,
        Field(
            description="True if there is no measure because the unit had left before its membership cancellation took effect."
        ),
    ]
    redactions: list[dict[str, str]]
    days: Annotated[
        int, Field(description="The number of days from the opening of the case to this edition.")
    ]
    missed_deadlines: Annotated[
        int, Field(description="The number of deadlines that the association missed.")
    ]
    published_at: datetime
    verdict: Annotated[
        Verdict,
        Field(
            description="The outcome. `discontinued` means that the case ended without a decision, which does not clear the unit."
        ),
    ]
    already_expelled: Annotated[
        bool,
        Field(
            description="True if there is no measure because the unit had already been expelled in another case."
        ),
    ]
    blocked_at: Annotated[
        datetime | None,
        Field(
            description="The time at which the text was blocked, if it was. `text_zh` then gives the reason."
        ),
    ]
    allowed_actions: list[Literal["blocking"]]
    document_number: DocumentNumberOut
    standing: Annotated[
        str,
        extensible_enum(
            "Where the edition stands today: the kind of the first of its `developments`, or `in_force` if it has none.",
            (IN_FORCE, *DevelopmentKind),
        ),
    ]
    developments: Annotated[list[DevelopmentOut], Field(description="The most important is first.")]
    as_issued: IssuedOutcomeOut
    withdrawn_measure: Annotated[
        WithdrawnMeasure | None,
        Field(
            description="Set if this edition clears a member that an earlier one named: the sanction that is withdrawn, or `none` if there was none."
        ),
    ]
    cleared_member_id: Annotated[
        str | None, Field(description="The member that is cleared, if it wants to be named.")
    ]
    is_hidden: Annotated[
        bool,
        Field(description="True if you get this earlier edition without its member and texts."),
    ]
    ended_on: Annotated[
        date | None,
        Field(description="The day on which the cancellation ended the membership, once it has."),
    ] = None
    upheld_on: Annotated[
        date | None,
        Field(description="The day on which a review after this edition upheld the decision."),
    ] = None


class BlockResult(Body):
    """A request to block the published text of a case result: the edition and the reasons."""

    model_config = request_example({"reasons": "文中误写了用户的个人信息。"})

    reasons: Annotated[
        Prose,
        Field(
            description="The reasons, which all members can read. Do not quote the text being blocked."
        ),
    ]
    edition: Annotated[
        Int32 | None, Field(ge=1, description="The edition to block. Defaults to all editions.")
    ] = None


class StepOut(View):
    """A step in a case: a docket entry without its content.

    Anyone who can read the entry can use `digest` to prove its content.
    """

    number: int
    action: str
    entered_at: datetime
    capacity: Capacity | None
    digest: str
    is_entered_in_error: Annotated[
        bool, Field(description="True for a recorded letter that does not count as the member's.")
    ] = False
    letter_in_error: Annotated[
        int | None, Field(description="For the step that marks such a letter: the letter's number.")
    ] = None


class OfficerOut(View):
    """The period during which an officer held a capacity (role) in a violation case."""

    capacity: Capacity
    since: datetime
    until: datetime | None


class PackOut(View):
    """The supervision pack of a violation case: all steps, deadlines and changes of officers, without contents or
    names.
    """

    model_config = response_example(
        {
            "number": 14,
            "steps": [
                {
                    "number": 1,
                    "action": "opening",
                    "entered_at": LONG_AGO,
                    "capacity": "organ",
                    "digest": DIGEST,
                }
            ],
            "deadlines": [],
            "officers": [{"capacity": "investigator", "since": LONG_AGO, "until": None}],
            "rejected_challenges": ["无利害关系。There is no conflict of interest."],
            "head": DIGEST,
            "met_only_in_error": [],
        }
    )

    number: int
    steps: list[StepOut]
    deadlines: list[DeadlineOut]
    officers: Annotated[
        list[OfficerOut],
        Field(
            description="The officers' assignments. An early `until` means that the officer was recused or replaced."
        ),
    ]
    rejected_challenges: Annotated[
        list[str],
        Field(
            description="The association's reasons for rejecting the respondent's challenges to officers."
        ),
    ]
    head: Annotated[str, Field(description="The last hash in the hash chain of all steps.")]
    met_only_in_error: Annotated[
        list[str],
        Field(
            description="The `rule` of each deadline that has the status `met` only because of a letter that was entered in error."
        ),
    ]


class CountOut(View):
    """The number of case results in a year that share the values of the other fields."""

    year: int
    count: int


class OutcomeCountOut(CountOut):
    """The number of case results in a year with a given measure (sanction)."""

    measure: Measure | None


class VerdictCountOut(CountOut):
    """The number of case results in a year without a breach: the unit was cleared, or the case ended without a
    decision.
    """

    verdict: Verdict


class ProvisionCountOut(CountOut):
    """The number of case results in a year about a given provision. A result about two provisions counts for both."""

    provision: str


class TimeCountOut(CountOut):
    """The number of case results in a year, by case duration and by whether the association met its deadlines."""

    months: Annotated[
        int, Field(description="The duration of the case, in whole months of 30 days.")
    ]
    terms_kept: bool


class StatisticsOut(View):
    """Counts of published case results by year of publication. Totals are omitted, because they would reveal hidden
    small counts.
    """

    model_config = response_example(
        {
            "outcomes": [{"year": 2026, "measure": "circular", "count": 7}],
            "without_breach": [{"year": 2026, "verdict": "cleared", "count": 5}],
            "provisions": [{"year": 2026, "provision": "art_13", "count": 6}],
            "times": [{"year": 2026, "months": 2, "terms_kept": True, "count": 9}],
        }
    )

    outcomes: list[OutcomeCountOut]
    without_breach: list[VerdictCountOut]
    provisions: list[ProvisionCountOut]
    times: list[TimeCountOut]
