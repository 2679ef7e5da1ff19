"""The rule that decides whether a failed e-mail is the recipient's fault or that of the association's own mailbox.

The words of a refusal often do not tell, so the rule also uses the history of the address:

- A failure before the server knows the recipient is always the mailbox's.
- The first refusal of an address counts against the mailbox. It raises the alarm if its words blame the mailbox,
  or if it is the fifth in a row. An address that fails again says nothing about the mailbox, whatever the words.
- The next accepted e-mail clears the alarm and settles the refusals before it. Without an alarm, those addresses have
  failed. After an alarm they are doubtful, until one of them accepts an e-mail and so proves that the outage was real.

The alarm usually pauses sending (a circuit breaker; RFC 5321, section 4.5.4.1). One e-mail at a time then probes the
server. Failures that are blamed on the mailbox use none of an e-mail's attempts.

``refused_texts.py`` adds a third cause, the text.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from enum import StrEnum
from hashlib import sha256
from typing import Any

from services.notifications.notices.domain.attempt import (
    RETRY_SCHEDULE,
    AttemptOutcome,
    AttemptResponse,
    retry_delay,
)
from shared.kernel.mailbox import MailboxFault, SmtpStep

FIRST_REFUSALS_FOR_ALARM = 5

SILENCE_FOR_ALARM = timedelta(hours=1)
"""How long nothing must be accepted after an address that worked is refused, before the alarm is raised.

A small association may never reach five addresses. This is a weak sign, so this alarm does not pause sending.
"""

RETRY_WITHOUT_PAUSE = timedelta(minutes=30)
"""The retry delay during an alarm that does not pause sending."""

FIRST_PROBE_AFTER = timedelta(seconds=10)
MAX_PROBE_DELAY = timedelta(minutes=10)
"""Maximum delay between probes. The delay doubles from ``FIRST_PROBE_AFTER``."""

LIMITS_END_WITHIN = timedelta(days=1)

UNANSWERED_COST = 2
"""How many of an e-mail's ten attempts are used if its text gets no answer. Each such attempt may deliver a copy."""

NEVER = datetime.min.replace(tzinfo=UTC)


def address_digest(address: str) -> str:
    """Return the hash that stands for an address in this rule, so that its records contain no addresses."""
    return sha256(address.lower().encode()).hexdigest()


class Standing(StrEnum):
    """What the settled refusals say about an address.

    - ``clear``: it has not been refused since it last accepted an e-mail.
    - ``doubtful``: it was refused during an alarm, which may have been false.
    - ``failed``: it was refused while the mailbox worked.
    """

    CLEAR = "clear"
    DOUBTFUL = "doubtful"
    FAILED = "failed"


@dataclass(frozen=True, slots=True, kw_only=True)
class AddressRecord:
    """The history of an address.

    - ``has_worked``: it has accepted an e-mail, and no later refusal has named it as the reason.
    - ``refused_at``: its first refusal since the mail server last accepted any e-mail, if that refusal is unsettled.
    """

    standing: Standing = Standing.CLEAR
    has_worked: bool = False
    tried_at: datetime | None = None
    refused_at: datetime | None = None

    @property
    def is_first_refusal(self) -> bool:
        """Whether the address counts against the mailbox."""
        return self.standing is Standing.CLEAR and self.refused_at is not None

    @property
    def has_failed(self) -> bool:
        """Whether the address was refused since it last accepted an e-mail, or was tried and has never accepted one."""
        is_refused = self.standing is not Standing.CLEAR or self.refused_at is not None
        return is_refused or (self.tried_at is not None and not self.has_worked)

    @property
    def is_unsettled(self) -> bool:
        """Whether an e-mail to another address can still change the standing."""
        return self.standing is Standing.DOUBTFUL or self.refused_at is not None


@dataclass(frozen=True, slots=True, kw_only=True)
class MailboxAlarm:
    """An outage of the association's mailbox.

    - ``step``: where e-mails fail. None if only the sign-in service has reported the outage.
    - ``next_probe_at``: when the next e-mail may be tried. None if sending is not paused.
    """

    fault: MailboxFault
    since: datetime
    latest_at: datetime
    step: SmtpStep | None = None
    next_probe_at: datetime | None = None
    probes: int = 0

    @property
    def refuses_content(self) -> bool:
        """Whether the server accepts the recipients, and then rejects the e-mails without a known reason."""
        return self.fault is MailboxFault.SENDER and self.step is SmtpStep.CONTENT

    def ends_with_login(self, now: datetime) -> bool:
        """Check whether the outage is over if the server accepts our login and sender.

        Later steps can be tested only with an e-mail. A sending limit is assumed to end within a day.
        """
        if self.fault is MailboxFault.LIMIT:
            return now - self.latest_at >= LIMITS_END_WITHIN
        return self.step in (None, SmtpStep.SENDER)


