"""Rules for clearances: certificates that no published case result finds a breach by a unit."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from services.cases.optional.clearances.errors import HasResult
from shared.kernel.chain import canonical


@dataclass(frozen=True, slots=True)
class UnitViolationRecord:
    """A unit's names, identifiers and published violation record, as needed to issue a clearance certificate.

    ``identifiers`` holds every identifier that the unit has had, unordered. ``has_result`` is True if the latest
    edition of a published result finds a breach by the unit. Cases without a result are confidential and must not
    affect the certificate.
    """

    member_id: str
    legal_name_zh: str
    legal_name_en: str
    identifiers: Sequence[str]
    has_result: bool


def build_clearance(clearance_id: str, unit: UnitViolationRecord, today: date) -> str:
    """Build the canonical JSON of a clearance certificate. Raises ``HasResult`` if the unit has a published breach.

    The identifier is omitted if the unit has had several, because one that was later corrected may belong to another
    unit.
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
