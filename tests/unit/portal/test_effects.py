"""The sentences that say what a ruling, a publication or a withdrawal will do."""

from dataclasses import replace
from datetime import date

import pytest

from services.portal.client.lookups import RulebookRule, Term
from services.portal.views.cases.effects import (
    RulingChoices,
    RulingContext,
    describe_appeal_decision,
    describe_decision,
    describe_publication,
)
from services.portal.views.members.effects import NOTICE, describe_withdrawal
from services.portal.views.proposals.effects import describe_promulgation
from services.portal.web.effects import last_day_of
from services.portal.web.formats import Formats
from tests.support.postgres import ZONE

FORMATS = Formats("en", ZONE)


def may(day):
    return date(2027, 5, day) if day else None


TODAY = may(6)
CASE = RulingContext("X", is_member=True, today=TODAY, appeal_until=may(21), formats=FORMATS)
REPRIMANDED = replace(CASE, measure="circular")
PENDING = replace(CASE, measure="cancellation", pending_on=may(22))
OVERDUE = replace(PENDING, pending_on=may(5))
EXPELLED = replace(CASE, measure="cancellation", is_member=False, has_ended_membership=True)


def notice_of(days, shortest_days=None):
    term = Term(months=0, days=days)
    return RulebookRule(
        key=NOTICE, value=term, article="28", given_by="house", shortest_days=shortest_days
    )


@pytest.mark.parametrize(
    ("measure", "day", "expected"),
    [
        ("cancellation", None, "X ends today, before its time to appeal has run out."),
        ("cancellation", 6, "X ends today, before"),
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
        (REPRIMANDED, "replaced", "cancellation", "X ends today, before its time to appeal"),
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
    ("voted", "entered", "expected"),
    [
        (None, None, "takes effect today."),
        (None, 20, "takes effect on 20 May 2027."),
        (None, 5, "5 May 2027 is in the past."),
        (20, None, "takes effect on 20 May 2027."),
        (5, None, "takes effect today."),
    ],
)
def test_an_amendment_takes_effect_on_the_voted_day_or_the_entered_one(voted, entered, expected):
    sentences = describe_promulgation(
        "T", voted_on=may(voted), entered_on=may(entered), today=TODAY, formats=FORMATS
    )

    assert expected in sentences[0]


@pytest.mark.parametrize(
    ("notice_days", "day", "expected"),
    [
        (0, None, "X ends today"),
        (0, 6, "X ends today"),
        (0, 7, "X is set to end on 7 May 2027."),
        (0, 5, "5 May 2027 is in the past."),
        (10, None, "X ends after the notice period of 10 days"),
        (10, 16, "16 May 2027 is within the notice period of 10 days."),
        (10, 17, "X is set to end on 17 May 2027."),
    ],
)
def test_a_withdrawal_respects_the_notice_period(notice_days, day, expected):
    sentence = describe_withdrawal(
        "X", may(day), notice=notice_of(notice_days), today=TODAY, formats=FORMATS
    )

    assert expected in sentence


def test_a_time_limit_lasts_at_least_its_minimum():
    assert last_day_of(notice_of(2, shortest_days=7), TODAY) == may(13)
