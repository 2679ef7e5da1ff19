"""Response models for proposal drafts and for the simulation of rule changes on past data."""

from datetime import date, datetime
from typing import Annotated, Any, Literal

from pydantic import Field

from services.amendments.convention.schemas.parts import ChangeOut, RuleChangeOut, WordingOut
from services.amendments.convention.schemas.texts import RedlineOut
from shared.http.responses.views import View, response_example


class RuleEffectOut(View):
    """The simulated effect of one rule change on past events. The counts are null if the effect cannot be determined
    from the records.
    """

    key: str
    sentence: WordingOut
    looked_at: Annotated[
        int | None, Field(description="The number of past events that were examined.")
    ]
    changed: Annotated[
        int | None,
        Field(description="The number of examined events that would have had a different outcome."),
    ]


class EffectOut(View):
    """The simulated effect of a proposal on past events, with one result for each rule that the proposal changes."""

    model_config = response_example(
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
    """A proposal draft as it appears in its author's list of drafts."""

    id: str
    object: Literal["proposal_draft"] = "proposal_draft"
    url: Annotated[str, Field(description="Anyone who knows this URL can read the draft.")]
    title: WordingOut
    updated_at: datetime

    @classmethod
    def of(cls, row: Any, url: str) -> "ListedDraftOut":
        """Build the list item from a draft's database row. ``url`` is the base URL of the service."""
        return cls(
            id=row.id,
            url=f"{url}/v1/proposal-drafts/{row.id}",
            title=WordingOut.of(row.draft.title),
            updated_at=row.updated_at,
        )


class ProposalDraftOut(ListedDraftOut):
    """A draft of an amendment proposal, including the content that members will see once it is submitted."""

    version: int
    allowed_actions: Annotated[
        list[str],
        Field(
            description="The actions available to you: `submission`, `change` (PUT), `removal` (DELETE) and `new-address`."
        ),
    ]
    member_id: Annotated[
        str | None,
        Field(
            description="The member that owns the draft. Null for a draft of the association's office."
        ),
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
            description="True if the convention has changed since the draft was saved. The draft must then be updated to the latest version."
        ),
    ]
    proposal_id: Annotated[
        str | None,
        Field(
            description="The proposal created from this draft. Null until the draft is submitted."
        ),
    ]
    redline: Annotated[
        RedlineOut | None,
        Field(
            description="The changes compared word by word with the base version. Null if they do not apply to a text that was imported later."
        ),
    ]
    effect: EffectOut | None
