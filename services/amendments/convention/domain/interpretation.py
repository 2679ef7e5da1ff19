"""Interpretations: official statements by the association's office on what a provision means (Art. 30)."""

from dataclasses import dataclass
from datetime import date, datetime

from services.amendments.convention.domain.provision import Wording
from services.amendments.convention.domain.version import Version
from services.amendments.convention.errors import (
    BackDated,
    InterpretationSuperseded,
    OtherProvisionInterpreted,
    ProvisionUnknown,
)
from shared.kernel.actor import Subject


@dataclass(frozen=True, kw_only=True)
class Interpretation:
    """An official interpretation of a provision, which takes effect on ``effective_on``.

    Its text is immutable, but a later interpretation can supersede it. ``in_own_case`` is true if the association's
    office declares that the question affects the office itself. ``house_rules`` holds the keys of the house rules that
    the interpretation sets.
    """

    id: str
    number: int
    provision_id: str
    convention_version: int
    text: Wording
    reasons: Wording
    effective_on: date
    in_own_case: bool
    issued_by: Subject
    issued_at: datetime
    supersedes: str | None = None
    superseded_by: str | None = None
    house_rules: tuple[str, ...] = ()

    def check_supersedes(self, earlier: Interpretation) -> None:
        """Check that this interpretation can supersede ``earlier``.

        Raises OtherProvisionInterpreted and InterpretationSuperseded.
        """
        if earlier.provision_id != self.provision_id:
            raise OtherProvisionInterpreted
        if earlier.superseded_by is not None:
            raise InterpretationSuperseded


def check_interpretable(
    version: Version, provision_id: str, effective_on: date, today: date
) -> None:
    """Check that a provision is in force in ``version``, and that ``effective_on`` is not in the past (Art. 30).

    Raises ProvisionUnknown and BackDated.
    """
    if version.text.get(provision_id).is_repealed:
        raise ProvisionUnknown
    if effective_on < today:
        raise BackDated(earliest_on=today.isoformat())
