"""How changes to a unit's details affect its unreachable status."""

from services.membership.members.domain.reach import Causes, Finding, finding_in

RETURNED = Causes(post_returned=True)


def test_the_remark_is_set_whatever_the_causes() -> None:
    remark = {"unreachable": True}
    assert finding_in(remark, RETURNED, is_planned=False).rest == remark


def test_taking_the_mark_off_ends_the_causes_unless_it_is_planned() -> None:
    form = {"unreachable": False, "post_returned": True}
    found = finding_in(form, RETURNED, is_planned=False)
    assert found == Finding(True, None, {"unreachable": False})
    assert not finding_in(form, RETURNED, is_planned=True).is_reached


def test_returned_post_is_news_although_the_remark_is_not_set() -> None:
    found = finding_in({"unreachable": False, "post_returned": True}, Causes(), is_planned=False)
    assert (found.is_reached, found.post_returned) == (False, True)
