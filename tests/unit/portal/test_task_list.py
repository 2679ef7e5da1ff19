"""The one list of what waits for a visitor."""

from typing import Any

from services.portal.duties import MORE, WAITS, Duty, in_order, news_in, of_unit
from services.portal.home import QUEUES
from services.portal.steps import steps_of
from services.portal.words import names

FIRST, SECOND = {"member_id": "mem_1"}, {"member_id": "mem_2"}


def agenda(path: str, *, has_more: bool = False, **but: Any) -> dict[str, Any]:
    due = {"url": f"https://g.example/v1/{path}", "rule": "term", "due_on": "2027-03-01"}
    rest = {"title_zh": None, "title_en": None, "binds": [], "is_mine": True, "then": None}
    return {"items": [{**due, **rest, **but}], "has_more": has_more}


def test_overdue_duties_come_first_and_those_of_others_last() -> None:
    ordered = [
        Duty("a", "term", due_on="2026-01-01", is_overdue=True),
        Duty("b", "term", due_on="2026-02-01", is_overdue=True),
        Duty("c", "term", due_on="2026-03-01"),
        Duty("d", "term", due_on="2026-04-01"),
        Duty("e", "term"),
        Duty("f", "term", who=("registrar",), due_on="2026-03-01"),
        Duty("g", MORE),
    ]
    assert in_order(reversed(ordered)) == ordered


def test_each_unit_has_its_own_vote_but_a_person_has_one_application() -> None:
    agendas = [agenda("proposals/prp_1"), None, agenda("applications/app_1")]
    found = in_order([*of_unit(agendas, FIRST), *of_unit(agendas, SECOND)])
    assert [(duty.path, duty.unit) for duty in found] == [
        ("proposals/prp_1", FIRST),
        ("applications/app_1", None),
        ("proposals/prp_1", SECOND),
    ]


def test_what_is_cut_off_is_said_also_if_nothing_that_was_read_is_a_duty() -> None:
    waiting = agenda("proposals/prp_1", has_more=True, waits_for="opening")
    assert [(duty.what, duty.unit) for duty in of_unit([waiting], SECOND)] == [(MORE, SECOND)]


def test_news_are_the_latest_notice_about_each_object_and_no_call_to_act() -> None:
    unread = [
        {"kind": kind, "link": link, "acknowledge_by": by}
        for kind, link, by in (
            ("amendments.proposal.decided.v1", "one", None),
            ("amendments.proposal.reminder_due.v1", "two", None),
            ("membership.application.waits.v1", "three", None),
            ("notifications.circular.issued.v1", "four", {"on": "2027-01-01"}),
            ("amendments.proposal.called.v1", "one", None),
        )
    ]
    assert news_in(unread) == unread[:1]


def test_every_step_without_a_last_day_has_words() -> None:
    used = {what for what, _ in WAITS.values()} | {what for _, _, what in QUEUES.values()}
    assert used - names().keys() == set()


def test_taking_back_support_is_folded_away_only_for_the_author() -> None:
    back = "support-retraction"
    assert steps_of({}, "proposals/prp_1", [back, "withdrawal"]).rare == [back]
    assert steps_of({}, "proposals/prp_1", [back]).usual == [back]
