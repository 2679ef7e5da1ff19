"""The rules of blame keep their promises against a simulated mail server that misbehaves at random."""

import random
from collections import Counter
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from services.notifications.mail.domain.blame import Standing
from services.notifications.mail.domain.refused_texts import (
    BLAMED_STATES,
    RETRY_INTERVALS,
    Candidate,
    TextHealth,
    TextState,
)
from services.notifications.mail.outbound import UNANSWERED
from services.notifications.notices.domain.attempt import AttemptOutcome, AttemptResponse
from tests.support.notifications.smtp_replies import ACCEPTED, SENDER_REFUSED, after_data, at_rcpt

START = datetime(2026, 10, 13, tzinfo=UTC)
SECOND, MINUTE, HOUR = timedelta(seconds=1), timedelta(minutes=1), timedelta(hours=1)
CIRCULARS = [START, START + 6 * HOUR, START + 48 * HOUR, START + 50 * HOUR]
END = START + timedelta(days=12)

DEAD = [
    at_rcpt(550, "5.1.1 No such user"),
    at_rcpt(550, "Requested action not taken"),
    at_rcpt(450, "Try again later"),
    at_rcpt(550, "Daily allowance of this mailbox is used up"),
    after_data(550, "A non-existent account is among the recipients"),
    after_data(554, "Rejected"),
]
OUTAGES = [
    SENDER_REFUSED,
    at_rcpt(553, "5.7.1 This login may not use that sender"),
    at_rcpt(550, "5.1.1 Sender address rejected: User unknown"),
    at_rcpt(421, "Service not available"),
    after_data(554, "DT:SPM"),
]
LIMITS = [
    at_rcpt(450, "Allowance used up for this hour"),
    after_data(550, "5.4.5 Daily user sending limit exceeded"),
]
SPAM = after_data(554, "DT:SPM, this text")
RATE_LIMIT = after_data(451, "4.7.1 Ratelimit exceeded")
GREYLISTED = at_rcpt(450, "4.2.0 Greylisted")


@dataclass(frozen=True)
class RefusedText:
    """A circular that the server refuses once it has accepted ``copies`` of it, until ``length`` after its issue."""

    circular: int
    copies: int = 0
    length: timedelta = END - START

    @property
    def is_for_good(self):
        return self.length > 48 * HOUR


@dataclass(frozen=True)
class Outage:
    start: datetime
    length: timedelta
    response: AttemptResponse


@dataclass(frozen=True)
class Scenario:
    """How the server behaves. ``dead`` has the response for each dead address, and ``None`` for a working one.

    It accepts one e-mail in each ``interval``, and none for an address until ``greylisting`` after the first attempt.
    """

    dead: list[AttemptResponse | None]
    outages: tuple[Outage, ...] = ()
    per_hour: int = 1000
    limit_response: AttemptResponse = LIMITS[0]
    late_share: float = 0
    seed: int = 0
    refused_texts: tuple[RefusedText, ...] = ()
    interval: timedelta = timedelta(0)
    greylisting: timedelta = timedelta(0)


def outages_during(circular_at, *lengths):
    """An outage that begins with a circular, or a few e-mails into it."""
    starts = st.sampled_from([circular_at, circular_at + 3 * SECOND])
    return st.builds(Outage, starts, st.sampled_from(lengths), st.sampled_from(OUTAGES))


addresses = st.sampled_from([*[None] * 12, *DEAD])
refused_texts = st.builds(
    RefusedText,
    circular=st.integers(0, len(CIRCULARS) - 1),
    copies=st.sampled_from([0, 5]),
    length=st.sampled_from([END - START, 10 * MINUTE, 8 * HOUR]),
)


def scenarios(sizes, refused_texts):
    return st.builds(
        Scenario,
        dead=st.sampled_from(sizes).flatmap(
            lambda size: st.lists(addresses, min_size=size, max_size=size)
        ),
        outages=st.tuples(
            outages_during(CIRCULARS[1], MINUTE, 3 * HOUR, 18 * HOUR),
            outages_during(CIRCULARS[2], 3 * HOUR, 100 * HOUR),
        ).flatmap(lambda both: st.sampled_from([both, both[:1], both[1:], ()])),
        per_hour=st.sampled_from([1000, 10, 3]),
        limit_response=st.sampled_from(LIMITS),
        late_share=st.sampled_from([0, 0.05]),
        seed=st.integers(0, 100),
        refused_texts=refused_texts,
        interval=st.sampled_from([timedelta(0), timedelta(0), MINUTE]),
        greylisting=st.sampled_from([timedelta(0), timedelta(0), 5 * MINUTE]),
    )


