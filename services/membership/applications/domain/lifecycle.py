"""The state machine of a membership application."""

from enum import StrEnum

from services.membership.members.domain.lifecycle import ApplicationStatus
from shared.kernel.lifecycle import Lifecycle


class ApplicationAction(StrEnum):
    """An action on a membership application. Each value is the last path segment of the action's route."""

    RETURNING = "returning"
    RESUBMISSION = "resubmission"
    SUCCESSION = "succession"
    MANDATE = "mandate"
    APPROVAL = "approval"
    REFUSAL = "refusal"
    INSTRUMENT = "instrument"
    PAPER_SUBMISSION = "paper-submission"
    PAPER_RETURN = "paper-return"
    PAPER_SIGNATURE = "paper-signature"
    RETRACTION = "retraction"
    CLOSING = "closing"
    CORRECTION = "correction"
    REOPENING = "reopening"


_S, _A = ApplicationStatus, ApplicationAction

# fmt: off
APPLICATION = Lifecycle("application", _S.SUBMITTED,
    # action              from                           to           by
    (_A.RETURNING,        "submitted",                   "returned",  "registrar"),
    (_A.RESUBMISSION,     "returned",                    "submitted", "applicant"),
    (_A.SUCCESSION,       "submitted approved",          "submitted", "applicant"),
    (_A.MANDATE,          "submitted returned approved", "",          "applicant"),
    (_A.APPROVAL,         "submitted",                   "approved",  "registrar"),
    (_A.REFUSAL,          "submitted returned",          "refused",   "registrar"),
    (_A.INSTRUMENT,       "approved",                    "acceded",   "signatory"),
    (_A.RETRACTION,       "submitted returned approved", "retracted", "applicant"),
    (_A.CLOSING,          "submitted returned approved", "closed",    "registrar"),
    (_A.PAPER_SUBMISSION, "approved",                    "",          "applicant"),
    (_A.PAPER_RETURN,     "approved",                    "",          "registrar"),
    (_A.PAPER_SIGNATURE,  "approved",                    "acceded",   "registrar"),
    (_A.CORRECTION,       "refused",                     "",          "registrar"),
    (_A.REOPENING,        "refused",                     "submitted", "registrar"),
)

IN_PROGRESS_STATUSES = frozenset({_S.SUBMITTED, _S.RETURNED, _S.APPROVED})
