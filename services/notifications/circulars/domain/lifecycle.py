"""The state machine of a circular: its statuses, actions and transitions."""

from enum import StrEnum

from shared.kernel.lifecycle import Lifecycle


class CircularStatus(StrEnum):
    """The status of a circular. Only a draft can be edited or discarded."""

    DRAFT = "draft"
    SCHEDULED = "scheduled"
    ISSUED = "issued"
    DISCARDED = "discarded"


class CircularAction(StrEnum):
    """An action that the secretary can perform on a circular. Each value is also the name of the action's route."""

    DRAFT = "draft"
    SCHEDULING = "scheduling"
    UNSCHEDULING = "unscheduling"
    ISSUE = "issue"
    CORRECTION = "correction"
    REMINDER = "reminder"
    BLOCKING = "blocking"
    DISCARDING = "discarding"


_A = CircularAction

# fmt: off
CIRCULAR = Lifecycle("circular", CircularStatus.DRAFT,
    # action           from               to           by
    (_A.DRAFT,        "draft",           "",          "secretary"),
    (_A.SCHEDULING,   "draft scheduled", "scheduled", "secretary"),
    (_A.UNSCHEDULING, "scheduled",       "draft",     "secretary"),
    (_A.ISSUE,        "draft scheduled", "issued",    "secretary"),
    (_A.CORRECTION,   "issued",          "",          "secretary"),
    (_A.REMINDER,     "issued",          "",          "secretary"),
    (_A.BLOCKING,     "issued",          "",          "secretary"),
    (_A.DISCARDING,   "draft",           "discarded", "secretary"),
)
