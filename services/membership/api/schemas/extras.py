"""The request bodies and views of what the office's own list says about a unit."""

from collections.abc import Mapping
from typing import Annotated, Self

from pydantic import AfterValidator, Field
from pydantic_core import PydanticCustomError

from services.membership.domain.extras import KNOWN, SEEN_BY_UNIT, is_own_name
from shared.http.strict import Body, Line, Prose
from shared.http.views import View, sent


class ExtraOut(View):
    """A column that the office has named itself, and what it says about the unit."""

    column: str
    text: str


class ExtrasOut(View):
    """What the office's own list says besides the register.

    Registrars and secretaries see all of it. The unit sees its contact person, its address and its function.
    """

    contact_person: str | None
    postal_address: str | None
    function: Annotated[str | None, Field(description="In the association, such as 理事.")]
    remark: str | None
    others: list[ExtraOut]

    @classmethod
    def of(cls, texts: Mapping[str, str] | None, *, is_officer: bool) -> Self:
        """What an officer or the unit sees of ``texts``."""
        seen = {n: text for n, text in (texts or {}).items() if is_officer or n in SEEN_BY_UNIT}
        others = [ExtraOut(column=n, text=seen[n]) for n in sorted(seen) if n not in KNOWN]
        return cls(**{name: seen.get(name) for name in KNOWN}, others=others)


def _own(name: str) -> str:
    if not is_own_name(name):
        raise PydanticCustomError("column_taken", "The register has this column, or it is no name")
    return name


class OwnColumn(Body):
    """A column that the office has named itself, and what it says about the unit. Without a text it is deleted."""

    column: Annotated[Line, AfterValidator(_own)]
    text: Prose | None = None


def _each_once(others: list[OwnColumn]) -> list[OwnColumn]:
    if len({one.column for one in others}) < len(others):
        raise PydanticCustomError("repeated_item", "Name each column only once")
    return others


class ReplaceExtras(Body):
    """All that the office's own list says about a unit besides the register."""

    model_config = sent(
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
    others: Annotated[list[OwnColumn], Field(max_length=100), AfterValidator(_each_once)] = Field(
        default_factory=list
    )

    def texts(self) -> dict[str, str | None]:
        """By the names of their columns."""
        known = {name: getattr(self, name) for name in KNOWN}
        return known | {one.column: one.text for one in self.others}