@dataclass(eq=False)
class Email:
    address: str
    circular: int
    due_at: datetime
    used: int = 0
    is_deferred: bool = False

    @property
    def text(self):
        return str(self.circular)

    @property
    def candidate(self):
        return Candidate(self.address, self.text, is_deferred=self.is_deferred)


@dataclass
class Attempt:
    """An attempt as an observer sees it. ``waiting`` has the due e-mails that have an acceptable text, if it was a probe."""

    at: datetime
    address: str
    circular: int
    response: AttemptResponse
    outage: Outage | None
    is_server_well: bool
    waiting: list[Email]


@dataclass
class Simulation:
    """A queue that follows the rules' assessments, and the server of a scenario."""

    scenario: Scenario
    now: datetime = START
    health: TextHealth = field(default_factory=TextHealth)
    given_up: list[Email] = field(default_factory=list)
    copies: Counter = field(default_factory=Counter)
    attempts: list[Attempt] = field(default_factory=list)
    alarm_changes: list[tuple[datetime, bool]] = field(default_factory=lambda: [(START, False)])

    def __post_init__(self):
        self.random = random.Random(self.scenario.seed)
        self.dead = {str(number): dead for number, dead in enumerate(self.scenario.dead)}
        self.working = {address for address, dead in self.dead.items() if dead is None}
        self.accepted_by_hour = Counter()
        self.accepts_from = START
        self.first_attempts = {}
        self.ever_set_aside = set()
        self.queue = [
            Email(address, circular, at)
            for circular, at in enumerate(CIRCULARS)
            for address in self.dead
        ]
        self.run()

    def run(self):
        while self.now < END:
            self.health.mailbox.review(self.now)
            self.note_alarm()

            if not (self.retry_held_text() or self.send_next()):
                self.now = min(self.next_wakeup(), self.now + 10 * MINUTE)

    def next_wakeup(self):
        alarm = self.health.mailbox.alarm
        times = [email.due_at for email in self.queue]
        times += [alarm and alarm.next_probe_at]
        times += [record.next_retry_at for record in self.health.records.values()]
        return min((time for time in times if time and time > self.now), default=END)

    def retry_held_text(self):
        for text, record in list(self.health.records.items()):
            if record.is_retry_due(self.now):
                unsent = {email.candidate: email for email in self.queue if email.text == text}
                if chosen := self.health.choose_retry(text, list(unsent), self.now):
                    self.health.start_retry(text, self.now)
                    self.send(unsent[chosen], waiting=[])
                    return True
        return False

    def send_next(self):
        alarm = self.health.mailbox.alarm
        probe_at = alarm and alarm.next_probe_at
        if probe_at and probe_at > self.now:
            return False

        self.hold_back()
        due = [email for email in self.queue if email.due_at <= self.now]
        due.sort(key=lambda email: email.due_at)
        if due and probe_at:
            candidates = {email.candidate: email for email in due}
            chosen = self.health.choose_probe(list(candidates))
            self.health.mailbox.start_probe(self.now)
            self.send(candidates[chosen], waiting=due)
        elif due:
            self.send(due[0], waiting=[])
        return bool(due)

    def hold_back(self):
        for email in list(self.queue):
            record = self.health.records.get(email.text)
            if record and record.state is TextState.GIVEN_UP:
                self.queue.remove(email)
                self.given_up.append(email)
            elif record and record.is_held and email.due_at <= self.now:
                email.due_at = self.now + RETRY_INTERVALS[record.state]

    def send(self, email, waiting):
        response = self.answer(email, waiting)
        assessment = self.health.assess(
            email.candidate, response, started_at=self.now, now=self.now
        )
        self.note_alarm()
        self.ever_set_aside |= self.set_aside()
        self.reschedule(email, response, assessment)
        self.now += SECOND

    def set_aside(self):
        records = self.health.records
        return {text for text, record in records.items() if record.state in BLAMED_STATES}

    def is_refused(self, circular):
        copies = sum(self.copies[address, circular] for address in self.dead)
        return any(
            text.circular == circular
            and copies >= text.copies
            and self.now < CIRCULARS[circular] + text.length
            for text in self.scenario.refused_texts
        )

    def answer(self, email, waiting):
        outages = (o for o in self.scenario.outages if o.start <= self.now < o.start + o.length)
        outage = next(outages, None)
        hour = (self.now - START) // HOUR
        is_limited = self.accepted_by_hour[hour] >= self.scenario.per_hour
        first_attempt = self.first_attempts.setdefault(email.address, self.now)
        is_greylisted = self.now < first_attempt + self.scenario.greylisting
        is_too_fast = self.now < self.accepts_from

        if outage:
            response = outage.response
        elif is_limited:
            response = self.scenario.limit_response
        elif is_greylisted:
            response = GREYLISTED
        elif is_too_fast:
            response = RATE_LIMIT
        elif self.dead[email.address]:
            response = self.dead[email.address]
        elif self.is_refused(email.circular):
            response = SPAM
        else:
            self.accepted_by_hour[hour] += 1
            self.accepts_from = self.now + self.scenario.interval
            self.copies[email.address, email.circular] += 1
            response = UNANSWERED if self.random.random() < self.scenario.late_share else ACCEPTED

        is_well = not (outage or is_limited or is_greylisted or is_too_fast)
        acceptable = [other for other in waiting if not self.is_refused(other.circular)]
        self.attempts.append(
            Attempt(self.now, email.address, email.circular, response, outage, is_well, acceptable)
        )
        return response

    def reschedule(self, email, response, assessment):
        jitter = self.random.uniform(-1, 1)
        delay = None
        if response is not ACCEPTED:
            delay = assessment.retry_delay(response, email.used, now=self.now, random_factor=jitter)

        email.used += assessment.cost
        email.is_deferred = 400 <= (response.status or 0) < 500
        if delay is None:
            self.queue.remove(email)
        elif delay:
            email.due_at = self.now + delay

        for other in self.queue:
            if other.address in self.health.mailbox.cleared and other.used:
                other.used = 0
                other.due_at = min(other.due_at, self.now)
            if other.text in self.health.released:
                other.due_at = min(other.due_at, self.now)
        self.health.mailbox.cleared.clear()
        self.health.released.clear()

    def note_alarm(self):
        is_raised = self.health.mailbox.alarm is not None
        if is_raised != self.alarm_changes[-1][1]:
            self.alarm_changes.append((self.now, is_raised))

    def has_alarm(self, at):
        return [is_raised for since, is_raised in self.alarm_changes if since <= at][-1]


