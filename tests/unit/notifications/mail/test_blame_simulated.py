"""The rule of blame keeps its promises against a simulated mail server that misbehaves at random."""

import random
from collections import Counter
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta

import pytest
from aiosmtplib import SMTPDataError, SMTPRecipientRefused, SMTPSenderRefused
from hypothesis import given, settings
from hypothesis import strategies as st

from services.notifications.mail.domain.blame import MailboxHealth
from services.notifications.mail.outbound import UNANSWERED, rejection_outcome
from services.notifications.notices.domain.attempt import AttemptOutcome, AttemptResponse

START = datetime(2026, 10, 13, tzinfo=UTC)
SECOND, MINUTE, HOUR = timedelta(seconds=1), timedelta(minutes=1), timedelta(hours=1)
CIRCULARS = [START, START + 6 * HOUR, START + 48 * HOUR, START + 50 * HOUR]
END = START + timedelta(days=12)


def at_rcpt(code, words):
    return rejection_outcome(SMTPRecipientRefused(code, words, "x@y"), "x@y")


def after_data(code, words):
    return rejection_outcome(SMTPDataError(code, words), "x@y")


ACCEPTED = AttemptResponse(AttemptOutcome.DELIVERED, 250)
DEAD = [
    at_rcpt(550, "5.1.1 No such user"),
    at_rcpt(550, "Requested action not taken"),
    at_rcpt(450, "Try again later"),
    at_rcpt(550, "Daily allowance of this mailbox is used up"),
    after_data(550, "A non-existent account is among the recipients"),
    after_data(554, "Rejected"),
]
OUTAGES = [
    rejection_outcome(SMTPSenderRefused(550, "Blocked", "we@y"), "x@y"),
    at_rcpt(553, "5.7.1 This login may not use that sender"),
    at_rcpt(550, "5.1.1 Sender address rejected: User unknown"),
    at_rcpt(421, "Service not available"),
    after_data(554, "DT:SPM"),
]
LIMITS = [
    at_rcpt(450, "Allowance used up for this hour"),
    after_data(550, "5.4.5 Daily user sending limit exceeded"),
]


@dataclass(frozen=True)
class Outage:
    start: datetime
    length: timedelta
    response: AttemptResponse


@dataclass(frozen=True)
class Scenario:
    """How the server behaves. ``dead`` has the response for each dead address, and ``None`` for a working one."""

    dead: list[AttemptResponse | None]
    outages: tuple[Outage, Outage]
    per_hour: int
    limit_response: AttemptResponse
    late_share: float
    seed: int


def outages_during(circular_at, *lengths):
    """An outage that begins with a circular, or a few e-mails into it."""
    starts = st.sampled_from([circular_at, circular_at + 3 * SECOND])
    return st.builds(Outage, starts, st.sampled_from(lengths), st.sampled_from(OUTAGES))


addresses = st.sampled_from([*[None] * 12, *DEAD])
scenarios = st.builds(
    Scenario,
    dead=st.sampled_from([2, 4, 12, 40]).flatmap(
        lambda size: st.lists(addresses, min_size=size, max_size=size)
    ),
    outages=st.tuples(
        outages_during(CIRCULARS[1], MINUTE, 3 * HOUR, 18 * HOUR),
        outages_during(CIRCULARS[2], 3 * HOUR, 100 * HOUR),
    ),
    per_hour=st.sampled_from([1000, 10, 3]),
    limit_response=st.sampled_from(LIMITS),
    late_share=st.sampled_from([0, 0.05]),
    seed=st.integers(0, 100),
)


@dataclass(eq=False)
class Email:
    address: str
    circular: int
    due_at: datetime
    used: int = 0


@dataclass
class Attempt:
    """An attempt as an observer sees it. ``waiting`` has the addresses with a due e-mail, if it was a probe."""

    at: datetime
    address: str
    response: AttemptResponse
    outage: Outage | None
    is_server_well: bool
    waiting: set[str]


