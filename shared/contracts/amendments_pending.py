"""The events of amendments about acts that need two officers."""

from datetime import date
from typing import Literal

from shared.contracts.amendments import ChangedRule
from shared.contracts.base import Classification, Event
from shared.contracts.pending import PendingActAdvanced


class AmendmentsActAdvanced(
    PendingActAdvanced,
    type="amendments.pending_act.advanced.v1",
    aggregate="pending_act",
    about="act_id",
):
    """An act in the amendments service waits for a second officer, or has stopped waiting."""


class RuleOnArticle(ChangedRule):
    """A rule with its old and new value, and the article that it is based on."""

    article: str


class RulesChanged(
    Event,
    type="amendments.rules.changed.v1",
    aggregate="rules",
    about="change_id",
    classification=Classification.PUBLIC,
):
    """The organ changes rules without a ballot: by an interpretation, or with a new import of the text.

    ``ends_rule_of_two``: one officer is enough from ``effective_on`` on. Members hear of that also when it is ``entered``, and
    ``effective_on`` is then the earliest day.
    """

    change_id: str
    stage: Literal["entered", "decided"]
    effective_on: date
    changes: list[RuleOnArticle]
    ends_rule_of_two: bool
