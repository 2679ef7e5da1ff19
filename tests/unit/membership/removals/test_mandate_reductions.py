"""A reduction that a restore repeats only takes away, and only from the period that it replaced."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta

from services.membership.register.domain.mandate import Mandate, MandateKind
from services.membership.removals.domain import MandateReduction, reduced_mandate
from shared.kernel.actor import Scope, Subject

START = datetime(2026, 1, 1, tzinfo=UTC)
DAY = timedelta(days=1)

MANDATE = Mandate(
    id="rep_1",
    period_id="per_1",
    kind=MandateKind.ENTRUSTED,
    subject=Subject("issuer", "clerk"),
    name="李敏",
    scopes=frozenset({Scope.CASES, Scope.VOTE}),
    valid_from=START,
    valid_until=START + 10 * DAY,
)
TO_VOTING = MandateReduction(
    replaced_from=START, replaced_until=None, scopes=("vote",), reads_all=False, valid_until=None
)


def test_a_wider_and_longer_replacement_grants_nothing() -> None:
    wider = replace(TO_VOTING, scopes=("all",), reads_all=True, valid_until=START + 20 * DAY)

    assert reduced_mandate(MANDATE, wider) == MANDATE


def test_a_mandate_that_begins_after_the_replaced_period_stays() -> None:
    earlier = replace(TO_VOTING, replaced_from=START - DAY, replaced_until=START)

    assert reduced_mandate(MANDATE, earlier) == MANDATE


def test_a_reduced_mandate_of_the_contact_address_becomes_the_members_own_appointment() -> None:
    assert not reduced_mandate(replace(MANDATE, is_contact=True), TO_VOTING).is_contact
