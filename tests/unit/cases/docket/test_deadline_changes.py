"""Restarting, extending, postponing and replaying the deadlines of a matter. ``NOW`` is noon of 1 October 2026."""

from dataclasses import replace
from datetime import date, datetime
from zoneinfo import ZoneInfo

import pytest

from services.cases.docket.domain.acts import (
    NOTHING,
    Audience,
    Decision,
    Extension,
    ExtensionRefusal,
    ExtensionRequest,
    InspectionQuestion,
    Reconsideration,
    Statement,
)
from services.cases.docket.domain.deadlines import (
    deadlines_after,
    due_date_if_refused,
    has_made_statement,
    latest_due_date,
    max_extension_key,
    pending_extension_request,
    postpone_deadline,
    reminders_of,
    replay_deadlines,
)
from services.cases.docket.domain.lifecycle import (
    HEARING_TERM,
    RECONSIDERATION_TERM,
    RESPONSE_TERM,
    SUSPENSION_KEY,
    Action,
    AudienceKind,
    Capacity,
)
from services.cases.docket.domain.matter import Deadline
from services.cases.docket.domain.procedures import DISPUTE, INSPECTION, REPORT, VIOLATION_CASE
from shared.kernel.rulebook import REFERENCE_RULEBOOK as RULES
from tests.unit.cases.examples import NOW, OFFICER, TODAY, A, B, C, a_deadline, a_matter, an_entry

ZONE = ZoneInfo("Asia/Shanghai")
ANSWER, INVESTIGATION = "dispute.answer_term", "violation.investigation_term"
PUBLICATION, OBJECTION = "violation.publication_term", "violation.objection_term"
SERVICE = an_entry(Action.SERVICE, by=OFFICER)


def october(day):
    return date(2026, 10, day)


def at(day, hour=0):
    return datetime(2026, 10, day, hour, tzinfo=ZONE)


def a_case(*entries, deadlines=()):
    return a_matter(VIOLATION_CASE, {C: Capacity.RESPONDENT}, *entries, deadlines=deadlines)


def a_dispute(*entries):
    parties = {A: Capacity.PARTY, B: Capacity.PARTY}
    return a_matter(DISPUTE, parties, *entries, deadlines=[a_deadline(ANSWER, 2)])


def an_extension(rule, day, by=OFFICER):
    return an_entry(Action.EXTENSION, Extension(rule, october(day)), by)


def a_request(rule=RESPONSE_TERM, days_left=5):
    return an_entry(Action.EXTENSION_REQUEST, ExtensionRequest(rule, october(21), days_left), C)


def due_dates(matter, action, payload=NOTHING, party=None):
    """Return the due dates of the deadlines that a new entry changes, with None for those that it meets."""
    changed = deadlines_after(matter, action, payload, RULES, NOW, ZONE, party)
    return {one.rule: one.due_on if one.is_running else None for one in changed}


def test_a_deadline_counts_from_the_local_date_and_ends_at_local_midnight():
    started = deadlines_after(a_case(), Action.SERVICE, NOTHING, RULES, at(2, 1), ZONE)
    assert started == [Deadline(RESPONSE_TERM, "22", october(17), at(18), at(10, 9))]


@pytest.mark.parametrize(("until", "reminded"), [(1, 1), (2, 2), (4, 3), (5, 3)])
def test_the_first_reminder_is_halfway_to_the_due_date_rounded_up(until, reminded):
    extension = Extension(RESPONSE_TERM, october(until))
    (moved,) = deadlines_after(a_case(), Action.EXTENSION, extension, RULES, NOW, ZONE)
    assert moved.remind_at == at(reminded, 9)


def test_a_suspension_moves_the_deadline_and_reminds_halfway_after_the_resumption():
    case = a_case(deadlines=[a_deadline(RESPONSE_TERM, 10)])
    suspension = Extension(SUSPENSION_KEY, october(11))
    moved = deadlines_after(case, Action.EXTENSION, suspension, RULES, NOW, ZONE)
    assert moved == [Deadline(RESPONSE_TERM, "22", october(21), at(22), at(16, 9))]


@pytest.mark.parametrize(
    ("authors", "party", "restarts"),
    [
        ([], A, True),
        ([], None, True),
        ([A, B], A, True),
        ([B, A], A, False),
        ([A, None], A, False),
        ([A, OFFICER], A, True),
    ],
)
def test_a_party_restarts_the_deadline_only_when_it_is_its_turn(authors, party, restarts):
    dispute = a_dispute(*(an_entry(Action.RESPONSE, by=author) for author in authors))
    expected = {ANSWER: october(31)} if restarts else {}
    assert due_dates(dispute, Action.OFFER, party=party) == expected


