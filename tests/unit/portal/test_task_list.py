"""The to-do list on the home page."""

from datetime import date

from services.cases.docket.domain.procedures import REPORT, VIOLATION_CASE
from services.portal.client.notifications.inbox import MessageHeading
from services.portal.views.circulars.inbox import DAILY_REMINDER, threads_of
from services.portal.views.home.tasks import (
    MATTER_UPDATED,
    Task,
    TaskPrincipal,
    headline_of,
    in_order,
    news_in,
    overflow_task,
    tasks_in,
)
from services.portal.web.i18n import using_language
from tests.support.pages.agendas import agenda_with_item

FIRST, SECOND = TaskPrincipal("mem_1", "甲"), TaskPrincipal("mem_2", "乙")


def test_overdue_tasks_come_first_and_those_without_a_deadline_last():
    ordered = [
        Task("a", "", due_on=date(2026, 1, 1), is_overdue=True),
        Task("b", "", due_on=date(2026, 2, 1), is_overdue=True),
        Task("c", "", due_on=date(2026, 3, 1)),
        Task("d", "", due_on=date(2026, 4, 1)),
        Task("e", ""),
        overflow_task("f"),
    ]
    assert in_order(reversed(ordered)) == ordered


def test_each_member_has_its_own_vote_but_a_person_has_one_application():
    agendas = [agenda_with_item("proposals/prp_1"), None, agenda_with_item("applications/app_1")]
    found = in_order([*tasks_in(agendas, FIRST), *tasks_in(agendas, SECOND)])
    assert [(task.path, task.principal) for task in found] == [
        ("proposals/prp_1", FIRST),
        ("applications/app_1", None),
        ("proposals/prp_1", SECOND),
    ]


def test_a_full_agenda_links_to_the_rest_even_if_it_shows_no_task():
    waiting = agenda_with_item("proposals/prp_1", has_more=True, waits_for="opening")
    (task,) = (task for task in tasks_in([waiting], SECOND) if not task.is_waiting)
    assert (task.is_overflow, task.principal) == (True, SECOND)


def test_news_is_the_latest_message_on_each_topic_and_no_call_to_act():
    unread = [
        MessageHeading.model_construct(kind=kind, link=link, topic="", acknowledge_by=deadline)
        for kind, link, deadline in (
            ("amendments.proposal.decided.v1", "one", None),
            ("amendments.proposal.reminder_due.v1", "two", None),
            ("membership.application.waits.v1", "three", None),
            ("notifications.circular.issued.v1", "four", "2027-01-01"),
            ("amendments.proposal.called.v1", "one", None),
        )
    ]
    assert news_in(unread) == unread[:1]


def test_a_task_that_its_reader_is_barred_from_is_only_waited_for():
    def is_waiting(code):
        barred = {"action": "approval", "code": code, "reason": {}, "who_can": {}}
        (task,) = tasks_in(
            [agenda_with_item("applications/app_1", withheld_actions=[barred])], None
        )
        return task.is_waiting

    assert is_waiting("handler_is_party")
    assert not is_waiting("rules_not_accepted")  # the registrar can still return or refuse it


def test_a_merged_case_is_not_called_the_complaint_of_the_accused():
    def headline(path):
        link = f"https://g.example/v1/{path}_{'a' * 32}"
        return headline_of(
            MessageHeading.model_construct(kind=MATTER_UPDATED, step="joining", link=link)
        )

    with using_language("en"):
        assert "merged" in headline(f"violation-cases/{VIOLATION_CASE.prefix}")
        assert "Your complaint" in headline(f"reports/{REPORT.prefix}")


def test_the_inbox_shows_only_the_latest_daily_reminder():
    messages = [
        MessageHeading.model_construct(id=id, kind=DAILY_REMINDER, topic=None) for id in "ba"
    ]
    assert threads_of(messages) == [messages[:1]]
