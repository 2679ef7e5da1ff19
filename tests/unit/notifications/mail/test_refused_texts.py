"""When the mail server's refusals are the fault of one text."""

from datetime import UTC, datetime, timedelta

import pytest

from services.notifications.mail.domain.blame import Standing
from services.notifications.mail.domain.refused_texts import (
    NO_NOTICE,
    Candidate,
    TextHealth,
    TextState,
    may_be_one_text,
)
from services.notifications.mail.outbound import UNANSWERED
from tests.support.notifications.smtp_replies import ACCEPTED, SENDER_REFUSED, after_data, at_rcpt

HOUR = timedelta(hours=1)
DAY = timedelta(days=1)
FIVE = ["a", "b", "c", "d", "e"]

SPAM = after_data(554, "DT:SPM")
UNEXPLAINED = at_rcpt(553, "5.7.1 This login may not use that sender")
LIMIT = after_data(550, "Daily sending limit exceeded")
MISSING = after_data(550, "A non-existent account is among the recipients")
RATE_LIMIT = after_data(451, "4.7.1 Ratelimit exceeded")
GREYLISTED = at_rcpt(450, "4.2.0 Greylisted")
GONE = at_rcpt(550, "5.1.1 No such user")


class History:
    """The health of a mailbox and its texts, and a clock that advances by a second with each e-mail."""

    def __init__(self):
        self.health = TextHealth()
        self.now = datetime(2026, 10, 13, tzinfo=UTC)

    def send(self, text, response, *addresses):
        """Assess the same response for each address, and return the last assessment."""
        for address in addresses:
            self.now += timedelta(seconds=1)
            email = Candidate(address, text)
            assessment = self.health.assess(email, response, started_at=self.now, now=self.now)
        return assessment

    def state(self, text="circular"):
        record = self.health.records.get(text)
        return record and record.state

    def retry_among(self, *addresses):
        unsent = [Candidate(address, "circular") for address in addresses]
        chosen = self.health.choose_retry("circular", unsent, self.now)
        return chosen and chosen.address

    def probe(self, response, waiting):
        email = self.health.choose_probe([Candidate(*pair) for pair in waiting])
        self.health.mailbox.start_probe(self.now)
        self.send(email.text, response, email.address)
        return email.address, email.text

    @property
    def alarm(self):
        return self.health.mailbox.alarm


@pytest.fixture
def history():
    return History()


@pytest.fixture
def refused_often(history):
    history.send("circular", SPAM, *FIVE)
    return history


@pytest.fixture
def retesting(refused_often):
    refused_often.send("other", ACCEPTED, "working")
    return refused_often


@pytest.fixture
def set_aside(retesting):
    retesting.send("circular", SPAM, "working")
    retesting.health.mailbox.cleared.clear()
    return retesting


def test_the_fifth_address_in_a_row_marks_a_text_as_refused_often(history):
    history.send("circular", ACCEPTED, "first copy")
    history.send("circular", SPAM, *FIVE[:4], FIVE[0])
    assert history.state() is TextState.REFUSED

    history.send("circular", SPAM, FIVE[4])

    assert history.state() is TextState.REFUSED_OFTEN


def test_an_accepted_copy_interrupts_the_row(history):
    history.send("circular", SPAM, *FIVE[:4])
    history.send("circular", ACCEPTED, "working")

    history.send("circular", SPAM, FIVE[4])

    assert history.state() is TextState.REFUSED


def test_a_copy_that_was_already_under_way_does_not_clear_a_text(history):
    began = history.now
    history.send("circular", SPAM, *FIVE)

    history.health.assess(
        Candidate("slow", "circular"), ACCEPTED, started_at=began, now=history.now
    )

    assert history.state() is TextState.REFUSED_OFTEN


@pytest.mark.parametrize("refusal", [UNEXPLAINED, LIMIT, RATE_LIMIT, MISSING, UNANSWERED])
def test_a_failure_with_another_reason_says_nothing_about_the_text(history, refusal):
    history.send("circular", refusal, *FIVE)

    assert history.state() is None


def test_the_refusals_of_dead_addresses_say_nothing_about_the_text(history):
    history.send("earlier", MISSING, *FIVE)

    history.send("circular", SPAM, *FIVE)

    assert history.state() is None


def test_the_next_probe_has_another_text_even_for_an_address_that_has_just_refused(history):
    history.send("earlier", ACCEPTED, *FIVE, "f")
    history.send("circular", SPAM, *FIVE)

    probe = history.probe(SPAM, [("f", "circular"), ("e", "circular"), ("e", "case")])

    assert probe == ("e", "case")


