"""A registrar who represents a unit cannot be the second approver of actions that concern it."""

from services.membership.register.domain.rules import withhold_on_conflict_of_interest
from shared.kernel.pending import OfficerIsConcerned

BOTH = ["confirmation", "retraction"]


def test_conflict_of_interest_withholds_only_the_approval_and_gives_the_reason() -> None:
    earlier = OfficerIsConcerned()
    allowed, withheld = withhold_on_conflict_of_interest(
        "confirmation", BOTH, {"other": earlier}, is_concerned=True
    )
    assert allowed == ["retraction"]
    assert isinstance(withheld["confirmation"], OfficerIsConcerned)
    assert withheld["other"] is earlier


def test_registrar_without_a_conflict_of_interest_keeps_all_actions() -> None:
    assert withhold_on_conflict_of_interest("confirmation", BOTH, {}, is_concerned=False) == (
        BOTH,
        {},
    )


def test_unavailable_action_is_not_reported_as_withheld() -> None:
    found = withhold_on_conflict_of_interest("confirmation", ["retraction"], {}, is_concerned=True)
    assert found == (["retraction"], {})
