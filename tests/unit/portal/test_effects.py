"""The sentences that say what a ruling, a publication or a withdrawal will do."""

from dataclasses import replace
from datetime import date

import pytest

from services.portal.client.amendments.proposals import PromulgationDays
from services.portal.client.lookups import RulebookRule, Term
from services.portal.client.membership.endings import EarliestWithdrawal
from services.portal.views.cases.effects import (
    RulingChoices,
    RulingContext,
    describe_appeal_decision,
    describe_decision,
    describe_publication,
)
from services.portal.views.members.effects import describe_withdrawal
from services.portal.views.proposals.effects import describe_promulgation
from services.portal.web.effects import last_day_of
from services.portal.web.formats import Formats
from tests.support.postgres import ZONE

FORMATS = Formats("en", ZONE)


def may(day):
    return date(2027, 5, day) if day else None


TODAY = may(6)
CASE = RulingContext(
    "X", is_member=True, today=TODAY, appeal_until=may(21), default_on=may(22), formats=FORMATS
)
REPRIMANDED = replace(CASE, measure="circular")
PENDING = replace(CASE, measure="cancellation", pending_on=may(22))
OVERDUE = replace(PENDING, pending_on=may(5))
EXPELLED = replace(CASE, measure="cancellation", is_member=False, has_ended_membership=True)


def notice_of(days, shortest_days=None):
    term = Term(months=0, days=days)
    return RulebookRule(
        key="withdrawal.notice_term",
        value=term,
        article="28",
        given_by="house",
        shortest_days=shortest_days,
    )


@pytest.mark.parametrize(
    ("measure", "day", "expected"),
    [
        ("cancellation", None, "end on 22 May 2027, or later if it can still appeal then."),
        ("cancellation", 6, "X ends today, before its time to appeal has run out."),
        ("cancellation", 21, "end on 21 May 2027, before its time to appeal has run out."),
        ("cancellation", 22, "end on 22 May 2027, or later if it can still appeal then."),
        ("cancellation", 5, "5 May 2027 is in the past."),
        ("circular", 22, "The sanction for X is an internal circular."),
        ("none", 22, "The case of X is decided without a sanction."),
        ("", 22, "No sanction is selected."),
    ],
)
def test_a_decision_names_its_sanction_and_the_day(measure, day, expected):
    choices = RulingChoices(measure=measure, effective_on=may(day))

    assert expected in describe_decision(choices, CASE)[0]


def test_no_day_is_promised_to_an_officer_who_cannot_decide():
    choices = RulingChoices(measure="cancellation")

    (sentence,) = describe_decision(choices, replace(CASE, default_on=None))

    assert "cannot decide this case now" in sentence


def test_a_cancellation_ends_no_membership_that_has_already_ended():
    choices = RulingChoices(measure="cancellation")

    (sentence,) = describe_decision(choices, replace(CASE, is_member=False))

    assert "X is already no longer a member" in sentence


@pytest.mark.parametrize(
    ("case", "outcome", "measure", "expected"),
    [
        (CASE, "confirmed", "", "X is upheld. No sanction applies."),
        (REPRIMANDED, "confirmed", "cancellation", "upheld. The sanction is an internal circular."),
        (REPRIMANDED, "annulled", "circular", "X is set aside. No sanction applies."),
        (REPRIMANDED, "replaced", "none", "X is changed. No sanction applies."),
        (REPRIMANDED, "replaced", "cancellation", "X is set to end on 22 May 2027, or later"),
        (REPRIMANDED, "replaced", "", "No sanction is selected."),
        (REPRIMANDED, "", "circular", "No outcome is selected."),
        (PENDING, "confirmed", "", "X is set to end on 22 May 2027."),
        (PENDING, "replaced", "cancellation", "22 May 2027 at the earliest."),
        (replace(PENDING, is_reopened=True), "confirmed", "", "22 May 2027 at the earliest."),
        (replace(PENDING, is_member=False), "confirmed", "", "membership of X stands."),
        (PENDING, "replaced", "circular", "X is lifted. The sanction is an internal circular."),
        (OVERDUE, "confirmed", "", "so membership of X ends today."),
        (OVERDUE, "replaced", "cancellation", "can end the membership of X today."),
        (replace(EXPELLED, is_member=True), "confirmed", "", "membership of X stands."),
    ],
)
def test_an_appeal_decision_names_the_sanction_that_then_applies(case, outcome, measure, expected):
    choices = RulingChoices(outcome=outcome, measure=measure)

    assert expected in " ".join(describe_appeal_decision(choices, case))


@pytest.mark.parametrize(
    ("cancellation", "expected"),
    [("readmitted", "lifted from 3 May 2027."), ("never_ceased", "never taken effect.")],
)
def test_a_lifted_expulsion_says_from_when(cancellation, expected):
    choices = RulingChoices(outcome="annulled", cancellation=cancellation, readmitted_from=may(3))

    assert describe_appeal_decision(choices, EXPELLED)[0].endswith(expected)


def test_a_result_without_a_breach_accuses_nobody():
    (sentence,) = describe_publication("X", has_breach=False, may_need_approval=False)

    assert "with no breach found" in sentence


@pytest.mark.parametrize(
    ("earliest", "entered", "expected"),
    [
        (6, None, "takes effect today."),
        (6, 20, "takes effect on 20 May 2027."),
        (10, None, "takes effect on 10 May 2027."),
        (10, 9, "cannot take effect on 9 May 2027."),
        (10, 21, "on a day from 10 May 2027 to 20 May 2027."),
        (20, 21, "only on 20 May 2027."),
    ],
)
def test_an_amendment_takes_effect_on_the_earliest_day_or_a_possible_one(
    earliest, entered, expected
):
    days = PromulgationDays(as_of=TODAY, earliest_on=may(earliest), latest_on=may(20))

    assert expected in " ".join(describe_promulgation("T", may(entered), days, FORMATS))


@pytest.mark.parametrize(
    ("earliest", "day", "expected"),
    [
        (6, None, "X ends today"),
        (6, 6, "X ends today"),
        (6, 7, "X is set to end on 7 May 2027."),
        (6, 5, "5 May 2027 is in the past."),
        (17, None, "X is set to end on 17 May 2027."),
        (17, 16, "the earliest date is 17 May 2027."),
        (17, 17, "X is set to end on 17 May 2027."),
    ],
)
def test_a_withdrawal_respects_the_notice_period(earliest, day, expected):
    days = EarliestWithdrawal(as_of=TODAY, earliest_on=may(earliest))

    assert expected in describe_withdrawal("X", may(day), days, FORMATS)


def test_a_time_limit_lasts_at_least_its_minimum():
    assert last_day_of(notice_of(2, shortest_days=7), TODAY) == may(13)
