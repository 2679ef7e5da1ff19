"""Effects of docket entries on deadlines."""

from datetime import UTC, date, datetime, timedelta
from zoneinfo import ZoneInfo

from services.cases.docket.domain.acts import (
    NOTHING,
    ActionInput,
    Extension,
    ExtensionRefusal,
    ExtensionRequest,
    Statement,
)
from services.cases.docket.domain.deadlines import (
    deadlines_after,
    last_day_for_units,
    with_next_reminder,
)
from services.cases.docket.domain.lifecycle import DEADLINES, Action, Capacity
from services.cases.docket.domain.matter import Deadline, Matter
from services.cases.docket.domain.procedures import DISPUTE, PROCEDURES, VIOLATION_CASE
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Rulebook, RuleDefinition
from shared.kernel.time_limits import Term
from tests.unit.cases.examples import NOW, A, B, C, a_deadline, a_matter, an_entry

ZONE = ZoneInfo("Asia/Shanghai")
ANSWER = "dispute.answer_term"


def deadlines_changed_by(
    matter: Matter, action: Action, payload: ActionInput = NOTHING
) -> dict[str, Deadline]:
    changed = deadlines_after(matter, action, payload, REFERENCE_RULEBOOK, NOW, ZONE)
    return {deadline.rule: deadline for deadline in changed}


def a_dispute(*deadlines: Deadline) -> Matter:
    return a_matter(DISPUTE, {A: Capacity.PARTY, B: Capacity.PARTY}, deadlines=deadlines)


def test_filing_starts_a_deadline_with_reminders_halfway_and_on_the_last_day() -> None:
    started = deadlines_changed_by(a_dispute(), Action.FILING)[ANSWER]
    assert (started.due_on, started.article) == (date(2026, 10, 31), "21")
    assert started.remind_at is not None
    assert started.remind_at.astimezone(ZONE).date() == date(2026, 10, 16)
    last = with_next_reminder(started, started.remind_at, ZONE)
    assert last.remind_at is not None
    assert last.remind_at.astimezone(ZONE).date() == started.due_on
    assert with_next_reminder(last, last.remind_at, ZONE).remind_at is None


def test_deadline_in_the_spring_festival_moves_to_the_next_working_day() -> None:
    """In 2027 the festival ends on a Saturday, and the Sunday after it is a working day (Civil Code, Art. 203)."""
    switch = RuleDefinition("holidays.CN", Term(days=1), "22", "house")
    rulebook = Rulebook(2, (*REFERENCE_RULEBOOK.entries.values(), switch))
    before = datetime(2027, 1, 7, 4, tzinfo=UTC)
    for rules, last_day in ((REFERENCE_RULEBOOK, (2, 6)), (rulebook, (2, 14))):
        (started,) = deadlines_after(a_dispute(), Action.FILING, NOTHING, rules, before, ZONE)
        assert started.due_on == date(2027, *last_day)
        assert started.remind_at is not None
        assert started.remind_at.astimezone(ZONE).hour == 9


def test_deadline_after_a_refused_extension_skips_holidays() -> None:
    """Two days are left on 1 October 2026, and the National Day holiday lasts until the 7th."""
    switch = RuleDefinition("holidays.CN", Term(days=1), "22", "house")
    rulebook, rule = (
        Rulebook(2, (*REFERENCE_RULEBOOK.entries.values(), switch)),
        "violation.response_term",
    )
    asked = a_deadline(rule, 20)
    request = an_entry(Action.EXTENSION_REQUEST, ExtensionRequest(rule, asked.due_on, 2), C)
    case = a_matter(VIOLATION_CASE, {C: Capacity.RESPONDENT}, request, deadlines=[asked])
    (left,) = deadlines_after(
        case, Action.EXTENSION_REFUSAL, ExtensionRefusal(rule), rulebook, NOW, ZONE
    )
    assert left.due_on == date(2026, 10, 8)


