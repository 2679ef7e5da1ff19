"""What members and registrars hear of acts that need two officers."""

from datetime import date
from typing import Literal

from shared.contracts.amendments import ChangedRule
from shared.contracts.base import Classification, Event

Entered = Literal["correction", "revocation", "ending", "reversal", "claim_codes"]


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


class ReturnRequested(
    Event, type="membership.comeback.requested.v1", aggregate="comeback", about="comeback_id"
):
    """A registrar lets a unit come back that had left. ``email``: its last contact address.

    ``legal_representative``: who is to act for it. ``is_decided``: no second registrar has to agree.
    """

    comeback_id: str
    email: str
    legal_name_zh: str
    legal_name_en: str
    member_id: str
    legal_representative: str
    is_decided: bool


class EntryWaits(Event, type="membership.entry.waits.v1", aggregate="entry", about="entry_id"):
    """What a registrar has entered waits for a second one at ``path``, below ``/v1``. The names are null for several units."""

    entry_id: str
    what: Entered
    path: str
    legal_name_zh: str | None
    legal_name_en: str | None
