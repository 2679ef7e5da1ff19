"""A registrar who represents a unit cannot be the second approver of actions that concern it."""

from services.membership.register.domain.rules import withheld_from_concerned
from shared.kernel.pending import OfficerIsConcerned

BOTH = ["confirmation", "retraction"]


def test_a_concerned_registrar_loses_only_the_act_of_the_second_and_learns_why() -> None:
    earlier = OfficerIsConcerned()
    allowed, withheld = withheld_from_concerned(
        "confirmation", BOTH, {"other": earlier}, is_concerned=True
    )
    assert allowed == ["retraction"]
    assert isinstance(withheld["confirmation"], OfficerIsConcerned)
    assert withheld["other"] is earlier


def test_a_registrar_without_an_interest_keeps_all_acts() -> None:
    assert withheld_from_concerned("confirmation", BOTH, {}, is_concerned=False) == (BOTH, {})


def test_an_act_that_is_not_possible_anyway_is_not_called_withheld() -> None:
    found = withheld_from_concerned("confirmation", ["retraction"], {}, is_concerned=True)
    assert found == (["retraction"], {})
