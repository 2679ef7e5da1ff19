"""A clearance: the certificate that no published result finds a breach by a unit."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from services.cases.optional.clearances.errors import HasResult
from shared.kernel.chain import canonical


@dataclass(frozen=True, slots=True)
class Conduct:
    """What is published about a unit. A case that has no result yet is secret, so it must not change the answer.

    ``identifiers``: all that it has had, in no order. ``has_result``: the latest edition of a result finds a breach.
    """

    member_id: str
    legal_name_zh: str
    legal_name_en: str
    identifiers: Sequence[str]
    has_result: bool


def clearance_of(clearance_id: str, unit: Conduct, today: date) -> str:
    """The original of a clearance, as JSON. Raises HasResult.

    A corrected identifier can be that of another unit, so a unit that has had several is named without one.
    """
    if unit.has_result:
        raise HasResult
    return canonical(
        {
            "id": clearance_id,
            "member_id": unit.member_id,
            "identifier": unit.identifiers[0] if len(unit.identifiers) == 1 else None,
            "legal_name_zh": unit.legal_name_zh,
            "legal_name_en": unit.legal_name_en,
            "as_of": today.isoformat(),
        }
    ).decode()
