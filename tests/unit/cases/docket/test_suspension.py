"""Suspending a case pending the police, a court or an authority (Art. 22)."""

from datetime import date, timedelta
from zoneinfo import ZoneInfo

import pytest

from services.cases.docket.domain.acts import Extension, ExtensionRequest
from services.cases.docket.domain.deadlines import (
    deadlines_after,
    due_date_if_refused,
    latest_due_date,
)
from services.cases.docket.domain.lifecycle import SUSPENSION_KEY, Action
from services.cases.docket.domain.matter import Deadline, Matter
from services.cases.docket.domain.procedures import VIOLATION_CASE
from services.cases.docket.domain.suspension import (
    check_suspension_limit,
    due_date_after_suspension,
)
from services.cases.docket.errors import WaitsTooLong
from shared.kernel.actor import Subject
from shared.kernel.rulebook import REFERENCE_RULEBOOK as RULES
from tests.unit.cases.examples import DECIDER, NOW, OFFICER, TODAY, a_deadline, a_matter, an_entry

ZONE = ZoneInfo("Asia/Shanghai")
RESPONSE, INVESTIGATION = "violation.response_term", "violation.investigation_term"


def day(days: int) -> date:
    return TODAY + timedelta(days=days)


def suspended_case(*waits: tuple[int, Subject], deadlines: tuple[Deadline, ...] = ()) -> Matter:
    entries = (an_entry(Action.EXTENSION, Extension(SUSPENSION_KEY, day(n)), by) for n, by in waits)
    return a_matter(VIOLATION_CASE, {}, an_entry(Action.SERVICE), *entries, deadlines=deadlines)


def test_suspension_does_not_move_an_expired_deadline_not_yet_marked_as_missed() -> None:
    matter = suspended_case(deadlines=(a_deadline(RESPONSE, 0), a_deadline(INVESTIGATION, 10)))
    wait = Extension(SUSPENSION_KEY, day(100))
    moved = deadlines_after(matter, Action.EXTENSION, wait, RULES, NOW, ZONE)
    assert [(one.rule, one.due_on) for one in moved] == [(INVESTIGATION, day(110))]


@pytest.mark.parametrize(("rule", "left"), [(RESPONSE, 7), (INVESTIGATION, 1)])
def test_unit_has_at_least_a_week_if_the_suspension_ends_early(rule: str, left: int) -> None:
    assert due_date_after_suspension(
        suspended_case((100, OFFICER)), a_deadline(rule, 101), TODAY, TODAY
    ) == day(left)


def test_suspension_does_not_count_toward_the_extension_limit() -> None:
    matter = suspended_case((200, OFFICER), (100, OFFICER))
    assert latest_due_date(matter, RESPONSE, RULES, ZONE) == day(100 + 15 + 30)


def test_days_left_after_a_refused_extension_start_when_the_suspension_ends() -> None:
    asked = an_entry(Action.EXTENSION_REQUEST, ExtensionRequest(RESPONSE, day(20), days_left=5))
    entries, term = suspended_case((100, OFFICER)).entries, a_deadline(RESPONSE, 120)
    matter = a_matter(VIOLATION_CASE, {}, entries[0], asked, entries[1], deadlines=[term])
    assert due_date_if_refused(matter, RESPONSE, TODAY) == day(105)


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
def test_suspension_beyond_one_year_in_total_needs_another_officer(
    waits: list[tuple[int, Subject]], latest: int
) -> None:
    check_suspension_limit(suspended_case(*waits), day(latest), OFFICER, day(300), ZONE)
    with pytest.raises(WaitsTooLong):
        check_suspension_limit(suspended_case(*waits), day(latest + 1), OFFICER, day(300), ZONE)
