"""Permissions and deadlines for requests that need a second officer's approval."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta

import pytest

from shared.kernel.actor import Actor, Role, Subject
from shared.kernel.pending import ApprovalQuestion, ApprovalRequest
from shared.kernel.text import Text
from shared.kernel.time_limits import working_days_after

NOW, DAY = datetime(2026, 3, 2, tzinfo=UTC), timedelta(days=1)
DECIDE = ["agreement", "declining"]


def officer(sub: str, role: Role = Role.REGISTRAR) -> Actor:
    return Actor(Subject("issuer", sub), frozenset({role}))


ACT = ApprovalRequest(
    id="pnd_1",
    question=ApprovalQuestion(
        title=Text("办理", "Do it"),
        changes=(),
        roles=frozenset({Role.REGISTRAR}),
        members=("mem_1",),
        parties=frozenset({Subject("issuer", "party")}),
    ),
    about=[],
    entered_by=Subject("issuer", "author"),
    entered_as=[Role.REGISTRAR],
    created_at=NOW,
    lapses_at=NOW + 2 * DAY,
)


@pytest.mark.parametrize(
    ("by", "represented", "allowed", "reason"),
    [
        (officer("other"), ["mem_2"], DECIDE, None),
        (officer("other", Role.AUTHORITY), [], DECIDE, None),
        (officer("author"), [], ["retraction"], "entered_by_you"),
        (officer("other", Role.SECRETARY), [], [], "second_officer_needed"),
        (officer("party"), [], [], "officer_is_concerned"),
        (officer("other"), ["mem_1"], [], "officer_is_concerned"),
    ],
)
def test_only_another_officer_without_a_conflict_of_interest_can_decide(
    by: Actor, represented: list[str], allowed: list[str], reason: str | None
) -> None:
    found, withheld = ACT.actions_of(by, represented, NOW)
    assert (found, [one.code for one in withheld.values()]) == (allowed, [reason] * bool(reason))


def test_author_can_self_approve_after_the_waiting_period_until_expiry() -> None:
    act = replace(ACT, alone_from=NOW + DAY)
    by_day = [act.actions_of(officer("author"), [], NOW + n * DAY)[0] for n in range(3)]
    assert by_day == [["retraction"], ["agreement", "retraction"], []]


@pytest.mark.parametrize(
    ("start", "countries", "last"),
    [
        (date(2025, 9, 26), (), date(2025, 10, 10)),
        (date(2025, 9, 27), (), date(2025, 10, 10)),
        # The National Day holiday covers six weekdays, and makes one Sunday and one Saturday working days.
        (date(2025, 9, 26), ("CN",), date(2025, 10, 16)),
    ],
)
def test_working_days_exclude_weekends_and_public_holidays(
    start: date, countries: tuple[str, ...], last: date
) -> None:
    assert working_days_after(start, 10, countries) == last
