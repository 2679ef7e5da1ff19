"""Splitting conduct into allegations (Art. 22)."""

from datetime import date

import pytest

from services.cases.docket.domain.acts import Conduct
from services.cases.docket.domain.matter import MembershipSpan
from services.cases.violations.domain import Version, allegations_of, is_accountable
from services.cases.violations.errors import OutsideMembership, UnknownProvision
from shared.kernel.time_limits import Term

FOUNDED, AMENDED = date(2020, 1, 1), date(2026, 6, 1)
VERSIONS = [Version(1, FOUNDED, ["art_9", "art_13"]), Version(2, AMENDED, ["art_13"])]
ALWAYS = [MembershipSpan(FOUNDED)]
FROM, TO = date(2026, 5, 20), date(2026, 6, 10)


def parts(
    *provisions: str, memberships: list[MembershipSpan] = ALWAYS, today: date = TO
) -> list[tuple[int, str, int, date, date]]:
    """Split conduct from ``FROM`` to ``TO`` into allegations: (number, provision, version, start date, end date)."""
    conduct = [Conduct(provision, "事实。", FROM, TO) for provision in provisions]
    return [
        (a.number, a.provision, a.convention_version, a.from_on, a.to_on)
        for a in allegations_of(conduct, VERSIONS, memberships, today)
    ]


def test_version_superseded_before_taking_effect_does_not_split_allegations() -> None:
    later = date(2026, 6, 5)
    versions = [
        VERSIONS[0],
        Version(2, later, ["art_13"]),
        Version(3, AMENDED, ["art_13"]),
        Version(4, later, ["art_13"]),
    ]
    found = allegations_of([Conduct("art_13", "事实。", FROM, TO)], versions, ALWAYS, TO)
    assert [(a.convention_version, a.to_on.day) for a in found] == [(1, 31), (3, 4), (4, 10)]


def test_conduct_before_and_after_an_amendment_becomes_two_allegations() -> None:
    assert parts("art_13", "art_9") == [
        (1, "art_13", 1, FROM, date(2026, 5, 31)),
        (2, "art_13", 2, AMENDED, TO),
        (3, "art_9", 1, FROM, TO),
    ]


def test_no_allegation_is_about_the_future() -> None:
    assert parts("art_9", today=AMENDED) == [(1, "art_9", 1, FROM, AMENDED)]


def test_allegations_cover_only_days_of_membership() -> None:
    twice = [MembershipSpan(FOUNDED, date(2026, 5, 22)), MembershipSpan(date(2026, 6, 9))]
    found = parts("art_9", memberships=twice)
    assert [(start.day, end.day) for *_, start, end in found] == [(20, 22), (9, 10)]


@pytest.mark.parametrize(
    "memberships",
    [[], [MembershipSpan(date(2026, 7, 1))], [MembershipSpan(FOUNDED, date(2026, 5, 1))]],
)
def test_conduct_outside_the_membership_is_refused(memberships: list[MembershipSpan]) -> None:
    with pytest.raises(OutsideMembership):
        parts("art_9", memberships=memberships)


def test_former_member_remains_liable_for_a_limited_period() -> None:
    term = Term(months=24)
    left = [MembershipSpan(FOUNDED, date(2026, 5, 1))]
    assert is_accountable(left, term, date(2028, 5, 1))
    assert not is_accountable(left, term, date(2028, 5, 2))
    assert is_accountable([*left, MembershipSpan(date(2027, 1, 1))], term, date(2040, 1, 1))
    assert not is_accountable([], term, FOUNDED)


def test_unknown_provision_is_refused() -> None:
    with pytest.raises(UnknownProvision):
        parts("art_99")
