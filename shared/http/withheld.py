"""Shows actions that a rule withholds from the caller: why, and who can take them."""

from collections.abc import Sequence
from typing import Annotated, Any

from pydantic import Field

from shared.http.views import View
from shared.kernel.actor import Role
from shared.kernel.errors import Refusal
from shared.kernel.lifecycle import Withheld
from shared.kernel.text import Text


class SentenceOut(View):
    """Words for people, in Chinese and English."""

    zh: str
    en: str


class WithheldOut(View):
    """An action that waits for another person, because a rule keeps it from you."""

    action: str
    code: Annotated[str, Field(description="The code of the rule's error.")]
    reason: SentenceOut
    who_can: SentenceOut

    @classmethod
    def all_of(cls, withheld: Withheld) -> "list[WithheldOut]":
        """The views of ``withheld``."""
        return [cls(action=action, **_told(refusal)) for action, refusal in withheld.items()]


WithheldActions = Annotated[
    Sequence[WithheldOut],
    Field(description="What a rule keeps from you, why, and who can do it."),
]


def leads_to(refusal: Refusal, role: Role) -> dict[str, Any]:
    """The ``openapi_extra`` of an action after which ``refusal`` withholds a later one from an author with ``role``."""
    return {"x-withholds": {"from": role.value, **_told(refusal)}}


def _told(refusal: Refusal) -> dict[str, Any]:
    return {
        "code": refusal.code,
        "reason": Text(refusal.explained("zh"), refusal.explained("en"))._asdict(),
        "who_can": refusal.who_can and refusal.who_can._asdict(),
    }
