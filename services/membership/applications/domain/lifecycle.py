"""The state machine of a membership application."""

from enum import StrEnum

from services.membership.members.domain.lifecycle import ApplicationStatus
from shared.kernel.lifecycle import Lifecycle, Transition


class ApplicationAction(StrEnum):
    """An action on a membership application. Each value is the last path segment of the action's route."""

    RETURNING = "returning"  # send it back to the applicant as incomplete
    RESUBMISSION = "resubmission"
    SUCCESSION = "succession"  # name a new legal representative
    MANDATE = "mandate"  # authorize a person to sign
    APPROVAL = "approval"
    REFUSAL = "refusal"
    INSTRUMENT = "instrument"  # sign the instrument of accession online
    PAPER_SUBMISSION = "paper-submission"
    PAPER_RETURN = "paper-return"  # ask for another copy
    PAPER_SIGNATURE = "paper-signature"  # record the signed paper
    RETRACTION = "retraction"
    CLOSING = "closing"
    CORRECTION = "correction"  # correct the ground or reasons of a refusal
    REOPENING = "reopening"  # revoke a refusal


class ApplicationCapacity(StrEnum):
    """The capacity in which a caller acts on an application."""

    REGISTRAR = "registrar"
    APPLICANT = "applicant"
    SIGNATORY = "signatory"  # the legal representative, or a person authorized to sign


APPLICATION = Lifecycle(
    "application",
    start=ApplicationStatus.SUBMITTED,
    transitions=[
        Transition(
            ApplicationAction.RETURNING,
            allowed_in=(ApplicationStatus.SUBMITTED,),
            leads_to=ApplicationStatus.RETURNED,
            by=(ApplicationCapacity.REGISTRAR,),
        ),
        Transition(
            ApplicationAction.RESUBMISSION,
            allowed_in=(ApplicationStatus.RETURNED,),
            leads_to=ApplicationStatus.SUBMITTED,
            by=(ApplicationCapacity.APPLICANT,),
        ),
        Transition(
            ApplicationAction.SUCCESSION,
            allowed_in=(ApplicationStatus.SUBMITTED, ApplicationStatus.APPROVED),
            leads_to=ApplicationStatus.SUBMITTED,
            by=(ApplicationCapacity.APPLICANT,),
        ),
        Transition(
            ApplicationAction.MANDATE,
            allowed_in=(
                ApplicationStatus.SUBMITTED,
                ApplicationStatus.RETURNED,
                ApplicationStatus.APPROVED,
            ),
            by=(ApplicationCapacity.APPLICANT,),
        ),
        Transition(
            ApplicationAction.APPROVAL,
            allowed_in=(ApplicationStatus.SUBMITTED,),
            leads_to=ApplicationStatus.APPROVED,
            by=(ApplicationCapacity.REGISTRAR,),
        ),
        Transition(
            ApplicationAction.REFUSAL,
            allowed_in=(ApplicationStatus.SUBMITTED, ApplicationStatus.RETURNED),
            leads_to=ApplicationStatus.REFUSED,
            by=(ApplicationCapacity.REGISTRAR,),
        ),
        Transition(
            ApplicationAction.INSTRUMENT,
            allowed_in=(ApplicationStatus.APPROVED,),
            leads_to=ApplicationStatus.ACCEDED,
            by=(ApplicationCapacity.SIGNATORY,),
        ),
        Transition(
            ApplicationAction.RETRACTION,
            allowed_in=(
                ApplicationStatus.SUBMITTED,
                ApplicationStatus.RETURNED,
                ApplicationStatus.APPROVED,
            ),
            leads_to=ApplicationStatus.RETRACTED,
            by=(ApplicationCapacity.APPLICANT,),
        ),
        Transition(
            ApplicationAction.CLOSING,
            allowed_in=(
                ApplicationStatus.SUBMITTED,
                ApplicationStatus.RETURNED,
                ApplicationStatus.APPROVED,
            ),
            leads_to=ApplicationStatus.CLOSED,
            by=(ApplicationCapacity.REGISTRAR,),
        ),
        Transition(
            ApplicationAction.PAPER_SUBMISSION,
            allowed_in=(ApplicationStatus.APPROVED,),
            by=(ApplicationCapacity.APPLICANT,),
        ),
        Transition(
            ApplicationAction.PAPER_RETURN,
            allowed_in=(ApplicationStatus.APPROVED,),
            by=(ApplicationCapacity.REGISTRAR,),
        ),
        Transition(
            ApplicationAction.PAPER_SIGNATURE,
            allowed_in=(ApplicationStatus.APPROVED,),
            leads_to=ApplicationStatus.ACCEDED,
            by=(ApplicationCapacity.REGISTRAR,),
        ),
        Transition(
            ApplicationAction.CORRECTION,
            allowed_in=(ApplicationStatus.REFUSED,),
            by=(ApplicationCapacity.REGISTRAR,),
        ),
        Transition(
            ApplicationAction.REOPENING,
            allowed_in=(ApplicationStatus.REFUSED,),
            leads_to=ApplicationStatus.SUBMITTED,
            by=(ApplicationCapacity.REGISTRAR,),
        ),
    ],
)

IN_PROGRESS_STATUSES = frozenset(
    {ApplicationStatus.SUBMITTED, ApplicationStatus.RETURNED, ApplicationStatus.APPROVED}
)
