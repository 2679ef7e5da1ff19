"""State machines for webhook endpoints, group chat robots and contact addresses."""

from enum import StrEnum

from shared.kernel.lifecycle import Lifecycle


class EndpointStatus(StrEnum):
    """The status of a webhook endpoint.

    - `unverified`: the ownership check has not succeeded yet.
    - `active`: the endpoint receives events.
    - `disabled`: the receiver returned 410, all delivery attempts failed for five days, or the member stopped it.
    - `retired`: the unit's membership has ended.
    """

    UNVERIFIED = "unverified"
    ACTIVE = "active"
    DISABLED = "disabled"
    RETIRED = "retired"


class EndpointAction(StrEnum):
    """An action on a webhook endpoint or contact address. Actions that users can take are named after their routes."""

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


_E = EndpointAction

ENDPOINT = Lifecycle(
    "endpoint",
    EndpointStatus.UNVERIFIED,
    # action              from                         to            by
    (_E.CHANGE, "unverified active disabled", "", "owner"),
    (_E.SECRET_ROTATION, "unverified active", "", "owner"),
    (_E.TEST_EVENT, "active", "", "owner"),
    (_E.RECOVERY, "unverified active", "", "owner"),
    (_E.ENABLING, "unverified disabled", "unverified", "owner"),
    (_E.VERIFICATION, "unverified", "active", ""),
    (_E.MOVE, "unverified active disabled", "unverified", ""),
    (_E.DISABLING, "unverified active", "disabled", "owner"),
    (_E.RETIREMENT, "unverified active disabled", "retired", ""),
    (_E.REVIVAL, "retired", "active", ""),
)

ROBOT = Lifecycle(
    "group robot",
    EndpointStatus.UNVERIFIED,
    # action           from                          to            by
    (_E.CONFIRMATION, "unverified", "active", "owner"),
    (_E.CHANGE, "unverified active disabled", "", "owner"),
    (_E.TEST_EVENT, "active", "", "owner"),
    (_E.RECOVERY, "unverified active", "", "owner"),
    (_E.ENABLING, "unverified disabled", "unverified", "owner"),
    (_E.DISABLING, "unverified active", "disabled", "owner"),
    (_E.RETIREMENT, "unverified active disabled", "retired", ""),
    (_E.REVIVAL, "retired", "active", ""),
)

ADDRESS = Lifecycle(
    "contact address",
    EndpointStatus.UNVERIFIED,
    # action           from                          to            by
    (_E.ENABLING, "unverified disabled", "unverified", "owner watcher"),
    (_E.VERIFICATION, "unverified", "active", ""),
    (_E.DISABLING, "unverified active", "disabled", ""),
    (_E.RETIREMENT, "unverified active disabled", "retired", ""),
    (_E.REVIVAL, "retired", "active", ""),
)
