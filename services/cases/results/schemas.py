"""Responses about closed cases, for members and the public, and the request to block a result."""

from datetime import datetime
from typing import Annotated, Literal

from pydantic import Field, StringConstraints, WithJsonSchema

from services.cases.docket.domain.acts import Verdict
from services.cases.docket.domain.lifecycle import Capacity
from services.cases.docket.schemas.views import DIGEST, LONG_AGO, UNIT, URL, DeadlineOut
from shared.contracts.cases import Measure
from shared.http.strict import Body, Prose, Whole
from shared.http.views import View, sent, shown
from shared.kernel.provisions import PROVISION_ID_PATTERN

_FORMS = (PROVISION_ID_PATTERN, r"^[a-z]{2,4}_[0-9a-z_]{1,30}$")
"""The second one is what the first releases took for an id. Programs may still send it."""

Provision = Annotated[
    str,
    StringConstraints(pattern="|".join(_FORMS)),
    WithJsonSchema({"anyOf": [{"type": "string", "pattern": form} for form in _FORMS]}),
]


class AppliedOut(View):
    """A provision in the wording of one version. ``GET /v1/convention?version=`` returns this wording."""

    provision: str
    convention_version: int


class FindingOut(View):
    """Whether one allegation is an established breach of this provision."""

    provision: str
    is_breach: bool


class ResultOut(View):
    """The result of a case. ``member_id`` is null if no breach was established."""

    model_config = shown(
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
            "allowed_actions": [],
            "redactions": [],
            "days": 61,
            "missed_deadlines": 0,
            "published_at": LONG_AGO,
        }
    )

    number: int
    edition: Annotated[
        int, Field(description="Above 1 if the result was corrected or reconsidered.")
    ]
    object: Literal["case_result"] = "case_result"
    url: str
    measure: Annotated[
        Measure | None, Field(description="`circular`: this result is itself the circular.")
    ]
    member_id: str | None
    provisions: list[str]
    applied: Annotated[
        list[AppliedOut],
        Field(description="The `provisions` with the versions that counted for the conduct."),
    ]
    findings: Annotated[
        list[FindingOut],
        Field(description="One for each allegation. Empty if the case ended without a decision."),
    ]
    text_zh: str
    text_en: Annotated[
        str | None, Field(description="Translation. The Chinese text is authoritative.")
    ]
    summary_zh: Annotated[
        str, Field(description="A few lines for readers who do not know the case.")
    ]
    summary_en: str | None
    left_before_cancellation: Annotated[
        bool,
        Field(description="True if there is no measure because the unit had left before it."),
    ]
    redactions: list[dict[str, str]]
    days: Annotated[int, Field(description="From the opening of the case to this edition.")]
    missed_deadlines: Annotated[
        int, Field(description="Number of deadlines that the organ missed.")
    ]
    published_at: datetime
    verdict: Annotated[
        Verdict,
        Field(description="`discontinued`: it ended without a decision, and clears nobody."),
    ]
    already_expelled: Annotated[
        bool,
        Field(
            description="True if there is no measure because another case had expelled the unit."
        ),
    ]
    blocked_at: Annotated[
        datetime | None, Field(description="Set if the text is blocked. `text_zh` then says why.")
    ]
    allowed_actions: list[Literal["blocking"]]


class BlockResult(Body):
    """Which text is blocked, and why."""

    model_config = sent({"reasons": "文中误写了用户的个人信息。"})

    reasons: Annotated[Prose, Field(description="All members read this. Do not quote the text.")]
    edition: Annotated[Whole | None, Field(ge=1, description="By default, all editions.")] = None


class StepOut(View):
    """A docket entry without its content. Readers of the entry can prove its content with ``digest``."""

    number: int
    action: str
    entered_at: datetime
    capacity: Capacity | None
    digest: str


class OfficerOut(View):
    """The period in which an officer had a capacity in the case."""

    capacity: Capacity
    since: datetime
    until: datetime | None


class PackOut(View):
    """How a case was handled: all steps, deadlines and changes of officers, without contents and names."""

    model_config = shown(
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
        }
    )

    number: int
    steps: list[StepOut]
    deadlines: list[DeadlineOut]
    officers: Annotated[
        list[OfficerOut], Field(description="An early `until` means recused or replaced.")
    ]
    rejected_challenges: Annotated[
        list[str], Field(description="The organ's reasons for rejecting challenges.")
    ]
    head: Annotated[str, Field(description="The head of the hash chain over all steps.")]


class CountOut(View):
    """The number of results with the same values in the other fields."""

    year: int
    count: int


class OutcomeCountOut(CountOut):
    """Results by measure."""

    measure: Measure | None


class VerdictCountOut(CountOut):
    """Results without a breach: the unit was cleared, or the case ended without a decision."""

    verdict: Verdict


class ProvisionCountOut(CountOut):
    """Results by provision. A result about two provisions counts for both."""

    provision: str


class TimeCountOut(CountOut):
    """Results by duration and by whether the organ met its deadlines."""

    months: Annotated[int, Field(description="Whole months of 30 days.")]
    terms_kept: bool


class StatisticsOut(View):
    """Counts of published results by year of publication. There are no totals, because they would reveal small counts."""

    model_config = shown(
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
