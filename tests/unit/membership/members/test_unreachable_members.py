"""How changes to a unit's details affect its unreachable status."""

from services.membership.members.domain.reachability import (
    ReachabilityUpdate,
    UnreachableCauses,
    reachability_update,
)

RETURNED = UnreachableCauses(post_returned=True)


def test_unreachable_flag_is_set_regardless_of_known_causes() -> None:
    remark = {"unreachable": True}
    assert reachability_update(remark, RETURNED, is_planned=False).rest == remark


def test_clearing_the_flag_resolves_the_causes_unless_the_change_is_scheduled() -> None:
    form = {"unreachable": False, "post_returned": True}
    found = reachability_update(form, RETURNED, is_planned=False)
    assert found == ReachabilityUpdate(True, None, {"unreachable": False})
    assert not reachability_update(form, RETURNED, is_planned=True).is_reached


def test_returned_post_is_recorded_even_if_the_unreachable_flag_is_not_set() -> None:
    found = reachability_update(
        {"unreachable": False, "post_returned": True}, UnreachableCauses(), is_planned=False
    )
    assert (found.is_reached, found.post_returned) == (False, True)
