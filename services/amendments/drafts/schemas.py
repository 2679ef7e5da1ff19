"""Response models of drafts, and of the effect that their rules would have had in the past."""

from datetime import date, datetime
from typing import Annotated, Any, Literal

from pydantic import Field

from services.amendments.convention.schemas.parts import ChangeOut, RuleChangeOut, WordingOut
from services.amendments.convention.schemas.texts import RedlineOut
from shared.http.views import View, shown


class RuleEffectOut(View):
    """What a changed rule would have done in the past. The numbers are null if the record cannot tell."""

    key: str
    sentence: WordingOut
    looked_at: Annotated[
        int | None, Field(description="How many past events the sentence is about.")
    ]
    changed: Annotated[
        int | None, Field(description="How many of them would have ended otherwise.")
    ]


class EffectOut(View):
    """One answer for each rule that a proposal changes."""

    model_config = shown(
        {
            "rules": [
                {
                    "key": "amendment.adoption",
                    "sentence": {
                        "zh": "最近7次表决中，2次会由通过变为不通过。",
                        "en": "Of the last 7 ballots, 2 would have failed.",
                    },
                    "looked_at": 7,
                    "changed": 2,
                }
            ]
        }
    )

    object: Literal["effect"] = "effect"
    rules: list[RuleEffectOut]


class ListedDraftOut(View):
    """A draft of a proposal in its author's list."""

    id: str
    object: Literal["proposal_draft"] = "proposal_draft"
    url: Annotated[str, Field(description="Whoever has this address can read the draft.")]
    title: WordingOut
    updated_at: datetime

    @classmethod
    def of(cls, row: Any, url: str) -> "ListedDraftOut":
        """The view of the row of a draft."""
        return cls(
            id=row.id,
            url=f"{url}/v1/proposal-drafts/{row.id}",
            title=WordingOut.of(row.draft.title),
            updated_at=row.updated_at,
        )


class ProposalDraftOut(ListedDraftOut):
    """A draft of a proposal, with what members will read once it is submitted."""

    version: int
    allowed_actions: Annotated[
        list[str],
        Field(description="`submission`, `change` (PUT), `removal` (DELETE) and `new-address`."),
    ]
    member_id: Annotated[
        str | None, Field(description="The unit whose draft it is. Null for the organ.")
    ]
    legal_name_zh: str | None
    legal_name_en: str | None
    reasons: WordingOut
    changes: list[ChangeOut]
    rule_changes: list[RuleChangeOut]
    in_force_on: date | None
    base_version: int
    is_outdated: Annotated[
        bool,
        Field(
            description="True if the convention has changed since. The draft must be changed to the latest version."
        ),
    ]
    proposal_id: Annotated[str | None, Field(description="The proposal that it has become.")]
    redline: Annotated[
        RedlineOut | None,
        Field(description="Null if a text was imported since, which the changes do not fit."),
    ]
    effect: EffectOut | None
