"""Invariants that every violation case's docket (history) must satisfy after a random walk (Art. 22, 23).

The checks read the stored rows and share no code with the cases service.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

from tests.support.postgres import ZONE

MEASURE_SEVERITY = {None: 0, "circular": 1, "cancellation": 2}
FORBIDDEN_WHILE_SUSPENDED = (
    "decision discontinuance joining publication addendum reconsideration missed"
)
RULINGS = ("decision", "reconsideration", "discontinuance")
RESPONSE_PERIODS = {
    "findings": ("service", 15),
    "decision": ("findings", 14),
    "reconsideration": ("decision", 15),
}
"""Actions that are allowed only after the respondent has had the chance to be heard.

Each maps to the docket action that starts the response period and the period's length in days.
"""


@dataclass(slots=True)
class CaseState:
    """The allegations, findings and sanction that currently stand against a respondent.

    ``provisions`` and ``findings`` are keyed by allegation number.
    """

    provisions: dict[int, str] = field(default_factory=dict)
    findings: dict[int, Any] = field(default_factory=dict)
    measure: str | None = None

    @classmethod
    def from_entries(cls, entries: Sequence[Any]) -> CaseState:
        """Replay docket entries and return the resulting state. A later finding on an allegation replaces an earlier
        one.
        """
        state = cls()
        for entry in entries:
            payload = entry.details or {}
            if entry.action == "service":
                state = cls({one["number"]: one["provision"] for one in payload["allegations"]})
            for finding in payload.get("findings", ()):
                state.findings[finding["allegation"]] = finding
                if finding.get("provision"):
                    state.provisions[finding["allegation"]] = finding["provision"]
            if entry.action == "discontinuance" or payload.get("outcome") == "annulled":
                state.findings, state.measure = {}, None
            elif entry.action == "decision" or payload.get("measure"):
                state.measure = None if payload["measure"] == "none" else payload["measure"]
            elif payload.get("outcome") == "replaced" and not payload.get("findings"):
                state.measure = state.measure and "circular"
            elif payload.get("outcome") == "replaced" and not state.has_harm:
                state.measure = None
        return state

    @property
    def breaches(self) -> dict[int, str]:
        """The violated provision of each proven breach, by allegation number."""
        proved = (n for n, f in self.findings.items() if f["breach"] and f["verified"])
        return {number: self.provisions[number] for number in proved}

    @property
    def has_harm(self) -> bool:
        """Whether any proven breach had an adverse effect."""
        return any(self.findings[number]["adverse"] for number in self.breaches)


class Docket:
    """The docket entries of a violation case, and its respondents in the order they were added."""

    def __init__(self, entries: Sequence[Any], people: Sequence[Any]) -> None:
        self.entries = entries
        respondents = (row for row in people if row.capacity == "respondent")
        self.respondents = sorted(respondents, key=lambda row: row.since)

    def errors(self) -> Iterator[str]:
        """Yield a message for each procedural rule that the docket entries violate."""
        for entry in self.entries:
            before = self.entries[: entry.number - 1]
            if entry.action in FORBIDDEN_WHILE_SUSPENDED.split() and _is_suspended(
                before, entry.entered_at
            ):
                yield "a case that waits was late, decided or published"
            if entry.action in RULINGS and entry.subject in _involved(before):
                yield "judged by an officer who took part"
            if entry.action in RESPONSE_PERIODS and not (
                entry.action in RULINGS and _reopening(before)
            ):
                start, days = RESPONSE_PERIODS[entry.action]
                if not self._was_heard(entry, _last(before, start), days):
                    yield "a respondent had no time"
            if entry.action in ("decision", "reconsideration"):
                yield from self._ruling_errors(entry, before)

    def _ruling_errors(self, entry: Any, before: Sequence[Any]) -> Iterator[str]:
        old, new, reopening = (
            CaseState.from_entries(before),
            CaseState.from_entries([*before, entry]),
            _reopening(before),
        )
        if new.measure and not new.has_harm:
            yield "a measure without the three conditions"
        is_other = not new.breaches.items() <= old.breaches.items()
        is_heavier = (
            MEASURE_SEVERITY[new.measure] > MEASURE_SEVERITY[old.measure]
            or new.breaches.keys() - old.breaches
        )
        if entry.action == "decision":
            if is_other:
                yield "a decider found what the respondent was not heard on"
        elif not reopening:
            if is_heavier:
                yield "a respondent is worse off because it asked"
        elif (is_heavier or is_other) and not self._was_heard(entry, reopening, 15):
            yield "a reopened case became worse before the respondent was heard"

    def _was_heard(self, entry: Any, start: Any, days: int) -> bool:
        """Check whether the respondent's response period had passed before ``entry``, or it had declared its response
        complete.

        Before a ruling, a successor that acquired the respondent gets a full period of its own.
        """
        since = start.entered_at
        if entry.action in RULINGS:
            came = (row.since for row in self.respondents if row.since < entry.entered_at)
            since = max(since, *came)
        between = (e for e in self.entries[: entry.number] if e.entered_at > since)
        is_complete = any((e.details or {}).get("complete") for e in between)
        return is_complete or entry.entered_at - since > timedelta(days=days)

    def result_errors(self, result: Any) -> Iterator[str]:
        """Yield a message for each error in a published edition of the case result.

        The edition must match the state of the case when it was published, and may name only the member that committed
        the breach.
        """
        state = CaseState.from_entries(
            [e for e in self.entries if e.entered_at <= result.published_at]
        )
        if result.member_id != (self.respondents[0].holder if state.breaches else None):
            yield "a result names the wrong unit"
        provisions = sorted({*(state.breaches or state.provisions).values()})
        if (result.measure, result.provisions) != (state.measure, provisions):
            yield "a result is not what stands"

    def answer_errors(self, report: Sequence[Any]) -> Iterator[str]:
        """Yield an error message unless the docket of ``report`` has a reply to the reporter with this case's latest
        verdict and breaches. A reply to an earlier edition is enough if it says the same.
        """
        answer, publication = _last(report, "answer"), _last(self.entries, "publication")
        breaches = CaseState.from_entries(self.entries).breaches
        verdict = "breach" if breaches else "cleared"
        verdict = "discontinued" if _last(self.entries, "discontinuance") else verdict
        outcome = (verdict, {*breaches.values()} if verdict == "breach" else set())
        told = answer.details if answer else {}
        if (told.get("verdict"), {*told.get("provisions", ())}) == outcome:
            return

        is_answered = answer and answer.entered_at >= publication.entered_at
        yield "a reporter has a wrong answer" if is_answered else "a reporter has no answer"


def _last(entries: Sequence[Any], action: str) -> Any:
    return next((entry for entry in reversed(entries) if entry.action == action), None)


def _reopening(entries: Sequence[Any]) -> Any:
    """Return the entry that started the latest reconsideration if an officer made it, otherwise None."""
    request = _last(entries, "reconsideration-request")
    return request if request and request.capacity != "respondent" else None


def _involved(entries: Sequence[Any]) -> set[str]:
    """Return the subjects of everyone who opened, investigated, published, reopened or ruled on the case."""
    parts = ("opening", "publication", "addendum", "reconsideration-request", *RULINGS)
    work = ("service", "findings")
    return {entry.subject for entry in entries if entry.action in (*parts, *work)}


def _is_suspended(entries: Sequence[Any], at: datetime) -> bool:
    payload = [entry.details for entry in entries if entry.action == "extension"]
    days = [one["until"] for one in payload if one["deadline"] == "violation.waiting"]
    return bool(days) and days[-1] > str(at.astimezone(ZONE).date())