def check_every_working_address_gets_every_notice(run):
    lost = {text.circular for text in run.scenario.refused_texts if text.is_for_good}
    for address in run.working:
        for circular in set(range(len(CIRCULARS))) - lost:
            assert 1 <= run.copies[address, circular] <= 5


def check_no_working_address_is_disabled(run):
    gone = {a.address for a in run.attempts if a.response.outcome is AttemptOutcome.GONE}
    assert not gone & run.working


def check_every_lasting_outage_raises_the_alarm(run):
    """An outage lasts if it goes on for an hour after it has refused an address that accepted its previous e-mail."""
    previous = {}
    for attempt in run.attempts:
        outage = attempt.outage
        if outage and previous.get(attempt.address) is ACCEPTED:
            noticed_by = attempt.at + HOUR + 10 * MINUTE
            just_before_repair = outage.start + outage.length - SECOND
            if noticed_by <= just_before_repair:
                assert run.has_alarm(noticed_by)
                assert run.has_alarm(just_before_repair)
        previous[attempt.address] = attempt.response


def check_dead_addresses_cost_one_probe_at_most(run):
    """An address is known to be dead, or to work, from its last attempt up to the server's latest acceptance."""
    latest = {}
    known_dead, known_working = set(), set()
    wasted_probes = 0
    for attempt in run.attempts:
        is_delaying = attempt.is_server_well and any(
            email.address in known_working for email in attempt.waiting
        )
        wasted_probes = wasted_probes + (attempt.address in known_dead) if is_delaying else 0
        assert wasted_probes <= 1

        latest[attempt.address] = attempt.response
        if attempt.response is UNANSWERED:
            known_working.discard(attempt.address)
            wasted_probes = 0  # the server has wasted this one
        if attempt.response is SPAM:
            wasted_probes = 0  # the text has wasted this one
        if attempt.response is ACCEPTED:
            known_working = {address for address in latest if latest[address] is ACCEPTED}
            known_dead = latest.keys() - run.working
            wasted_probes = 0


