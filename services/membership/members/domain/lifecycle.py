"""The state machine of a member, and the statuses of a membership application."""

from enum import StrEnum

from services.membership.register.domain.period import Ending
from services.membership.register.domain.rules import MembershipStatus
from shared.kernel.lifecycle import SERVICE_ONLY, Lifecycle, Transition


class ApplicationStatus(StrEnum):
    """The status of a membership application. `closed` means that it ended without a decision on the unit."""

    SUBMITTED = "submitted"
    RETURNED = "returned"
    APPROVED = "approved"
    REFUSED = "refused"
    ACCEDED = "acceded"
    RETRACTED = "retracted"
    CLOSED = "closed"


class MemberAction(StrEnum):
    """An action on a member. For actions that users take, the value is the name of the route."""

    CHANGE = "change"  # change the member's details
    CLAIM_CODE = "claim-code"  # issue a one-time access code
    SAME_PERSON = "same-person"  # confirm that a new name is the sitting legal representative's
    MERGER = "merger"
    MERGER_RETRACTION = "merger-retraction"
    DISSOLUTION = "dissolution"
    DISSOLUTION_RETRACTION = "dissolution-retraction"
    WRITTEN_WITHDRAWAL = "written-withdrawal"  # a registrar records the unit's letter
    WRITTEN_WITHDRAWAL_RETRACTION = "written-withdrawal-retraction"
    DEPARTURE_DISMISSAL = "departure-dismissal"  # an imported list wrongly says that it has left
    WITHDRAWAL = "withdrawal"
    WITHDRAWAL_RETRACTION = "withdrawal-retraction"
    REPRESENTATIVES = "representatives"
    TAKEOVER = "takeover"  # a new legal representative confirms the inherited mandates
    CERTIFICATES = "certificates"
    CORRECTION = "correction"  # correct the identifier or the joining date
    CORRECTION_CONFIRMATION = "correction-confirmation"
    CORRECTION_RETRACTION = "correction-retraction"
    ENDING = "ending"  # a termination takes effect
    RETURN = "return"  # a former member rejoins or is reinstated


class MemberCapacity(StrEnum):
    """The capacity in which a caller acts on a member."""

    REGISTRAR = "registrar"
    REPRESENTATIVE = "representative"


MEMBER = Lifecycle(
    "member",
    start=MembershipStatus.MEMBER,
    transitions=[
        Transition(
            MemberAction.CHANGE,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REGISTRAR, MemberCapacity.REPRESENTATIVE),
        ),
        Transition(
            MemberAction.CLAIM_CODE,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REGISTRAR,),
        ),
        Transition(
            MemberAction.SAME_PERSON,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REGISTRAR,),
        ),
        Transition(
            MemberAction.MERGER,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REGISTRAR,),
        ),
        Transition(
            MemberAction.MERGER_RETRACTION,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REGISTRAR,),
        ),
        Transition(
            MemberAction.DISSOLUTION,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REGISTRAR,),
        ),
        Transition(
            MemberAction.DISSOLUTION_RETRACTION,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REGISTRAR,),
        ),
        Transition(
            MemberAction.WRITTEN_WITHDRAWAL,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REGISTRAR,),
        ),
        Transition(
            MemberAction.WRITTEN_WITHDRAWAL_RETRACTION,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REGISTRAR,),
        ),
        Transition(
            MemberAction.DEPARTURE_DISMISSAL,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REGISTRAR,),
        ),
        Transition(
            MemberAction.WITHDRAWAL,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REPRESENTATIVE,),
        ),
        Transition(
            MemberAction.WITHDRAWAL_RETRACTION,
            allowed_in=(MembershipStatus.MEMBER, MembershipStatus.CEASED),
            leads_to=MembershipStatus.MEMBER,
            by=(MemberCapacity.REPRESENTATIVE,),
        ),
        Transition(
            MemberAction.REPRESENTATIVES,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REPRESENTATIVE,),
        ),
        Transition(
            MemberAction.TAKEOVER,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REPRESENTATIVE,),
        ),
        Transition(
            MemberAction.CERTIFICATES,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REGISTRAR, MemberCapacity.REPRESENTATIVE),
        ),
        Transition(
            MemberAction.CORRECTION,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REGISTRAR,),
        ),
        Transition(
            MemberAction.CORRECTION_CONFIRMATION,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REGISTRAR,),
        ),
        Transition(
            MemberAction.CORRECTION_RETRACTION,
            allowed_in=(MembershipStatus.MEMBER,),
            by=(MemberCapacity.REGISTRAR,),
        ),
        Transition(
            MemberAction.ENDING,
            allowed_in=(MembershipStatus.MEMBER,),
            leads_to=MembershipStatus.CEASED,
            by=SERVICE_ONLY,
        ),
        Transition(
            MemberAction.RETURN,
            allowed_in=(MembershipStatus.CEASED,),
            leads_to=MembershipStatus.MEMBER,
            by=SERVICE_ONLY,
        ),
    ],
)

RETRACTIONS = {
    MemberAction.MERGER_RETRACTION: Ending.MERGED,
    MemberAction.DISSOLUTION_RETRACTION: Ending.DISSOLVED,
    MemberAction.WRITTEN_WITHDRAWAL_RETRACTION: Ending.WITHDRAWN,
    MemberAction.WITHDRAWAL_RETRACTION: Ending.WITHDRAWN,
}
"""Maps each retraction action to the kind of termination that must be pending for it to be available."""
