"""Rules for a member's letter that a case officer records: the step that it answers, and whether it came in time."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date
from zoneinfo import ZoneInfo

from services.cases.docket.domain.deadlines import replay_deadlines
from services.cases.docket.domain.lifecycle import (
    HEARING_TERM,
    INSPECTION_ANSWER_TERM,
    RECONSIDERATION_TERM,
    RESPONSE_TERM,
    Action,
    Capacity,
)
from services.cases.docket.domain.matter import Matter
from services.cases.docket.errors import ReceiptOutOfRange
from shared.kernel.rulebook import Rulebook
from shared.kernel.time_limits import civil_day

ANSWERED_STEPS: Mapping[Action, Mapping[Action, str]] = {
    Action.RESPONSE: {
        Action.SERVICE: RESPONSE_TERM,
        Action.FINDINGS: HEARING_TERM,
        Action.REOPENING: RESPONSE_TERM,
        Action.RECONSIDERATION_REQUEST: RECONSIDERATION_TERM,
    },
    Action.RECONSIDERATION_REQUEST: {
        Action.DECISION: RECONSIDERATION_TERM,
        Action.RECONSIDERATION: RECONSIDERATION_TERM,
    },
    Action.FILING: {Action.OPENING: INSPECTION_ANSWER_TERM},
    Action.ANSWER: {Action.RETURNING: INSPECTION_ANSWER_TERM},
}
"""For each action that a letter can take: the steps that it can answer, each with the key of its deadline."""


@dataclass(frozen=True, slots=True)
class MemberLetter:
    """A letter of the unit ``member_id``, which has ``capacity`` in the matter.

    ``is_verbatim`` is the officer's confirmation that the text is the unit's own, word for word. It is never stored,
    because it would tell the unit that its letter names a reporter.
    """

    member_id: str
    capacity: Capacity
    received_on: date
    is_in_time: bool
    is_verbatim: bool = False


def came_in_time(
    matter: Matter,
    action: Action,
    received_on: date,
    rulebook: Rulebook,
    today: date,
    zone: ZoneInfo,
) -> bool:
    """Check whether a letter arrived within the deadline of the step in ``matter`` that it answers.

    This is the last step before the day of receipt, because the letter may be recorded after later steps, or a step
    on that day. A request for reconsideration always answers the latest ruling. Raises ``ReceiptOutOfRange``.
    """
    deadline_keys = ANSWERED_STEPS[action]
    steps = [
        (civil_day(entry.entered_at, zone), entry)
        for entry in matter.entries
        if entry.action in deadline_keys
    ]
    if action is Action.RECONSIDERATION_REQUEST:
        steps = steps[-1:]

    earliest, first_step = steps[0]
    if not earliest <= received_on <= today:
        raise ReceiptOutOfRange(earliest_on=earliest.isoformat(), latest_on=today.isoformat())

    for day, entry in steps:
        if day == received_on and _is_within(matter, deadline_keys[entry.action], day):
            return True

    answered = next((entry for day, entry in reversed(steps) if day < received_on), first_step)
    rule = deadline_keys[answered.action]

    # If a later step restarted the deadline, use the due date from before that step.
    restarts = (
        entry
        for _, entry in steps
        if entry.number > answered.number and deadline_keys[entry.action] == rule
    )
    if restart := next(restarts, None):
        matter, _ = replay_deadlines(matter, restart.number - 1, rulebook, zone)
    return _is_within(matter, rule, received_on)


def _is_within(matter: Matter, rule: str, day: date) -> bool:
    deadline = matter.deadlines.get(rule)
    return deadline is not None and (day <= deadline.due_on or deadline.awaits_paper)