def check_each_refused_text_costs_two_probes_at_most(run):
    """Count the probes with a refused text while the server would accept a due e-mail of another notice.

    An address that has failed for another reason since it accepted an e-mail cannot be told from a dead one.
    """
    refused = {text.circular for text in run.scenario.refused_texts}
    doubted = set()
    wasted_probes = Counter()
    for attempt in run.attempts:
        others = {email.address for email in attempt.waiting if email.circular not in refused}
        is_delaying = others & run.working - doubted
        if attempt.response is SPAM and is_delaying:
            wasted_probes[attempt.circular] += 1
            assert wasted_probes[attempt.circular] <= 2
        elif attempt.response is ACCEPTED or not attempt.is_server_well:
            wasted_probes.clear()

        if attempt.response is ACCEPTED:
            doubted.discard(attempt.address)
        elif attempt.response is not SPAM:
            doubted.add(attempt.address)


def check_only_a_text_that_is_refused_for_good_stays_set_aside(run):
    lost = {str(text.circular) for text in run.scenario.refused_texts if text.is_for_good}
    unsent = [email for email in (*run.queue, *run.given_up) if email.address in run.working]

    assert {email.text for email in unsent} <= lost
    assert run.set_aside() <= lost


def check_no_text_is_set_aside_without_a_permanent_refusal(run):
    refused = {str(a.circular) for a in run.attempts if (a.response.status or 0) >= 500}
    assert run.ever_set_aside <= refused


def check_no_working_address_is_marked_as_failed(run):
    """An address is marked for a text that got no answer, and for one that too few addresses have refused."""
    latest = {attempt.address: attempt for attempt in run.attempts}
    blamed = run.set_aside()

    for address in run.working:
        attempt = latest[address]
        is_excused = attempt.response is SPAM and str(attempt.circular) in blamed
        if attempt.response is ACCEPTED or is_excused:
            assert run.health.mailbox.record_of(address).standing is not Standing.FAILED


def check_promises(run):
    check_every_working_address_gets_every_notice(run)
    check_no_working_address_is_disabled(run)
    check_every_lasting_outage_raises_the_alarm(run)
    check_dead_addresses_cost_one_probe_at_most(run)
    check_each_refused_text_costs_two_probes_at_most(run)
    check_only_a_text_that_is_refused_for_good_stays_set_aside(run)
    check_no_text_is_set_aside_without_a_permanent_refusal(run)
    check_no_working_address_is_marked_as_failed(run)


@pytest.mark.slow
@given(scenarios([2, 4, 12, 40], refused_texts=st.just(())))
@settings(max_examples=40)
def test_the_rule_keeps_its_promises_whatever_the_server_does(scenario):
    check_promises(Simulation(scenario))


@pytest.mark.slow
@given(
    scenarios(
        [4, 20, 40],
        refused_texts=st.tuples(refused_texts) | st.tuples(refused_texts, refused_texts),
    )
)
@example(Scenario([None] * 20, refused_texts=(RefusedText(0), RefusedText(1, copies=5))))
@settings(max_examples=40)
def test_the_rules_keep_their_promises_if_the_server_also_refuses_texts(scenario):
    check_promises(Simulation(scenario))


@pytest.mark.slow
def test_a_rate_limit_sets_no_text_aside():
    run = Simulation(Scenario([None] * 40, interval=5 * MINUTE))

    assert run.ever_set_aside == set()
    check_promises(run)


@pytest.mark.slow
@pytest.mark.parametrize("full_mailboxes", [0, 3])
def test_five_minutes_of_greylisting_delay_80_addresses_by_less_than_two_hours(full_mailboxes):
    dead = [at_rcpt(450, "Try again later")] * full_mailboxes

    run = Simulation(Scenario([*dead, *[None] * 80], greylisting=5 * MINUTE))

    arrivals = [a.at for a in run.attempts if a.circular == 0 and a.response is ACCEPTED]
    assert len(arrivals) == 80
    assert max(arrivals) - START < 2 * HOUR
