"""The register accepts all names that the founding of the convention accepts."""

from datetime import UTC, datetime

from hypothesis import example, given
from hypothesis import strategies as st
from pydantic import ValidationError

from services.amendments.founding.domain.founding import InitiatingUnit, create_founding
from services.amendments.founding.errors import UnitNotAcceptable
from services.amendments.founding.schemas import NameInitiatingUnits
from services.membership.register.domain.particulars import Particulars
from services.membership.register.domain.rules import checked_identifier
from shared.kernel.actor import Issuer

ISSUER = Issuer("https://issuer.test")
NOW = datetime(2026, 3, 10, tzinfo=UTC)
NAMES = st.text("甲Aeé=+-@＝ \u3000\t\u0301\u0327\u0331\u0338\u20dd\u0903\u200d\u202e", max_size=9)
GOOD = "甲公司"


def initiating_unit_with_names(zh: str, en: str, person: str) -> InitiatingUnit | None:
    """Return an initiating unit with these names, or None if the founding rejects them."""
    unit = {
        "legal_name_zh": zh,
        "legal_name_en": en,
        "identifier": "91110108QTY458N227",
        "sectors": ["application_service"],
        "legal_representative": person,
        "legal_representative_subject": {"sub": "zhang.lei"},
        "contact_email": "liaison@unit.example",
    }
    try:
        body = NameInitiatingUnits.model_validate({"units": [unit]})
        (kept,) = create_founding("d" * 64, body.initiating_units(ISSUER), NOW).units
    except ValidationError, UnitNotAcceptable:
        return None
    return kept


@given(NAMES, NAMES, NAMES)
@example("甲\u0331\u0332\u0333\u0334", GOOD, GOOD)
@example(GOOD, "e\u0331\u0332\u0333\u20dd", GOOD)
@example(GOOD, GOOD, "=1+1")
@example("甲" * 200, "A" * 200, "张磊")
def test_register_accepts_the_units_that_the_founding_accepts(
    zh: str, en: str, person: str
) -> None:
    """Otherwise the register could reject an initiating unit after the convention was signed."""
    unit = initiating_unit_with_names(zh, en, person)
    if unit is not None:
        kept = Particulars.checked(**unit.particulars)  # type: ignore[arg-type]
        assert (kept.legal_name_zh, kept.legal_name_en) == (
            unit.particulars["legal_name_zh"],
            unit.particulars["legal_name_en"],
        )
        assert checked_identifier(unit.identifier) == unit.identifier


def test_founding_accepts_ordinary_names() -> None:
    assert initiating_unit_with_names(GOOD, "Café Nguyễn Văn Co.", "𠮷野") is not None
