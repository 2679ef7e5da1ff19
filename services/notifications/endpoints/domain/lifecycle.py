"""State machines for webhook endpoints, group chat robots and contact addresses."""

from enum import StrEnum

from shared.kernel.lifecycle import SERVICE_ONLY, Lifecycle, Transition


class EndpointStatus(StrEnum):
    """The status of a webhook endpoint.

    - `unverified`: the ownership check has not succeeded yet.
    - `active`: the endpoint receives events.
    - `disabled`: the receiver returned 410, all delivery attempts failed for five days, the member stopped it, or the
      system or person that set its URL has left.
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


class EndpointCapacity(StrEnum):
    """The capacity in which a caller acts on an endpoint."""

    OWNER = "owner"  # the member that the endpoint belongs to
    WATCHER = "watcher"  # an operator, secretary or registrar, who monitors deliveries


ENDPOINT = Lifecycle(
    "endpoint",
    start=EndpointStatus.UNVERIFIED,
    transitions=[
        Transition(
            EndpointAction.CHANGE,
            allowed_in=(EndpointStatus.UNVERIFIED, EndpointStatus.ACTIVE, EndpointStatus.DISABLED),
            by=(EndpointCapacity.OWNER,),
        ),
        Transition(
            EndpointAction.SECRET_ROTATION,
            allowed_in=(EndpointStatus.UNVERIFIED, EndpointStatus.ACTIVE),
            by=(EndpointCapacity.OWNER,),
        ),
        Transition(
            EndpointAction.TEST_EVENT,
            allowed_in=(EndpointStatus.ACTIVE,),
            by=(EndpointCapacity.OWNER,),
        ),
        Transition(
            EndpointAction.RECOVERY,
            allowed_in=(EndpointStatus.UNVERIFIED, EndpointStatus.ACTIVE),
            by=(EndpointCapacity.OWNER,),
        ),
        Transition(
            EndpointAction.ENABLING,
            allowed_in=(EndpointStatus.UNVERIFIED, EndpointStatus.DISABLED),
            leads_to=EndpointStatus.UNVERIFIED,
            by=(EndpointCapacity.OWNER,),
        ),
        Transition(
            EndpointAction.VERIFICATION,
            allowed_in=(EndpointStatus.UNVERIFIED,),
            leads_to=EndpointStatus.ACTIVE,
            by=SERVICE_ONLY,
        ),
        Transition(
            EndpointAction.MOVE,
            allowed_in=(EndpointStatus.UNVERIFIED, EndpointStatus.ACTIVE, EndpointStatus.DISABLED),
            leads_to=EndpointStatus.UNVERIFIED,
            by=SERVICE_ONLY,
        ),
        Transition(
            EndpointAction.DISABLING,
            allowed_in=(EndpointStatus.UNVERIFIED, EndpointStatus.ACTIVE),
            leads_to=EndpointStatus.DISABLED,
            by=(EndpointCapacity.OWNER,),
        ),
        Transition(
            EndpointAction.RETIREMENT,
            allowed_in=(EndpointStatus.UNVERIFIED, EndpointStatus.ACTIVE, EndpointStatus.DISABLED),
            leads_to=EndpointStatus.RETIRED,
            by=SERVICE_ONLY,
        ),
        Transition(
            EndpointAction.REVIVAL,
            allowed_in=(EndpointStatus.RETIRED,),
            leads_to=EndpointStatus.ACTIVE,
            by=SERVICE_ONLY,
        ),
    ],
)

ROBOT = Lifecycle(
    "group robot",
    start=EndpointStatus.UNVERIFIED,
    transitions=[
        Transition(
            EndpointAction.CONFIRMATION,
            allowed_in=(EndpointStatus.UNVERIFIED,),
            leads_to=EndpointStatus.ACTIVE,
            by=(EndpointCapacity.OWNER,),
        ),
        Transition(
            EndpointAction.CHANGE,
            allowed_in=(EndpointStatus.UNVERIFIED, EndpointStatus.ACTIVE, EndpointStatus.DISABLED),
            by=(EndpointCapacity.OWNER,),
        ),
        Transition(
            EndpointAction.TEST_EVENT,
            allowed_in=(EndpointStatus.ACTIVE,),
            by=(EndpointCapacity.OWNER,),
        ),
        Transition(
            EndpointAction.RECOVERY,
            allowed_in=(EndpointStatus.UNVERIFIED, EndpointStatus.ACTIVE),
            by=(EndpointCapacity.OWNER,),
        ),
        Transition(
            EndpointAction.ENABLING,
            allowed_in=(EndpointStatus.UNVERIFIED, EndpointStatus.DISABLED),
            leads_to=EndpointStatus.UNVERIFIED,
            by=(EndpointCapacity.OWNER,),
        ),
        Transition(
            EndpointAction.DISABLING,
            allowed_in=(EndpointStatus.UNVERIFIED, EndpointStatus.ACTIVE),
            leads_to=EndpointStatus.DISABLED,
            by=(EndpointCapacity.OWNER,),
        ),
        Transition(
            EndpointAction.RETIREMENT,
            allowed_in=(EndpointStatus.UNVERIFIED, EndpointStatus.ACTIVE, EndpointStatus.DISABLED),
            leads_to=EndpointStatus.RETIRED,
            by=SERVICE_ONLY,
        ),
        Transition(
            EndpointAction.REVIVAL,
            allowed_in=(EndpointStatus.RETIRED,),
            leads_to=EndpointStatus.ACTIVE,
            by=SERVICE_ONLY,
        ),
    ],
)

ADDRESS = Lifecycle(
    "contact address",
    start=EndpointStatus.UNVERIFIED,
    transitions=[
        Transition(
            EndpointAction.ENABLING,
            allowed_in=(EndpointStatus.UNVERIFIED, EndpointStatus.DISABLED),
            leads_to=EndpointStatus.UNVERIFIED,
            by=(EndpointCapacity.OWNER, EndpointCapacity.WATCHER),
        ),
        Transition(
            EndpointAction.VERIFICATION,
            allowed_in=(EndpointStatus.UNVERIFIED,),
            leads_to=EndpointStatus.ACTIVE,
            by=SERVICE_ONLY,
        ),
        Transition(
            EndpointAction.DISABLING,
            allowed_in=(EndpointStatus.UNVERIFIED, EndpointStatus.ACTIVE),
            leads_to=EndpointStatus.DISABLED,
            by=SERVICE_ONLY,
        ),
        Transition(
            EndpointAction.RETIREMENT,
            allowed_in=(EndpointStatus.UNVERIFIED, EndpointStatus.ACTIVE, EndpointStatus.DISABLED),
            leads_to=EndpointStatus.RETIRED,
            by=SERVICE_ONLY,
        ),
        Transition(
            EndpointAction.REVIVAL,
            allowed_in=(EndpointStatus.RETIRED,),
            leads_to=EndpointStatus.ACTIVE,
            by=SERVICE_ONLY,
        ),
    ],
)