@dataclass(frozen=True, slots=True, kw_only=True)
class Assessment:
    """What an attempt means for its e-mail.

    - ``cost``: how many of the e-mail's attempts it uses.
    - ``retry_after``: replaces the retry schedule. Zero means that the e-mail keeps its place in the queue.
    - ``blames_text``: the failure says nothing about the address or the mailbox.
    """

    cost: int
    retry_after: timedelta | None = None
    blames_text: bool = False

    @property
    def blames_mailbox(self) -> bool:
        return self.retry_after is not None and not self.blames_text

    @property
    def spares_address(self) -> bool:
        return self.blames_mailbox or self.blames_text

    def retry_delay(
        self, response: AttemptResponse, failures: int, *, now: datetime, random_factor: float
    ) -> timedelta | None:
        """Return the delay before a failed e-mail is retried, or None to give it up.

        ``failures`` is the number of attempts that it had used before.
        """
        if self.retry_after is not None:
            return self.retry_after

        return retry_delay(
            response,
            failures + self.cost,
            now=now,
            random_factor=random_factor,
            schedule=RETRY_SCHEDULE,
        )


GIVEN_UP = Assessment(cost=len(RETRY_SCHEDULE) + 1, blames_text=True)
"""The assessment that uses up all attempts of an e-mail whose text is refused for good."""