def test_a_refused_extension_never_gives_more_time_than_was_asked_for() -> None:
    """The unit asked for 4 October 2026, a holiday. The next working day is the 8th."""
    switch = RuleDefinition("holidays.CN", Term(days=1), "22", "house")
    rulebook = Rulebook(2, (*REFERENCE_RULEBOOK.entries.values(), switch))
    asked = a_deadline("violation.response_term", 3)
    request = an_entry(Action.EXTENSION_REQUEST, ExtensionRequest(asked.rule, asked.due_on, 2), C)
    case = a_matter(VIOLATION_CASE, {C: Capacity.RESPONDENT}, request, deadlines=[asked])
    refusal = ExtensionRefusal(asked.rule)
    (left,) = deadlines_after(case, Action.EXTENSION_REFUSAL, refusal, rulebook, NOW, ZONE)
    assert left.due_on == asked.due_on == date(2026, 10, 4)


def test_offer_restarts_a_running_deadline_and_never_shortens_it() -> None:
    assert (
        deadlines_changed_by(a_dispute(a_deadline(ANSWER, 2)), Action.OFFER)[ANSWER].due_on.day
        == 31
    )
    extended = a_deadline(ANSWER, 90)
    assert deadlines_changed_by(a_dispute(extended), Action.OFFER)[ANSWER].due_on == extended.due_on
    assert deadlines_changed_by(a_dispute(a_deadline(ANSWER, 2, met_at=NOW)), Action.OFFER) == {}


def test_serving_allegations_again_never_shortens_the_response_deadline() -> None:
    """The organ had already extended the deadline (Art. 22)."""
    extended = a_deadline("violation.response_term", 60)
    case = a_matter(VIOLATION_CASE, {C: Capacity.RESPONDENT}, deadlines=[extended])
    assert deadlines_changed_by(case, Action.SERVICE)[extended.rule].due_on == extended.due_on
    short = a_matter(
        VIOLATION_CASE, {C: Capacity.RESPONDENT}, deadlines=[a_deadline(extended.rule, 2)]
    )
    assert deadlines_changed_by(short, Action.SERVICE)[extended.rule].due_on == date(2026, 10, 16)


def test_ending_a_dispute_meets_its_running_deadlines() -> None:
    ended = deadlines_changed_by(a_dispute(a_deadline(ANSWER, 2)), Action.ENDING)
    assert ended[ANSWER].met_at == NOW


def test_extension_moves_the_named_deadline() -> None:
    moved = deadlines_changed_by(
        a_dispute(a_deadline(ANSWER, 2)), Action.EXTENSION, Extension(ANSWER, date(2027, 1, 31))
    )
    assert moved[ANSWER].due_on == date(2027, 1, 31)


def test_notices_show_only_deadlines_of_units_and_optional_actions_have_no_reminder() -> None:
    """A decision starts deadlines for the organ (publication) and for the respondent (request for reconsideration)."""
    case = a_matter(VIOLATION_CASE, {C: Capacity.RESPONDENT})
    changed = deadlines_changed_by(case, Action.DECISION)
    assert {rule: d.remind_at for rule, d in changed.items()} == {
        "violation.publication_term": None,
        "violation.reconsideration_term": None,
    }
    assert last_day_for_units(list(changed.values())) == NOW.date() + timedelta(days=15)
    assert last_day_for_units([changed["violation.publication_term"]]) is None


def test_only_a_complete_statement_meets_the_respondents_deadline() -> None:
    """A request for reconsideration always ends the organ's publication deadline (Art. 22)."""
    terms = [a_deadline(f"violation.{word}_term", 5) for word in ("reconsideration", "publication")]
    case = a_matter(VIOLATION_CASE, {C: Capacity.RESPONDENT}, deadlines=terms)

    def met(complete: bool) -> set[str]:
        changed = deadlines_changed_by(case, Action.RECONSIDERATION_REQUEST, Statement(complete))
        return {rule for rule, deadline in changed.items() if deadline.met_at}

    assert met(complete=False) == {"violation.publication_term"}
    assert met(complete=True) == {"violation.publication_term", "violation.reconsideration_term"}


def test_deadline_rules_refer_only_to_existing_statuses() -> None:
    known = {status.value for procedure in PROCEDURES.values() for status in procedure.states}
    assert set().union(*(rule.still for rule in DEADLINES.values())) <= known
