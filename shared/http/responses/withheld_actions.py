"""Response models for actions that a rule bars the caller from taking, with the reason and who can act instead."""

from collections.abc import Sequence
from typing import Annotated, Any

from pydantic import Field

from shared.http.responses.views import View
from shared.kernel.actor import Role
from shared.kernel.errors import Refusal
from shared.kernel.lifecycle import Withheld
from shared.kernel.text import Text


class SentenceOut(View):
    """A human-readable text in Chinese and English."""

    zh: str
    en: str


class WithheldOut(View):
    """An action that a rule bars you from taking, so that another person has to take it."""

    action: str
    code: Annotated[str, Field(description="The error code of the rule that bars you.")]
    reason: SentenceOut
    who_can: SentenceOut

    @classmethod
    def all_of(cls, withheld: Withheld) -> list[WithheldOut]:
        """Convert a mapping of barred actions and their errors to a list of response models."""
        return [
            cls(action=action, **_describe_refusal(refusal)) for action, refusal in withheld.items()
        ]


WithheldActions = Annotated[
    Sequence[WithheldOut],
    Field(
        description="The actions that a rule bars you from taking, each with the reason and who can take it instead."
    ),
]


def bars_later_action(refusal: Refusal, role: Role) -> dict[str, Any]:
    """Return the ``openapi_extra`` for a route whose caller, if they have ``role``, is then barred from a later action.

    ``refusal`` is the error that the later action would raise.
    """
    return {"x-withholds": {"from": role.value, **_describe_refusal(refusal)}}


def _describe_refusal(refusal: Refusal) -> dict[str, Any]:
    return {
        "code": refusal.code,
        "reason": Text(refusal.explained("zh"), refusal.explained("en"))._asdict(),
        "who_can": refusal.who_can._asdict() if refusal.who_can else None,
    }