@dataclass(slots=True)
class MailboxHealth:
    """The alarm and the history of addresses, which the methods update. Addresses are given as ``address_digest``.

    ``records`` must contain all unsettled addresses, and the known ones among those passed to the methods.
    ``cleared`` collects the addresses whose refusals proved to be the fault of the mailbox or of a text. Retry their
    e-mails at once, with all their attempts.
    """

    alarm: MailboxAlarm | None = None
    records: dict[str, AddressRecord] = field(default_factory=dict)
    cleared: set[str] = field(default_factory=set)

    def assess(
        self, address: str, response: AttemptResponse, *, started_at: datetime, now: datetime
    ) -> Assessment:
        """Record the result of an attempt, and decide whose fault a failure is."""
        if response.outcome is AttemptOutcome.DELIVERED:
            self._settle_refusals(self.record_of(address), started_at=started_at, now=now)
            self.records[address] = AddressRecord(has_worked=True, tried_at=started_at)
            return Assessment(cost=0)
        if response.step is None:
            return Assessment(cost=1 if response.outcome.is_failure else 0)

        self._update(address, tried_at=started_at)
        if response.step is SmtpStep.SENDER:
            self._pause(response.mailbox_fault or MailboxFault.AWAY, response.step, now)
            return Assessment(cost=0, retry_after=timedelta(0))

        if self.alarm is not None and self.alarm.step is SmtpStep.SENDER:
            self.alarm = None  # this attempt got further
        if response.outcome is AttemptOutcome.TIMED_OUT:
            return self._assess_silence(address, now)
        return self._assess_refusal(address, response, started_at=started_at, now=now)

    def record_sign_in(self, fault: MailboxFault | None, now: datetime) -> None:
        """Record the result of sending a sign-in code. ``fault`` is None if the server accepted it.

        A failure does not pause sending, because anyone can submit an address on the sign-in page.
        """
        if fault is None:
            self._settle_refusals(AddressRecord(), started_at=now, now=now)
        else:
            self._raise_alarm(fault, self.alarm.step if self.alarm else None, now)

    def review(self, now: datetime) -> None:
        """Raise the alarm if an address that worked was refused long ago, and nothing has been accepted since."""
        refusal_times = [
            record.refused_at
            for record in self.records.values()
            if record.is_first_refusal and record.has_worked and record.refused_at
        ]
        since = min(refusal_times, default=now)

        if now - since >= SILENCE_FOR_ALARM and not self.is_failing:
            self.alarm = MailboxAlarm(
                fault=MailboxFault.SENDER, step=SmtpStep.RECIPIENT, since=since, latest_at=now
            )

    def choose_probe(self, waiting: Sequence[str], urgent: Collection[str] = ()) -> str:
        """Return the address that best tests the mailbox, among those with a due e-mail. The first of equals wins.

        That is an address that has not failed, or else the one tried longest ago. Every other probe prefers those that
        worked until this outage, so dead addresses delay them by one probe at most, but still get their turn.
        """

        def rank(address: str) -> tuple[bool, bool, bool, datetime]:
            record = self.record_of(address)
            tried_at = record.tried_at or NEVER
            if not record.has_failed:
                return False, address not in urgent, not record.has_worked, tried_at

            if self.prefers_working_address:
                return True, record.standing is not Standing.CLEAR, not record.has_worked, tried_at
            return True, False, False, tried_at

        return min(waiting, key=rank)

    def start_probe(self, now: datetime) -> None:
        """Record that a probe is being sent, and schedule the next one."""
        if self.alarm is not None:
            probes = self.alarm.probes + 1
            delay = min(FIRST_PROBE_AFTER * 2 ** min(probes, 20), MAX_PROBE_DELAY)
            self.alarm = replace(self.alarm, probes=probes, next_probe_at=now + delay)

    def clear_addresses(self, addresses: Collection[str]) -> None:
        """Clear the addresses whose refusals were not their own fault."""
        for address in addresses:
            self._update(address, standing=Standing.CLEAR, refused_at=None)
        self.cleared.update(addresses)

    def record_of(self, address: str) -> AddressRecord:
        return self.records.get(address) or AddressRecord()

    @property
    def is_failing(self) -> bool:
        """Whether queued e-mails, and not only a sign-in code, have raised the alarm."""
        return self._is_paused or (self.alarm is not None and self.alarm.step is not None)

    @property
    def prefers_working_address(self) -> bool:
        """Whether the next probe avoids the addresses that failed before this outage."""
        return self.alarm is not None and self.alarm.probes % 2 == 0

    def _assess_refusal(
        self, address: str, response: AttemptResponse, *, started_at: datetime, now: datetime
    ) -> Assessment:
        """Assess a failure at a step at which the server knew the recipient."""
        record = self.record_of(address)
        is_untested = not (record.has_worked or record.is_unsettled)
        if response.outcome is AttemptOutcome.GONE or (response.names_recipient and is_untested):
            self._update(address, standing=Standing.FAILED, has_worked=False, refused_at=None)
            return Assessment(cost=1)

        if record.standing is not Standing.FAILED:
            self._update(
                address,
                refused_at=record.refused_at or started_at,
                has_worked=record.has_worked and not response.names_recipient,
            )

        first_refusals = sum(other.is_first_refusal for other in self.records.values())
        is_enough = response.mailbox_fault or first_refusals >= FIRST_REFUSALS_FOR_ALARM
        if record.standing is Standing.CLEAR and is_enough:
            self._pause(response.mailbox_fault or MailboxFault.SENDER, response.step, now)

        if not self.is_failing:
            return Assessment(cost=1)
        return Assessment(
            cost=0, retry_after=timedelta(0) if self._is_paused else RETRY_WITHOUT_PAUSE
        )

    def _assess_silence(self, address: str, now: datetime) -> Assessment:
        """Assess a text that got no answer. The attempt always counts, so that the copies are limited."""
        if self.record_of(address).standing is Standing.CLEAR:
            self._pause(MailboxFault.AWAY, SmtpStep.CONTENT, now)

        # A failed address is never cleared, which would give its e-mail new attempts.
        self._update(address, standing=Standing.FAILED, refused_at=None)
        return Assessment(cost=UNANSWERED_COST)

    def _settle_refusals(
        self, accepting: AddressRecord, *, started_at: datetime, now: datetime
    ) -> None:
        """Clear the alarm and settle the earlier refusals, because an e-mail to ``accepting`` was accepted.

        A refusal is faster than an acceptance. Those that began while this e-mail was under way stay unsettled.
        """
        unsettled = {key: record for key, record in self.records.items() if record.is_unsettled}
        refused = {key for key, record in unsettled.items() if record.refused_at}
        later = {key for key in refused if started_at < (unsettled[key].refused_at or now) <= now}

        had_alarm = self.is_failing
        was_outage = accepting.standing is Standing.DOUBTFUL or (
            had_alarm and accepting.is_first_refusal
        )

        if was_outage:
            self.clear_addresses(unsettled.keys() - later)
        else:
            standing = Standing.DOUBTFUL if had_alarm else Standing.FAILED
            for address in refused - later:
                self._update(address, standing=standing, refused_at=None)

        is_outdated = bool(later) and later == refused
        if not is_outdated:
            self.alarm = None

    @property
    def _is_paused(self) -> bool:
        return self.alarm is not None and self.alarm.next_probe_at is not None

    def _raise_alarm(
        self, fault: MailboxFault, step: SmtpStep | None, now: datetime
    ) -> MailboxAlarm:
        alarm = self.alarm or MailboxAlarm(fault=fault, since=now, latest_at=now)
        self.alarm = replace(alarm, fault=fault, step=step, latest_at=now)
        return self.alarm

    def _pause(self, fault: MailboxFault, step: SmtpStep | None, now: datetime) -> None:
        alarm = self._raise_alarm(fault, step, now)
        self.alarm = replace(alarm, next_probe_at=alarm.next_probe_at or now + FIRST_PROBE_AFTER)

    def _update(self, address: str, **changes: Any) -> None:
        self.records[address] = replace(self.record_of(address), **changes)