@dataclass
class Simulation:
    """A queue that follows the rule's verdicts, and the server of a scenario."""

    scenario: Scenario
    now: datetime = START
    health: MailboxHealth = field(default_factory=MailboxHealth)
    copies: Counter = field(default_factory=Counter)
    attempts: list[Attempt] = field(default_factory=list)
    alarm_changes: list[tuple[datetime, bool]] = field(default_factory=lambda: [(START, False)])

    def __post_init__(self):
        self.random = random.Random(self.scenario.seed)
        self.dead = {str(number): dead for number, dead in enumerate(self.scenario.dead)}
        self.working = {address for address, dead in self.dead.items() if dead is None}
        self.accepted_by_hour = Counter()
        self.queue = [
            Email(address, circular, at)
            for circular, at in enumerate(CIRCULARS)
            for address in self.dead
        ]
        self.run()

    def run(self):
        while self.now < END:
            self.health.review(self.now)
            self.note_alarm()

            alarm = self.health.alarm
            probe_at = alarm and alarm.next_probe_at
            next_at = max(
                min((email.due_at for email in self.queue), default=END), probe_at or START
            )
            if next_at > self.now:
                self.now = min(next_at, self.now + 10 * MINUTE)
            else:
                self.send_next(is_probe=bool(probe_at))

    def send_next(self, *, is_probe):
        due = [email for email in self.queue if email.due_at <= self.now]
        waiting = [email.address for email in due] if is_probe else []
        if is_probe:
            address = self.health.choose_probe(waiting)
            self.health.start_probe(self.now)
            due = [email for email in due if email.address == address]
        email = min(due, key=lambda email: email.due_at)

        response = self.answer(email, set(waiting))
        verdict = self.health.judge(email.address, response, started_at=self.now, now=self.now)
        self.note_alarm()
        self.reschedule(email, response, verdict)
        self.now += SECOND

    def answer(self, email, waiting):
        outages = (o for o in self.scenario.outages if o.start <= self.now < o.start + o.length)
        outage = next(outages, None)
        hour = (self.now - START) // HOUR
        is_limited = self.accepted_by_hour[hour] >= self.scenario.per_hour

        if outage:
            response = outage.response
        elif is_limited:
            response = self.scenario.limit_response
        elif self.dead[email.address]:
            response = self.dead[email.address]
        else:
            self.accepted_by_hour[hour] += 1
            self.copies[email.address, email.circular] += 1
            response = UNANSWERED if self.random.random() < self.scenario.late_share else ACCEPTED

        is_well = not (outage or is_limited)
        self.attempts.append(Attempt(self.now, email.address, response, outage, is_well, waiting))
        return response

    def reschedule(self, email, response, verdict):
        jitter = self.random.uniform(-1, 1)
        delay = None
        if response is not ACCEPTED:
            delay = verdict.retry_delay(response, email.used, now=self.now, random_factor=jitter)

        email.used += verdict.cost
        if delay is None:
            self.queue.remove(email)
        elif delay:
            email.due_at = self.now + delay

        for other in self.queue:
            if other.address in self.health.acquitted and other.used:
                other.used = 0
                other.due_at = min(other.due_at, self.now)
        self.health.acquitted.clear()

    def note_alarm(self):
        is_raised = self.health.alarm is not None
        if is_raised != self.alarm_changes[-1][1]:
            self.alarm_changes.append((self.now, is_raised))

    def has_alarm(self, at):
        return [is_raised for since, is_raised in self.alarm_changes if since <= at][-1]


def check_every_working_address_gets_every_notice(run):
    for address in run.working:
        for circular in range(len(CIRCULARS)):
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
        is_delaying = attempt.is_server_well and attempt.waiting & known_working
        wasted_probes = wasted_probes + (attempt.address in known_dead) if is_delaying else 0
        assert wasted_probes <= 1

        latest[attempt.address] = attempt.response
        if attempt.response is UNANSWERED:
            known_working.discard(attempt.address)
            wasted_probes = 0  # the server has wasted this one
        if attempt.response is ACCEPTED:
            known_working = {address for address in latest if latest[address] is ACCEPTED}
            known_dead = latest.keys() - run.working
            wasted_probes = 0


@pytest.mark.slow
@given(scenarios)
@settings(max_examples=40)
def test_the_rule_keeps_its_promises_whatever_the_server_does(scenario):
    run = Simulation(scenario)

    check_every_working_address_gets_every_notice(run)
    check_no_working_address_is_disabled(run)
    check_every_lasting_outage_raises_the_alarm(run)
    check_dead_addresses_cost_one_probe_at_most(run)
