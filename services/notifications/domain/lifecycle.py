"""The lifecycles of circulars, notices in a member's inbox, webhook endpoints, deliveries and petitions."""

from enum import StrEnum

from shared.kernel.lifecycle import Lifecycle


class CircularStatus(StrEnum):
    """The status of a circular. Only a draft can be edited or discarded."""

    DRAFT = "draft"
    SCHEDULED = "scheduled"
    ISSUED = "issued"
    DISCARDED = "discarded"


class CircularAction(StrEnum):
    """The actions on a circular. Each has the name of its route."""

    DRAFT = "draft"
    SCHEDULING = "scheduling"
    UNSCHEDULING = "unscheduling"
    ISSUE = "issue"
    CORRECTION = "correction"
    REMINDER = "reminder"
    BLOCKING = "blocking"
    DISCARDING = "discarding"


class NoticeStatus(StrEnum):
    """What one member has done with a notice."""

    UNREAD = "unread"
    READ = "read"
    ACKNOWLEDGED = "acknowledged"


class NoticeAction(StrEnum):
    """The actions of a member on a notice. Each has the name of its route."""

    READ = "read"
    ACKNOWLEDGEMENT = "acknowledgement"


class EndpointStatus(StrEnum):
    """The status of a webhook endpoint.

    ``unverified``: the ownership check has not succeeded yet. ``disabled``: the receiver answered 410, or all attempts
    failed for five days. ``retired``: the unit is no longer a member.
    """

    UNVERIFIED = "unverified"
    ACTIVE = "active"
    DISABLED = "disabled"
    RETIRED = "retired"


class EndpointAction(StrEnum):
    """The actions on a webhook endpoint or a contact address. Those that people can take have the name of their route."""

    CHANGE = "change"
    SECRET_ROTATION = "secret-rotation"  # noqa: S105 - the name of an action
    TEST_EVENT = "test-event"
    ENABLING = "enabling"
    RECOVERY = "recovery"
    CONFIRMATION = "confirmation"
    VERIFICATION = "verification"
    MOVE = "move"
    DISABLING = "disabling"
    RETIREMENT = "retirement"
    REVIVAL = "revival"


class DeliveryStatus(StrEnum):
    """The status of one message's delivery to one endpoint.

    ``failed``: all attempts failed, or the receiver answered 410.
    """

    PENDING = "pending"
    DELIVERED = "delivered"
    FAILED = "failed"


class DeliveryAction(StrEnum):
    """The effect of an attempt on its delivery, and the order to deliver again."""

    DELIVERY = "delivery"
    RETRY = "retry"
    FAILURE = "failure"
    REDELIVERY = "redelivery"


class PetitionStatus(StrEnum):
    """The status of a member's petition."""

    SUBMITTED = "submitted"
    FORWARDED = "forwarded"
    ANSWERED = "answered"


class PetitionAction(StrEnum):
    """The actions of the organ on a petition. Each has the name of its route."""

    FORWARDING = "forwarding"
    ANSWER = "answer"
    CORRECTION = "correction"


_A, _N, _E, _D, _P = CircularAction, NoticeAction, EndpointAction, DeliveryAction, PetitionAction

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

NOTICE = Lifecycle("notice", NoticeStatus.UNREAD,
    # action              from           to              by
    (_N.READ,            "unread",      "read",         "member"),
    (_N.ACKNOWLEDGEMENT, "unread read", "acknowledged", "member"),
)

ENDPOINT = Lifecycle("endpoint", EndpointStatus.UNVERIFIED,
    # action              from                         to            by
    (_E.CHANGE,          "unverified active disabled", "",           "owner"),
    (_E.SECRET_ROTATION, "unverified active",          "",           "owner"),
    (_E.TEST_EVENT,      "active",                     "",           "owner"),
    (_E.RECOVERY,        "active",                     "",           "owner"),
    (_E.ENABLING,        "unverified disabled",        "unverified", "owner"),
    (_E.VERIFICATION,    "unverified",                 "active",     ""),
    (_E.MOVE,            "unverified active disabled", "unverified", ""),
    (_E.DISABLING,       "unverified active",          "disabled",   ""),
    (_E.RETIREMENT,      "unverified active disabled", "retired",    ""),
    (_E.REVIVAL,         "retired",                    "active",     ""),
)

ROBOT = Lifecycle("group robot", EndpointStatus.UNVERIFIED,
    # action           from                          to            by
    (_E.CONFIRMATION, "unverified",                 "active",     "owner"),
    (_E.CHANGE,       "unverified active disabled", "",           "owner"),
    (_E.TEST_EVENT,   "active",                     "",           "owner"),
    (_E.RECOVERY,     "active",                     "",           "owner"),
    (_E.ENABLING,     "unverified disabled",        "unverified", "owner"),
    (_E.DISABLING,    "unverified active",          "disabled",   ""),
    (_E.RETIREMENT,   "unverified active disabled", "retired",    ""),
    (_E.REVIVAL,      "retired",                    "active",     ""),
)

ADDRESS = Lifecycle("contact address", EndpointStatus.UNVERIFIED,
    # action           from                          to            by
    (_E.ENABLING,     "unverified disabled",        "unverified", "owner watcher"),
    (_E.VERIFICATION, "unverified",                 "active",     ""),
    (_E.DISABLING,    "unverified active",          "disabled",   ""),
    (_E.RETIREMENT,   "unverified active disabled", "retired",    ""),
    (_E.REVIVAL,      "retired",                    "active",     ""),
)

PETITION = Lifecycle("petition", PetitionStatus.SUBMITTED,
    # action          from                  to           by
    (_P.FORWARDING, "submitted forwarded", "forwarded", "secretary"),
    (_P.ANSWER,     "submitted forwarded", "answered",  "secretary"),
    (_P.CORRECTION, "answered",            "",          "secretary"),
)

DELIVERY = Lifecycle("delivery", DeliveryStatus.PENDING,
    # action          from                to           by
    (_D.DELIVERY,   "pending",          "delivered", ""),
    (_D.RETRY,      "pending",          "",          ""),
    (_D.FAILURE,    "pending",          "failed",    ""),
    (_D.REDELIVERY, "pending delivered failed", "pending", "owner"),
)
# fmt: on
