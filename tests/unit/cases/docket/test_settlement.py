"""Settlement of disputes (Art. 21)."""

from datetime import date
from typing import Any

import pytest

from services.cases.docket.domain.acts import Acceptance, Extension, Offer, OfferRefusal
from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.matter import DocketEntry, Matter
from services.cases.docket.domain.procedures import DISPUTE
from services.cases.docket.domain.settlement import (
    agreed_due_date,
    all_consent_to_mediation,
    open_offer,
    settlement_action,
)
from services.cases.docket.errors import OfferNotOpen
from tests.unit.cases.examples import A, B, C, a_matter, an_entry

TERM = "dispute.answer_term"
ALL = dict.fromkeys((A, B, C), Capacity.PARTY)


def an_offer(
    by: str | None = A, to: list[str] | None = None, settles: Any = "all"
) -> DocketEntry[Any]:
    return an_entry(Action.OFFER, Offer(to, settles), by)


def accepted(by: str, offer: int = 1) -> DocketEntry[Any]:
    return an_entry(Action.ACCEPTANCE, Acceptance(offer), by)


def dispute_with(*entries: DocketEntry[Any]) -> Matter:
    return a_matter(DISPUTE, ALL, *entries)


def test_dispute_is_settled_when_every_other_party_has_accepted() -> None:
    one = dispute_with(an_offer(), accepted(B))
    assert settlement_action(one, open_offer(one, 1, C)) is None
    both = dispute_with(an_offer(), accepted(B), accepted(C))
    assert settlement_action(both, open_offer(both, 1, C)) is Action.SETTLEMENT


@pytest.mark.parametrize("offer", [an_offer(to=[B]), an_offer(settles="part")])
def test_offer_to_some_parties_or_about_a_part_settles_the_dispute_in_part(
    offer: DocketEntry[Any],
) -> None:
    matter = dispute_with(offer, accepted(B), accepted(C))
    assert settlement_action(matter, open_offer(matter, 1, B)) is Action.PARTIAL_SETTLEMENT


def test_new_offer_replaces_the_previous_one_of_its_author() -> None:
    matter = dispute_with(an_offer(), an_offer(B), an_offer())
    assert open_offer(matter, 2, A).member_id == B
    assert open_offer(matter, 3, B).number == 3
    for number, unit in ((1, B), (2, B), (3, A), (4, B)):
        with pytest.raises(OfferNotOpen):
            open_offer(matter, number, unit)


def test_offer_of_a_mediator_needs_acceptance_by_every_party() -> None:
    matter = dispute_with(an_offer(None), accepted(A), accepted(B))
    assert settlement_action(matter, matter.entries[0]) is None


def test_mediation_needs_the_consent_of_every_party() -> None:
    consents = [an_entry(Action.MEDIATION_CONSENT, by=unit) for unit in (A, B, C)]
    assert not all_consent_to_mediation(dispute_with(*consents[:2]))
    assert all_consent_to_mediation(dispute_with(*consents))


def test_refused_or_settled_offer_is_no_longer_open() -> None:
    """The author can make a new offer. Accepting the same offer twice has no further effect."""
    refused = an_entry(Action.OFFER_REFUSAL, OfferRefusal(1), B)
    settled = an_entry(Action.PARTIAL_SETTLEMENT, Acceptance(1))
    for over in (refused, settled):
        with pytest.raises(OfferNotOpen):
            open_offer(dispute_with(an_offer(), over), 1, C)


def test_party_can_withdraw_its_consent_to_mediation() -> None:
    consents = [an_entry(Action.MEDIATION_CONSENT, by=unit) for unit in (A, B, C)]
    refusal = an_entry(Action.MEDIATION_REFUSAL, by=B)
    assert not all_consent_to_mediation(dispute_with(*consents[:2], refusal, consents[2]))
    assert all_consent_to_mediation(dispute_with(refusal, *consents))


def test_an_extension_needs_every_party_and_ends_on_the_earliest_day() -> None:
    def asked(by: str, day: int) -> DocketEntry[Any]:
        return an_entry(Action.EXTENSION, Extension(TERM, date(2026, 12, day)), by)

    last = Extension(TERM, date(2026, 12, 20))
    assert agreed_due_date(dispute_with(asked(A, 5)), last, B) is None
    assert agreed_due_date(dispute_with(asked(A, 5), asked(A, 15), asked(B, 25)), last, C) == date(
        2026, 12, 15
    )