@pytest.mark.parametrize(
    ("requests", "moved"),
    [([], {}), ([3], {}), ([4], {ANSWER: october(4)}), ([25], {ANSWER: october(20)})],
)
def test_parties_extend_a_deadline_only_to_a_later_date_that_all_requested(requests, moved):
    dispute = a_dispute(*(an_extension(ANSWER, day, B) for day in requests))
    assert due_dates(dispute, Action.EXTENSION, Extension(ANSWER, october(20)), A) == moved


@pytest.mark.parametrize(("named", "due_on"), [(None, october(31)), (october(9), october(9))])
def test_an_inspection_is_due_on_the_named_date_or_after_the_rulebooks_term(named, due_on):
    question = InspectionQuestion(["art_13"], Audience(AudienceKind.ALL), due_on=named)
    started = due_dates(a_matter(INSPECTION, {}), Action.OPENING, question)
    assert started == {"inspection.answer_term": due_on}


@pytest.mark.parametrize(
    ("capacity", "earlier", "started"),
    [
        (Capacity.REPORTER, Action.FILING, {OBJECTION: october(16)}),
        (Capacity.REPORTER, Action.OBJECTION, {}),
        (Capacity.INFORMANT, Action.TIP, {}),
    ],
)
def test_only_a_reporter_can_object_to_a_refusal_and_only_once(capacity, earlier, started):
    report = a_matter(REPORT, {A: capacity}, an_entry(earlier))
    assert due_dates(report, Action.REFUSAL) == started


@pytest.mark.parametrize(
    ("review", "due_on"), [(Action.RECONSIDERATION_REQUEST, None), (Action.REOPENING, october(16))]
)
def test_a_confirmed_decision_can_be_challenged_again_only_after_a_reopening(review, due_on):
    decision = an_entry(Action.DECISION, Decision("circular"))
    case = a_case(decision, an_entry(review), deadlines=[a_deadline(RECONSIDERATION_TERM, 5)])
    changed = due_dates(case, Action.RECONSIDERATION, Reconsideration("confirmed"))
    assert changed == {PUBLICATION: october(16), RECONSIDERATION_TERM: due_on}


def test_a_harsher_sanction_can_be_challenged_even_after_an_earlier_request():
    decision = an_entry(Action.DECISION, Decision("circular"))
    case = a_case(decision, an_entry(Action.RECONSIDERATION_REQUEST), an_entry(Action.REOPENING))
    harsher = Reconsideration("replaced", measure="cancellation")
    assert due_dates(case, Action.RECONSIDERATION, harsher)[RECONSIDERATION_TERM] == october(16)


def test_a_deadline_that_an_entry_meets_and_restarts_loses_its_extension():
    case = a_case(deadlines=[a_deadline(PUBLICATION, 60)])
    assert due_dates(case, Action.DISCONTINUANCE) == {PUBLICATION: october(16)}


@pytest.mark.parametrize(
    ("review", "met"),
    [
        (Action.RECONSIDERATION_REQUEST, [RESPONSE_TERM, RECONSIDERATION_TERM]),
        (Action.REOPENING, [RESPONSE_TERM]),
    ],
)
def test_a_response_to_a_reopening_does_not_waive_the_request_for_reconsideration(review, met):
    running = [a_deadline(rule, 5) for rule in (RESPONSE_TERM, RECONSIDERATION_TERM, INVESTIGATION)]
    case = a_case(an_entry(review), deadlines=running)
    assert due_dates(case, Action.RESPONSE, Statement(complete=True)) == dict.fromkeys(met)


STATEMENT = an_entry(Action.RESPONSE, Statement(), C)


@pytest.mark.parametrize(
    ("entries", "has_made"),
    [
        ([STATEMENT], True),
        ([SERVICE, STATEMENT], True),
        ([SERVICE, STATEMENT, SERVICE], False),
        ([SERVICE, STATEMENT, an_extension(RESPONSE_TERM, 20)], True),
        ([SERVICE, STATEMENT, an_extension(RESPONSE_TERM, 20, by=None)], False),
        ([SERVICE, STATEMENT, an_extension(HEARING_TERM, 20, by=None)], True),
        ([SERVICE, an_entry(Action.RECONSIDERATION_REQUEST, Statement(), C)], False),
    ],
)
def test_a_statement_counts_only_for_a_deadline_that_started_before_it(entries, has_made):
    assert has_made_statement(a_case(*entries), RESPONSE_TERM, ZONE) is has_made


