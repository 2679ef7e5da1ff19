"""Whose fault a failed e-mail is: the recipient's, or that of the association's own mailbox."""

from datetime import UTC, datetime, timedelta

import pytest

from services.notifications.mail.domain.blame import MailboxHealth
from services.notifications.mail.outbound import UNANSWERED
from shared.kernel.mailbox import MailboxFault
from tests.support.notifications.smtp_replies import ACCEPTED, SENDER_REFUSED, after_data, at_rcpt

HOUR = timedelta(hours=1)
FIVE = ["a", "b", "c", "d", "e"]

UNEXPLAINED = at_rcpt(553, "5.7.1 This login may not use that sender")
SPAM = after_data(554, "DT:SPM")
LIMIT = at_rcpt(550, "Daily sending limit exceeded")
MISSING = after_data(550, "A non-existent account is among the recipients")
FULL = at_rcpt(452, "4.2.2 Mailbox full")


class History:
    """A mailbox's health, and a clock that advances by a second with each e-mail."""

    def __init__(self):
        self.health = MailboxHealth()
        self.now = datetime(2026, 10, 13, tzinfo=UTC)

    def send(self, response, *addresses):
        """Assess the same response for each address, and return the last assessment."""
        for address in addresses:
            self.now += timedelta(seconds=1)
            assessment = self.health.assess(address, response, started_at=self.now, now=self.now)
        return assessment

    def wait(self, time):
        self.now += time
        self.health.review(self.now)

    def probe(self, response, waiting):
        """Send the next probe, and return its address."""
        address = self.health.choose_probe(waiting)
        self.health.start_probe(self.now)
        self.send(response, address)
        return address

    @property
    def alarm(self):
        return self.health.alarm


@pytest.fixture
def history():
    return History()


@pytest.mark.parametrize("refusal", [UNEXPLAINED, SPAM])
def test_five_first_refusals_in_a_row_pause_sending(history, refusal):
    history.send(refusal, *FIVE[:4])
    assert history.alarm is None

    history.send(refusal, FIVE[4])

    assert history.alarm.next_probe_at == history.now + timedelta(seconds=10)
    assert history.alarm.refuses_content is (refusal is SPAM)


def test_retries_of_one_address_count_as_one_refusal(history):
    history.send(UNEXPLAINED, *["a"] * 9)

    assert history.alarm is None


@pytest.mark.parametrize("refusal", [UNEXPLAINED, SPAM, LIMIT, MISSING])
def test_addresses_that_fail_again_raise_no_alarm_whatever_the_words(history, refusal):
    for address in FIVE:
        history.send(refusal, address)
        history.send(ACCEPTED, "working")

    assessment = history.send(refusal, *FIVE)
    history.wait(2 * HOUR)

    assert history.alarm is None
    assert assessment.cost == 1


def test_dead_addresses_in_a_row_raise_the_alarm_only_once(history):
    history.send(SPAM, *FIVE)
    history.send(ACCEPTED, "working")

    history.send(SPAM, *FIVE)

    assert history.alarm is None


@pytest.mark.parametrize("refusal", [MISSING, FULL])
def test_new_addresses_that_the_server_blames_do_not_count(history, refusal):
    history.send(refusal, *FIVE)

    assert history.alarm is None


def test_five_addresses_that_worked_count_even_if_the_server_blames_them(history):
    history.send(ACCEPTED, *FIVE)

    history.send(MISSING, *FIVE)

    assert history.alarm is not None


def test_a_known_sending_limit_pauses_at_once(history):
    assessment = history.send(LIMIT, "a")

    assert history.alarm.fault is MailboxFault.LIMIT
    assert assessment.blames_mailbox


def test_a_refused_sender_is_the_mailboxs_fault_even_for_a_dead_address(history):
    history.send(MISSING, "dead")

    assessment = history.send(SENDER_REFUSED, "dead")

    assert history.alarm.fault is MailboxFault.SENDER
    assert assessment.cost == 0


def test_an_answer_about_a_recipient_ends_an_alarm_about_the_sender(history):
    history.send(SENDER_REFUSED, "a")

    history.send(MISSING, "dead")

    assert history.alarm is None


def test_refusals_during_an_alarm_use_no_attempts(history):
    history.send(UNEXPLAINED, *FIVE)

    assessment = history.send(UNEXPLAINED, "f")

    assert assessment.cost == 0
    assert assessment.retry_delay(UNEXPLAINED, 9, now=history.now, random_factor=0) == timedelta(0)


