"""Who can accept or refuse an offer of settlement or mediation, and which acceptance ends a dispute (Art. 21)."""

from dataclasses import replace
from typing import Any

import pytest

from services.cases.docket import errors
from services.cases.docket.domain.acts import Acceptance, Offer, OfferRefusal
from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.matter import DocketEntry, Matter
from services.cases.docket.domain.procedures import DISPUTE
from services.cases.docket.domain.rules import RequestedAction, check
from services.cases.docket.domain.settlement import check_accepts_for_one_side, concludes_dispute
from shared.kernel.actor import Subject
from tests.unit.cases.examples import DECIDER, NOW, OFFICER, A, B, C, a_matter, an_act, an_entry

PARTY = frozenset({Capacity.PARTY})
LAWYER = Subject("https://issuer.example", "lawyer")
CLERK = Subject("https://issuer.example", "clerk")
OFFERED = replace(an_entry(Action.OFFER, Offer(), A), subject=LAWYER)
ACCEPTANCE = an_act(Action.ACCEPTANCE, Acceptance(1), B)


def dispute_with(*entries: DocketEntry[Any]) -> Matter:
    return a_matter(DISPUTE, dict.fromkeys((A, B, C), Capacity.PARTY), *entries)


@pytest.mark.parametrize("response", [ACCEPTANCE, an_act(Action.OFFER_REFUSAL, OfferRefusal(1), B)])
def test_only_an_addressee_responds_to_an_offer(response: RequestedAction[Any]) -> None:
    dispute = dispute_with(an_entry(Action.OFFER, Offer(to=[B]), A))

    assert check(dispute, response, PARTY)
    for party in (A, C):
        with pytest.raises(errors.OfferNotOpen):
            check(dispute, replace(response, member_id=party), PARTY)


def test_offer_cannot_be_accepted_after_its_author_has_withdrawn() -> None:
    dispute = dispute_with(OFFERED, an_entry(Action.WITHDRAWAL, by=A))
    author, *others = dispute.participants
    without_author = replace(dispute, participants=[replace(author, until=NOW), *others])

    with pytest.raises(errors.OfferNotOpen):
        check(without_author, ACCEPTANCE, PARTY)


def test_offer_is_replaced_by_that_of_another_representative_of_the_party() -> None:
    dispute = dispute_with(OFFERED, replace(OFFERED, subject=CLERK))
    with pytest.raises(errors.OfferNotOpen):
        check(dispute, ACCEPTANCE, PARTY)


def test_offer_of_a_mediator_is_not_replaced_by_that_of_a_colleague() -> None:
    offers = [an_entry(Action.OFFER, Offer(), mediator) for mediator in (OFFICER, DECIDER)]
    assert check(dispute_with(*offers), ACCEPTANCE, PARTY)


def test_only_a_person_who_acted_for_another_side_must_explain_an_acceptance() -> None:
    dispute = dispute_with(OFFERED, replace(an_entry(Action.RESPONSE, by=B), subject=CLERK))

    check_accepts_for_one_side(dispute, CLERK, B, text=None)
    check_accepts_for_one_side(dispute, LAWYER, B, text="双方均已书面授权。")
    with pytest.raises(errors.ActsForBothSides) as refused:
        check_accepts_for_one_side(dispute, LAWYER, B, text=None)
    assert refused.value.errors[0]["pointer"] == "/text"


def test_only_the_last_acceptance_of_a_full_offer_concludes_the_dispute() -> None:
    acceptances = [an_entry(Action.ACCEPTANCE, Acceptance(1), party) for party in (B, C)]
    partial = an_entry(Action.OFFER, Offer(settles="part"), A)

    assert concludes_dispute(dispute_with(OFFERED, *acceptances))
    assert not concludes_dispute(dispute_with(OFFERED))
    assert not concludes_dispute(dispute_with(OFFERED, acceptances[0]))
    assert not concludes_dispute(dispute_with(partial, *acceptances))


def test_each_party_consents_to_mediation_once() -> None:
    dispute = dispute_with(an_entry(Action.MEDIATION_CONSENT, by=A), OFFERED)

    assert check(dispute, an_act(Action.MEDIATION_CONSENT, by=B), PARTY)
    with pytest.raises(errors.DoneBefore):
        check(dispute, an_act(Action.MEDIATION_CONSENT, by=A), PARTY)
