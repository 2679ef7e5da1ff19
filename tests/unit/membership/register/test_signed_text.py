"""Finding the membership period in which a unit last signed the convention (Art. 26)."""

from datetime import UTC, datetime

import pytest

from services.membership.applications.domain.application import last_accession
from services.membership.register.domain.period import AccessionBasis, Period

THEN = datetime(2026, 3, 10, tzinfo=UTC)


@pytest.mark.parametrize(
    ("bases", "signed"),
    [
        ("founding", 0),
        ("founding application", 1),
        ("import application readmitted", 1),
        ("application import", 1),
    ],
)
def test_a_unit_signs_when_it_joins_but_not_when_it_is_readmitted(bases: str, signed: int) -> None:
    periods = [
        Period(f"per_{number}", THEN.date(), THEN, number, AccessionBasis(basis))
        for number, basis in enumerate(bases.split())
    ]
    assert last_accession(periods) is periods[signed]