def test_the_texts_take_turns_while_all_are_refused(refused_often):
    waiting = [(address, text) for address in "fghi" for text in ("circular", "case")]

    texts = [refused_often.probe(SPAM, waiting)[1] for _ in range(4)]

    assert texts == ["case", "circular", "case", "circular"]


def test_an_old_text_for_dead_addresses_gets_only_every_other_probe(history):
    history.send("old", MISSING, "x", "y")
    history.send("circular", SPAM, *FIVE)
    waiting = [("x", "old"), ("y", "old"), ("f", "circular"), ("g", "circular")]

    probes = [history.probe(SPAM, waiting)[0] for _ in range(4)]

    assert probes == ["f", "x", "g", "y"]


def deferred(*addresses):
    return [(address, "circular", False, True) for address in addresses]


def test_every_other_probe_repeats_the_email_that_was_deferred_longest_ago(history):
    history.send("circular", GREYLISTED, *FIVE)
    waiting = [("f", "circular"), ("g", "circular"), ("h", "circular"), *deferred("c", "b", "a")]

    probes = [history.probe(GREYLISTED, waiting)[0] for _ in range(4)]

    assert probes == ["f", "a", "g", "b"]


def test_an_address_that_is_deferred_for_good_does_not_take_every_probe(history):
    history.send("circular", MISSING, "repaired")
    history.send("circular", GREYLISTED, *FIVE)
    waiting = [*deferred("a"), ("repaired", "circular")]

    probes = [history.probe(GREYLISTED, waiting)[0] for _ in range(2)]

    assert probes == ["a", "repaired"]


def test_another_accepted_text_makes_the_retry_due_at_once(retesting):
    assert retesting.health.records["circular"].is_retry_due(retesting.now)


def test_a_text_that_was_accepted_before_the_refusals_proves_nothing(history):
    began = history.now
    history.send("circular", SPAM, *FIVE)

    history.health.assess(Candidate("slow", "other"), ACCEPTED, started_at=began, now=history.now)

    assert history.state() is TextState.REFUSED_OFTEN


def test_the_retry_goes_to_an_address_that_has_worked(retesting):
    assert retesting.retry_among("a", "untried", "working") == "working"


def test_the_retry_goes_to_an_untried_address_if_none_has_worked(retesting):
    assert retesting.retry_among("a", "untried") == "untried"


def test_the_retry_avoids_an_address_that_has_died(history):
    history.send("earlier", ACCEPTED, "died")
    history.send("earlier", UNEXPLAINED, "died")
    history.send("earlier", ACCEPTED, "working")
    history.send("circular", SPAM, *FIVE)
    history.send("other", ACCEPTED, "working")

    assert history.retry_among("died", "working") == "working"


def test_a_text_is_not_set_aside_for_five_addresses_that_never_worked(retesting):
    assert retesting.retry_among(*FIVE) is None
    assert retesting.state() is TextState.REFUSED_OFTEN


def test_a_text_without_unsent_emails_is_forgotten(set_aside):
    assert set_aside.retry_among() is None
    assert set_aside.state() is None


def test_an_accepted_retry_shows_that_an_outage_has_ended(retesting):
    retesting.send("circular", ACCEPTED, "working")

    assert retesting.state() is None
    assert retesting.health.released == {"circular"}


def test_a_refused_retry_sets_the_text_aside_and_clears_its_addresses(retesting):
    retesting.send("circular", SPAM, "working")

    assert retesting.state() is TextState.SET_ASIDE
    assert retesting.health.mailbox.cleared == set(FIVE)


@pytest.mark.parametrize("failure", [LIMIT, UNEXPLAINED, SENDER_REFUSED])
def test_a_retry_that_fails_for_another_reason_decides_nothing(retesting, failure):
    retesting.send("circular", failure, "working")

    assert retesting.state() is TextState.REFUSED_OFTEN
    assert retesting.health.released == {"circular"}


def test_a_retry_that_is_refused_temporarily_is_repeated_while_the_other_emails_wait(retesting):
    retesting.send("circular", RATE_LIMIT, "working")

    assert retesting.state() is TextState.RETESTING
    assert retesting.health.released == set()


