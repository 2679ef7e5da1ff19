"""The enums of the domain have the same values as those in events."""

from enum import StrEnum
from typing import get_args

import pytest

from services.membership.register.domain.mandate import MandateKind
from services.membership.register.domain.period import AccessionBasis, AnnulmentOutcome, Ending
from shared.contracts import cases
from shared.contracts import membership as contract
from shared.contracts.base import Event


@pytest.mark.parametrize(
    ("domain_enum", "contract_enum"),
    [
        (Ending, contract.Ending),
        (MandateKind, contract.MandateKind),
        (AccessionBasis, contract.AccessionBasis),
    ],
)
def test_a_domain_enum_has_the_same_values_as_its_contract(
    domain_enum: type[StrEnum], contract_enum: type[StrEnum]
) -> None:
    assert [each.value for each in domain_enum] == [each.value for each in contract_enum]


@pytest.mark.parametrize(
    ("domain_enum", "event", "field"),
    [
        (AnnulmentOutcome, cases.MeasureAnnulled, "outcome"),
    ],
)
def test_a_domain_enum_has_the_values_that_the_event_field_allows(
    domain_enum: type[StrEnum], event: type[Event], field: str
) -> None:
    allowed = get_args(event.model_fields[field].annotation)
    assert [each.value for each in domain_enum] == list(allowed)
