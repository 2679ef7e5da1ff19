"""Who holds a mandate of a unit cannot be the second registrar in its affairs."""

from collections.abc import Sequence

from shared.kernel.lifecycle import Withheld
from shared.kernel.pending import OfficerIsConcerned


def kept_from_concerned(
    action: str, allowed: Sequence[str], withheld: Withheld, *, is_concerned: bool
) -> tuple[list[str], Withheld]:
    """What a registrar can do, and what another one must, if ``action`` is the second one's."""
    if is_concerned and action in allowed:
        return [a for a in allowed if a != action], {**withheld, action: OfficerIsConcerned()}
    return list(allowed), withheld