@pytest.mark.parametrize(
    ("entries", "is_pending", "due_on"),
    [
        ([], False, 21),
        ([a_request()], True, 6),
        ([a_request(days_left=0)], True, 2),
        ([a_request(days_left=25)], True, 21),
        ([a_request(), a_request(HEARING_TERM, days_left=9)], True, 6),
        ([a_request(), SERVICE], False, 21),
        ([a_request(), an_extension(RESPONSE_TERM, 21)], False, 21),
        (
            [a_request(), an_entry(Action.EXTENSION_REFUSAL, ExtensionRefusal(RESPONSE_TERM))],
            False,
            21,
        ),
    ],
)
def test_refusing_a_pending_request_leaves_the_remaining_days_and_at_least_one(
    entries, is_pending, due_on
):
    case = a_case(SERVICE, *entries, deadlines=[a_deadline(RESPONSE_TERM, 20)])
    assert (pending_extension_request(case, RESPONSE_TERM) is not None) is is_pending
    assert due_date_if_refused(case, RESPONSE_TERM, TODAY) == october(due_on)


@pytest.mark.parametrize(
    ("rule", "key"),
    [
        (ANSWER, "dispute.extension_term"),
        (RESPONSE_TERM, "violation.extension_term"),
        (INVESTIGATION, "violation.organ_extension_term"),
    ],
)
def test_the_associations_deadlines_have_their_own_extension_limit(rule, key):
    assert max_extension_key(rule) == key


SERVED_AT_NIGHT = replace(SERVICE, entered_at=at(3, 1))


@pytest.mark.parametrize(
    ("entries", "day"),
    [
        ([SERVICE, SERVED_AT_NIGHT], 17),
        ([an_extension(SUSPENSION_KEY, 8), SERVED_AT_NIGHT], 22),
        ([SERVED_AT_NIGHT, replace(an_extension(SUSPENSION_KEY, 8), entered_at=at(5, 1))], 20),
    ],
    ids=["served again", "served while suspended", "suspended later"],
)
def test_the_extension_limit_counts_from_the_last_start_without_suspended_days(entries, day):
    assert latest_due_date(a_case(*entries), RESPONSE_TERM, RULES, ZONE) == date(2026, 11, day)


def test_each_step_in_a_dispute_restarts_the_extension_limit():
    dispute = a_dispute(an_entry(Action.FILING), replace(an_entry(Action.OFFER), entered_at=at(3)))
    assert latest_due_date(dispute, ANSWER, RULES, ZONE) == date(2027, 1, 31)


@pytest.mark.parametrize(
    ("rule", "pending", "reminders"),
    [
        (RESPONSE_TERM, at(9, 9), [at(9, 9), at(19, 9)]),
        (RESPONSE_TERM, at(16, 9), [at(19, 9)]),
        (RESPONSE_TERM, None, [at(19, 9)]),
        (INVESTIGATION, None, []),
    ],
)
def test_the_last_reminder_moves_with_a_postponed_deadline(rule, pending, reminders):
    moved = postpone_deadline(Deadline(rule, "22", october(16), at(17), pending), october(19), ZONE)
    assert (moved.due_on, moved.ends_at) == (october(19), at(20))
    assert list(reminders_of(moved, ZONE)) == reminders


@pytest.mark.parametrize(
    ("number", "entries", "due_on", "changes"),
    [(1, 1, 17, True), (2, 2, 17, False), (3, 3, 20, True), (4, 3, 20, False)],
)
def test_a_replay_restores_the_deadlines_as_of_an_entry(number, entries, due_on, changes):
    served = replace(SERVICE, entered_at=at(2, 1))
    docket = served, an_entry(Action.NOTE), an_extension(RESPONSE_TERM, 20)
    case = a_case(*docket, deadlines=[a_deadline(HEARING_TERM, 40)])
    then, changed = replay_deadlines(case, number, RULES, ZONE)
    assert then.entries == case.entries[:entries]
    assert {rule: d.due_on for rule, d in then.deadlines.items()} == {
        RESPONSE_TERM: october(due_on)
    }
    assert changed == ([then.deadlines[RESPONSE_TERM]] if changes else [])


def test_a_replay_does_not_grant_the_extension_that_only_one_party_requested():
    dispute = a_dispute(an_entry(Action.FILING, by=A), an_extension(ANSWER, 20, A))
    then, changed = replay_deadlines(dispute, 2, RULES, ZONE)
    assert (then.deadlines[ANSWER].due_on, changed) == (october(31), [])


def test_a_replay_before_the_first_entry_has_no_deadlines():
    then, changed = replay_deadlines(a_case(SERVICE), 0, RULES, ZONE)
    assert (then.entries, then.deadlines, changed) == ([], {}, [])
