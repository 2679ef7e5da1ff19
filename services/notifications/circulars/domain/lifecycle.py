"""The state machine of a circular: its statuses, actions and transitions."""

from enum import StrEnum

from shared.kernel.lifecycle import Lifecycle, Transition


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
    FORWARDING = "forwarding"
    FORWARDING_IN_ERROR = "forwarding-in-error"
    COPY = "copy"


class CircularCapacity(StrEnum):
    """The capacity in which a caller acts on a circular."""

    SECRETARY = "secretary"


CIRCULAR = Lifecycle(
    "circular",
    start=CircularStatus.DRAFT,
    transitions=[
        Transition(
            CircularAction.DRAFT,
            allowed_in=(CircularStatus.DRAFT,),
            by=(CircularCapacity.SECRETARY,),
        ),
        Transition(
            CircularAction.SCHEDULING,
            allowed_in=(CircularStatus.DRAFT, CircularStatus.SCHEDULED),
            leads_to=CircularStatus.SCHEDULED,
            by=(CircularCapacity.SECRETARY,),
        ),
        Transition(
            CircularAction.UNSCHEDULING,
            allowed_in=(CircularStatus.SCHEDULED,),
            leads_to=CircularStatus.DRAFT,
            by=(CircularCapacity.SECRETARY,),
        ),
        Transition(
            CircularAction.ISSUE,
            allowed_in=(CircularStatus.DRAFT, CircularStatus.SCHEDULED),
            leads_to=CircularStatus.ISSUED,
            by=(CircularCapacity.SECRETARY,),
        ),
        Transition(
            CircularAction.CORRECTION,
            allowed_in=(CircularStatus.ISSUED,),
            by=(CircularCapacity.SECRETARY,),
        ),
        Transition(
            CircularAction.REMINDER,
            allowed_in=(CircularStatus.ISSUED,),
            by=(CircularCapacity.SECRETARY,),
        ),
        Transition(
            CircularAction.BLOCKING,
            allowed_in=(CircularStatus.ISSUED,),
            by=(CircularCapacity.SECRETARY,),
        ),
        Transition(
            CircularAction.DISCARDING,
            allowed_in=(CircularStatus.DRAFT,),
            leads_to=CircularStatus.DISCARDED,
            by=(CircularCapacity.SECRETARY,),
        ),
        Transition(
            CircularAction.FORWARDING,
            allowed_in=(CircularStatus.ISSUED,),
            by=(CircularCapacity.SECRETARY,),
        ),
        Transition(
            CircularAction.FORWARDING_IN_ERROR,
            allowed_in=(CircularStatus.ISSUED,),
            by=(CircularCapacity.SECRETARY,),
        ),
        Transition(
            CircularAction.COPY,
            allowed_in=(CircularStatus.ISSUED,),
            by=(CircularCapacity.SECRETARY,),
        ),
    ],
)