def test_a_login_does_not_end_an_alarm_about_a_later_step(history):
    history.send(UNEXPLAINED, *FIVE)

    assert not history.alarm.ends_with_login(history.now + 48 * HOUR)


def test_an_accepted_retry_clears_the_addresses_of_the_outage_but_not_the_dead(history):
    history.send(UNEXPLAINED, "dead")
    history.send(ACCEPTED, "working")
    history.send(UNEXPLAINED, *FIVE, "dead")
    history.send(ACCEPTED, "working")
    assert history.health.cleared == set()

    history.send(ACCEPTED, "a")

    assert history.health.cleared == set(FIVE)


def test_a_limit_that_returns_raises_the_alarm_again(history):
    history.send(UNEXPLAINED, *FIVE, "f")
    history.send(ACCEPTED, "f")

    history.send(UNEXPLAINED, *FIVE)

    assert history.alarm is not None


def test_an_email_that_began_before_the_refusals_does_not_clear_their_alarm(history):
    began = history.now
    history.send(UNEXPLAINED, *FIVE)

    history.health.assess("slow", ACCEPTED, started_at=began, now=history.now)

    assert history.alarm is not None


def test_an_hour_after_a_working_address_was_refused_the_alarm_rises_without_a_pause(history):
    history.send(ACCEPTED, "a")
    history.send(UNEXPLAINED, "a")
    history.wait(HOUR - timedelta(seconds=1))
    assert history.alarm is None

    history.wait(timedelta(seconds=1))

    assert history.alarm.next_probe_at is None
    assert history.send(UNEXPLAINED, "a").cost == 0


@pytest.mark.parametrize(
    ("before", "refusal", "after"),
    [("other", UNEXPLAINED, None), ("a", MISSING, None), ("a", UNEXPLAINED, "other")],
    ids=["never worked", "said to be missing", "another was accepted"],
)
def test_an_hour_raises_no_alarm_if_the_address_is_the_likely_reason(
    history, before, refusal, after
):
    history.send(ACCEPTED, before)
    history.send(refusal, "a")
    if after:
        history.send(ACCEPTED, after)

    history.wait(2 * HOUR)

    assert history.alarm is None


def test_a_refused_sign_in_code_neither_pauses_nor_excuses_other_emails(history):
    history.health.record_sign_in(MailboxFault.LIMIT, history.now)

    assessment = history.send(UNEXPLAINED, "a")

    assert history.alarm.next_probe_at is None
    assert assessment.cost == 1


def test_probes_go_to_addresses_that_worked_then_to_new_ones_then_to_the_one_tried_first(history):
    history.send(ACCEPTED, "worked")
    history.send(UNEXPLAINED, *FIVE)

    probes = [history.probe(UNEXPLAINED, ["b", "a", "new", "worked"]) for _ in range(2)]

    assert probes == ["worked", "new"]
    assert history.health.choose_probe(["b", "a", "new"]) == "a"


def test_an_urgent_email_is_the_first_probe(history):
    history.send(ACCEPTED, "worked")
    history.send(SPAM, *FIVE)

    assert history.health.choose_probe(["worked", "officer"], urgent={"officer"}) == "officer"


def test_addresses_that_failed_before_the_outage_get_every_other_probe(history):
    history.send(MISSING, "x", "y")
    history.send(UNEXPLAINED, *FIVE)

    probes = [history.probe(UNEXPLAINED, ["x", "y", *FIVE]) for _ in range(4)]

    assert probes == ["a", "x", "b", "y"]


def test_the_delay_between_probes_doubles_up_to_ten_minutes(history):
    history.send(SENDER_REFUSED, "a")

    delays = []
    for _ in range(7):
        history.health.start_probe(history.now)
        delays.append((history.alarm.next_probe_at - history.now).total_seconds())

    assert delays == [20, 40, 80, 160, 320, 600, 600]


def test_a_text_without_an_answer_is_sent_five_times_at_most(history):
    used = 0
    delays = []
    for _ in range(5):
        assessment = history.send(UNANSWERED, "a")
        delays.append(assessment.retry_delay(UNANSWERED, used, now=history.now, random_factor=0))
        used += assessment.cost

    assert all(delays[:4])
    assert delays[4] is None
