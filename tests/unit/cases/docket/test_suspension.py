"""Suspending a case pending the police, a court or an authority (Art. 22)."""

from datetime import date, timedelta
from zoneinfo import ZoneInfo

import pytest

from services.cases.docket.domain.acts import Extension, ExtensionRequest
from services.cases.docket.domain.lifecycle import VIOLATION_CASE, WAITING, Action
from services.cases.docket.domain.matter import Deadline, Matter
from services.cases.docket.domain.suspension import check_not_alone, last_day_after
from services.cases.docket.domain.terms import deadlines_after, last_day_if_refused, latest_last_day
from services.cases.docket.errors import WaitsTooLong
from shared.kernel.actor import Subject
from shared.kernel.rulebook import REFERENCE_RULEBOOK as RULES
from tests.unit.cases.examples import DECIDER, NOW, OFFICER, TODAY, a_deadline, a_matter, an_entry

ZONE = ZoneInfo("Asia/Shanghai")
RESPONSE, INVESTIGATION = "violation.response_term", "violation.investigation_term"


def day(days: int) -> date:
    return TODAY + timedelta(days=days)


def waiting(*waits: tuple[int, Subject], deadlines: tuple[Deadline, ...] = ()) -> Matter:
    entries = (an_entry(Action.EXTENSION, Extension(WAITING, day(n)), by) for n, by in waits)
    return a_matter(VIOLATION_CASE, {}, an_entry(Action.SERVICE), *entries, deadlines=deadlines)


def test_a_term_that_is_over_stays_over_also_before_the_timer_has_seen_it() -> None:
    matter = waiting(deadlines=(a_deadline(RESPONSE, 0), a_deadline(INVESTIGATION, 10)))
    wait = Extension(WAITING, day(100))
    moved = deadlines_after(matter, Action.EXTENSION, wait, RULES, NOW, ZONE)
    assert [(one.rule, one.due_on) for one in moved] == [(INVESTIGATION, day(110))]


@pytest.mark.parametrize(("rule", "left"), [(RESPONSE, 7), (INVESTIGATION, 1)])
def test_a_unit_keeps_a_week_if_the_wait_ends_early(rule: str, left: int) -> None:
    assert last_day_after(waiting((100, OFFICER)), a_deadline(rule, 101), TODAY, TODAY) == day(left)


def test_the_wait_does_not_use_up_the_time_for_extensions() -> None:
    matter = waiting((200, OFFICER), (100, OFFICER))
    assert latest_last_day(matter, RESPONSE, RULES, ZONE) == day(100 + 15 + 30)


def test_a_refusal_of_more_time_leaves_its_days_after_the_wait() -> None:
    asked = an_entry(Action.EXTENSION_REQUEST, ExtensionRequest(RESPONSE, day(20), days_left=5))
    entries, term = waiting((100, OFFICER)).entries, a_deadline(RESPONSE, 120)
    matter = a_matter(VIOLATION_CASE, {}, entries[0], asked, entries[1], deadlines=[term])
    assert last_day_if_refused(matter, RESPONSE, TODAY) == day(105)


@pytest.mark.parametrize(
    ("waits", "latest"),
    [
        ([], 300 + 366),
        ([(300, OFFICER)], 366),
        ([(300, DECIDER)], 300 + 366),
        ([(200, OFFICER), (300, DECIDER)], 300 + 366),
        ([(350, OFFICER), (300, DECIDER)], 366),
    ],
)
def test_after_a_year_in_all_a_colleague_must_renew_the_wait(
    waits: list[tuple[int, Subject]], latest: int
) -> None:
    check_not_alone(waiting(*waits), day(latest), OFFICER, day(300), ZONE)
    with pytest.raises(WaitsTooLong):
        check_not_alone(waiting(*waits), day(latest + 1), OFFICER, day(300), ZONE)