@pytest.mark.parametrize("held", ["retesting", "set_aside"])
def test_a_retry_that_is_refused_temporarily_uses_none_of_the_emails_attempts(request, held):
    """Retries are more frequent than the schedule, so ten of them would give the e-mail up early."""
    assessment = request.getfixturevalue(held).send("circular", RATE_LIMIT, "a")

    assert assessment.cost == 0


def test_an_hour_of_temporary_refusals_ends_the_retest(retesting):
    retesting.now += HOUR

    retesting.send("circular", RATE_LIMIT, "a")

    assert retesting.state() is TextState.REFUSED_OFTEN


def test_temporary_refusals_count_once_a_text_has_been_set_aside_for_three_days(set_aside):
    set_aside.now += 3 * DAY

    assert set_aside.send("circular", RATE_LIMIT, "a").cost == 1


def test_temporary_refusals_that_raise_the_alarm_end_the_retest(retesting):
    retesting.send("circular", RATE_LIMIT, *"fghij")

    assert retesting.state() is TextState.REFUSED_OFTEN


def test_a_retry_that_is_refused_during_a_new_alarm_decides_nothing(retesting):
    retesting.send("other", LIMIT, "f")

    retesting.send("circular", SPAM, "working")

    assert retesting.state() is TextState.REFUSED_OFTEN


def test_emails_without_a_notice_are_never_set_aside(history):
    history.send(NO_NOTICE, SPAM, *FIVE)
    history.send("other", ACCEPTED, "working")

    history.send(NO_NOTICE, SPAM, "working")

    assert not history.health.records[NO_NOTICE].is_held


def test_the_refusals_of_a_text_that_is_set_aside_blame_nobody_else(set_aside):
    assessment = set_aside.send("circular", SPAM, *FIVE)

    assert set_aside.alarm is None
    assert set_aside.health.mailbox.record_of("a").refused_at is None
    assert (assessment.cost, assessment.retry_after) == (0, HOUR)


@pytest.mark.parametrize("failure", [SENDER_REFUSED, LIMIT, RATE_LIMIT, UNEXPLAINED])
def test_a_text_that_is_set_aside_still_reveals_a_blocked_mailbox(set_aside, failure):
    set_aside.send("circular", failure, *FIVE)

    assert set_aside.alarm is not None


@pytest.mark.parametrize("failure", [LIMIT, RATE_LIMIT, UNEXPLAINED, UNANSWERED])
def test_only_a_permanent_refusal_of_the_text_gives_it_up(set_aside, failure):
    set_aside.now += 4 * DAY

    set_aside.send("circular", failure, "working")

    assert set_aside.state() is TextState.SET_ASIDE


def test_a_text_that_is_set_aside_still_reveals_an_address_that_does_not_exist(set_aside):
    set_aside.send("circular", GONE, "a")

    assert set_aside.health.mailbox.record_of("a").standing is Standing.FAILED


def test_an_unanswered_retry_uses_attempts_because_it_may_have_arrived(set_aside):
    assert set_aside.send("circular", UNANSWERED, "a").cost == 2


def test_the_addresses_take_turns_in_the_retries(set_aside):
    set_aside.send("other", ACCEPTED, "a")
    first = set_aside.retry_among("a", "working")

    set_aside.health.start_retry("circular", set_aside.now)

    assert set_aside.retry_among("a", "working") != first


@pytest.mark.parametrize(
    ("time", "state"), [(3 * DAY - HOUR, TextState.SET_ASIDE), (3 * DAY, TextState.GIVEN_UP)]
)
def test_a_text_is_given_up_after_three_days(set_aside, time, state):
    set_aside.now += time

    set_aside.send("circular", SPAM, "working")

    assert set_aside.state() is state


def test_nothing_is_given_up_during_an_alarm(set_aside):
    set_aside.now += 4 * DAY
    set_aside.send("other", LIMIT, "f")

    set_aside.send("circular", SPAM, "working")

    assert set_aside.state() is TextState.SET_ASIDE


def test_an_alarm_may_be_about_one_text_until_a_second_is_refused(refused_often):
    assert may_be_one_text(refused_often.alarm, refused_often.health.records)

    refused_often.send("other", SPAM, "f")

    assert not may_be_one_text(refused_often.alarm, refused_often.health.records)


@pytest.mark.parametrize("refusal", [UNEXPLAINED, RATE_LIMIT])
def test_an_alarm_about_the_recipients_or_a_rate_limit_is_not_about_a_text(history, refusal):
    history.send("circular", refusal, *FIVE)

    assert not may_be_one_text(history.alarm, history.health.records)
