"""Request and response models for proposal drafts and for the simulation of rule changes on past data."""

from datetime import date, datetime
from typing import Annotated, Any, Literal

from pydantic import Field, JsonValue

from services.amendments.convention.domain.changes import (
    InsertProvision,
    ProposalContent,
    RepealProvision,
    ReplaceProvision,
    TextChange,
)
from services.amendments.convention.schemas.parts import (
    ChangeOut,
    RuleChangeIn,
    RuleChangeOut,
    TextIn,
    WordingOut,
)
from services.amendments.convention.schemas.texts import ProvisionId, RedlineOut
from shared.http.responses.views import View, request_example, response_example
from shared.http.strict import Body, Int32, Moment

_CHANGE: dict[str, JsonValue] = {
    "kind": "replace",
    "id": "art_5",
    "texts": {"zh": "成员单位应当保护用户信息。", "en": None},
    "parent": None,
}


class UnfinishedChangeIn(Body):
    """A change to a provision, as in a draft. Its text may still be missing."""

    kind: Literal["replace", "insert", "repeal"]
    id: ProvisionId
    texts: TextIn | None = None
    parent: ProvisionId | None = None

    def change(self) -> TextChange:
        texts = self.texts.wording() if self.texts else {}
        if self.kind == "insert":
            return InsertProvision(self.id, texts, self.parent)
        return (
            ReplaceProvision(self.id, texts) if self.kind == "replace" else RepealProvision(self.id)
        )


class RebaseChanges(Body):
    """The changes of a draft or a proposal, and the version of the convention for which they were written."""

    model_config = request_example({"base_version": 1, "changes": [_CHANGE]})

    base_version: Annotated[Int32, Field(ge=1)]
    changes: Annotated[list[UnfinishedChangeIn], Field(default_factory=list, max_length=200)]
    rule_changes: Annotated[list[RuleChangeIn], Field(default_factory=list, max_length=50)]
    written_at: Annotated[
        Moment | None,
        Field(
            description="The draft's `updated_at`, or the proposal's `created_at`. Translations that were corrected since are merged too. If the text was imported again since, every replacement and repeal is a conflict."
        ),
    ] = None

    def draft(self) -> ProposalContent:
        return ProposalContent(
            changes=tuple(change.change() for change in self.changes),
            rule_changes=tuple(rule.rule() for rule in self.rule_changes),
            title={},
            reasons={},
        )


class RebasedChangesOut(View):
    """Your changes, in the same order, for the latest version of the convention."""

    model_config = response_example(
        {"base_version": 2, "changes": [_CHANGE], "rule_changes": [], "conflicts": []}
    )

    base_version: int
    changes: list[ChangeOut]
    rule_changes: list[RuleChangeOut]
    conflicts: Annotated[
        list[str],
        Field(
            description="The provision ids and rule keys that a later amendment has changed too. They have the current wording or value instead of yours. A repeal is returned unchanged."
        ),
    ]


class EarliestEffectiveDateOut(View):
    """The earliest effective date that a proposal can specify if it is submitted for a ballot today."""

    model_config = response_example({"earliest_on": "2026-05-18"})

    earliest_on: date


class ReferenceOut(View):
    """The binding text of the provision `source` contains the printed label of the provision `target`."""

    source: str
    target: str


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
    def of(cls, row: Any, url: str) -> ListedDraftOut:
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
            description="True if the convention was amended or imported again since the draft was saved, or a translation that the draft replaces was corrected. Send the changes to `POST /v1/proposal-drafts/rebase`, check the result, and save it."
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
    references_to_repealed: Annotated[
        tuple[ReferenceOut, ...],
        Field(
            description="The references to provisions that the draft repeals. They do not prevent submission."
        ),
    ] = ()
