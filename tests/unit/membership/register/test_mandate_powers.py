"""What the holder of a mandate may read and do for a current member."""

from dataclasses import replace

import pytest

from services.membership.register.domain.mandate import (
    Mandate,
    MandateKind,
    check_legal_representative_agrees,
    check_may_hand_over,
    check_not_last_full_mandate,
    effective_scopes,
    superseded_by,
)
from services.membership.register.errors import NotTheLegalRepresentative
from shared.kernel.actor import Scope
from tests.unit.membership.examples import CHAIR, DAY, DEPUTY, NOW, entrusting

CLERK = Mandate.from_appointment("rep_clerk", "per_1", entrusting(DEPUTY, Scope.ALL))


@pytest.mark.parametrize(
    ("granted", "reads_all", "readable", "actionable"),
    [
        (Scope.ALL, False, set(Scope), set(Scope)),
        (Scope.VOTE, False, {Scope.VOTE}, {Scope.VOTE}),
        (Scope.CIRCULARS, True, {Scope.CIRCULARS, Scope.CASES, Scope.VOTE}, {Scope.CIRCULARS}),
    ],
)
def test_holder_acts_within_its_scopes_and_reads_more_only_with_the_read_permission(
    granted: Scope, reads_all: bool, readable: set[Scope], actionable: set[Scope]
) -> None:
    reads, acts = effective_scopes([granted], reads_all=reads_all, is_member=True, is_officer=False)

    assert set(reads) == readable
    assert set(acts) == actionable


def test_clerk_appoints_colleagues_but_no_legal_representative() -> None:
    held = [CLERK]
    colleague = entrusting(CHAIR, Scope.ALL)
    legal_representative = replace(colleague, kind=MandateKind.LEGAL_REPRESENTATIVE)

    check_may_hand_over(colleague, held, DEPUTY, NOW)
    with pytest.raises(NotTheLegalRepresentative):
        check_may_hand_over(legal_representative, held, DEPUTY, NOW)


def test_former_legal_representative_cannot_remove_the_successor() -> None:
    successor = replace(CLERK, kind=MandateKind.LEGAL_REPRESENTATIVE)
    former = replace(successor, subject=CHAIR, valid_from=NOW - DAY, removed_at=NOW)

    with pytest.raises(NotTheLegalRepresentative):
        check_legal_representative_agrees([successor], [former, successor], by=CHAIR, now=NOW)


def test_appointing_another_person_keeps_the_mandate_of_the_contact_address() -> None:
    assert superseded_by(entrusting(CHAIR), [replace(CLERK, is_contact=True)]) == []


def test_full_mandate_can_be_removed_if_another_covers_the_rest_of_its_term() -> None:
    removed = replace(CLERK, valid_until=NOW + 4 * DAY)
    expired = replace(CLERK, subject=CHAIR, valid_until=NOW + DAY)
    covering = replace(removed, subject=CHAIR, valid_from=NOW + 2 * DAY)

    check_not_last_full_mandate(removed, [removed, expired, covering], now=NOW + 3 * DAY)
