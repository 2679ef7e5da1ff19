"""The state machine of a member, and the statuses of a membership application."""

from enum import StrEnum

from services.membership.register.domain.period import Ending
from services.membership.register.domain.rules import MembershipStatus
from shared.kernel.lifecycle import Lifecycle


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

    CHANGE = "change"
    CLAIM_CODE = "claim-code"
    MERGER = "merger"
    MERGER_RETRACTION = "merger-retraction"
    DISSOLUTION = "dissolution"
    DISSOLUTION_RETRACTION = "dissolution-retraction"
    WRITTEN_WITHDRAWAL = "written-withdrawal"
    WRITTEN_WITHDRAWAL_RETRACTION = "written-withdrawal-retraction"
    WITHDRAWAL = "withdrawal"
    WITHDRAWAL_RETRACTION = "withdrawal-retraction"
    REPRESENTATIVES = "representatives"
    TAKEOVER = "takeover"
    CERTIFICATES = "certificates"
    CORRECTION = "correction"
    CORRECTION_CONFIRMATION = "correction-confirmation"
    CORRECTION_RETRACTION = "correction-retraction"
    ENDING = "ending"
    RETURN = "return"


_M = MemberAction

MEMBER = Lifecycle(
    "member",
    MembershipStatus.MEMBER,
    # action                           from      to        by
    (_M.CHANGE, "member", "", "registrar representative"),
    (_M.CLAIM_CODE, "member", "", "registrar"),
    (_M.MERGER, "member", "", "registrar"),
    (_M.MERGER_RETRACTION, "member", "", "registrar"),
    (_M.DISSOLUTION, "member", "", "registrar"),
    (_M.DISSOLUTION_RETRACTION, "member", "", "registrar"),
    (_M.WRITTEN_WITHDRAWAL, "member", "", "registrar"),
    (_M.WRITTEN_WITHDRAWAL_RETRACTION, "member", "", "registrar"),
    (_M.WITHDRAWAL, "member", "", "representative"),
    (_M.WITHDRAWAL_RETRACTION, "member ceased", "member", "representative"),
    (_M.REPRESENTATIVES, "member", "", "representative"),
    (_M.TAKEOVER, "member", "", "representative"),
    (_M.CERTIFICATES, "member", "", "registrar representative"),
    (_M.CORRECTION, "member", "", "registrar"),
    (_M.CORRECTION_CONFIRMATION, "member", "", "registrar"),
    (_M.CORRECTION_RETRACTION, "member", "", "registrar"),
    (_M.ENDING, "member", "ceased", ""),
    (_M.RETURN, "ceased", "member", ""),
)
# fmt: on

RETRACTIONS = {
    _M.MERGER_RETRACTION: Ending.MERGED,
    _M.DISSOLUTION_RETRACTION: Ending.DISSOLVED,
    _M.WRITTEN_WITHDRAWAL_RETRACTION: Ending.WITHDRAWN,
    _M.WITHDRAWAL_RETRACTION: Ending.WITHDRAWN,
}
"""Maps each retraction action to the kind of termination that must be pending for it to be available."""
