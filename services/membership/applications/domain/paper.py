"""Joining on paper: the applicant sends the signed and stamped instrument of accession, and a registrar records it.

This path never appoints a legal representative. The applicant gets the mandate that the paper names, if any.
"""

from dataclasses import replace
from datetime import date, datetime, timedelta

from services.membership.applications.domain.application import (
    HANDLING_RULES,
    Accession,
    Application,
    Clerk,
    PaperInstrument,
    check_is_applicant,
)
from services.membership.applications.domain.lifecycle import APPLICATION, ApplicationAction
from services.membership.applications.errors import PaperDateNotValid, ReasonsMissing
from services.membership.register.domain.mandate import Appointment, MandateKind
from shared.kernel.actor import Subject

MAX_PAPER_AGE = timedelta(days=365)
"""How long before the application the paper can be dated. An earlier date is probably mistyped."""


def submit_paper(
    application: Application, by: Subject, document_id: str | None, now: datetime, due_on: date
) -> None:
    """Note that the applicant has uploaded the signed instrument, or posted it if ``document_id`` is None.

    The signing deadline stops, and the registrars have until ``due_on``. Sending another copy does not move that
    date. Raises ``NotTheApplicant``.
    """
    APPLICATION.after(application.status, ApplicationAction.PAPER_SUBMISSION)
    check_is_applicant(application, by)

    due_on = application.paper.due_on or due_on
    application.paper = PaperInstrument(sent_at=now, document_id=document_id, due_on=due_on)
    application.version += 1


def return_paper(application: Application, by: Subject, reasons: str, due_on: date) -> None:
    """Ask the applicant to send the signed instrument of accession again, because the paper is invalid or missing.

    The applicant then has until ``due_on``. Raises ``ReasonsMissing`` or an error from ``HANDLING_RULES``.
    """
    # Raises if the status does not allow this action. The status stays the same.
    APPLICATION.after(application.status, ApplicationAction.PAPER_RETURN)
    for rule in HANDLING_RULES:
        rule(application, by)
    if not reasons.strip():
        raise ReasonsMissing

    application.paper = PaperInstrument(returned_because=reasons.strip())
    application.signature_due_on = due_on
    application.reminded_at = None
    application.handlers |= {by}
    application.version += 1


def record_paper(
    application: Application,
    by: Subject,
    signed_on: date,
    clerk: Clerk | None,
    *,
    now: datetime,
    today: date,
    new_member_id: str,
) -> Accession:
    """Record that the instrument of accession was signed on paper. Membership begins ``now``, not on ``signed_on``.

    ``clerk`` is the applicant's mandate as the paper states it, which can differ from the one applied for. Raises
    ``PaperDateNotValid`` or an error from ``HANDLING_RULES``.
    """
    status = APPLICATION.after(application.status, ApplicationAction.PAPER_SIGNATURE)
    for rule in HANDLING_RULES:
        rule(application, by)
    earliest_on = application.submitted_at.date() - MAX_PAPER_AGE
    if not earliest_on <= signed_on <= today:
        raise PaperDateNotValid

    application.status = status
    application.signed_at = now
    application.clerk = clerk
    application.paper = replace(application.paper, signed_on=signed_on, returned_because=None)
    application.member_id = application.member_id or new_member_id
    application.handlers |= {by}
    application.version += 1

    appointment = None
    if clerk:
        appointment = Appointment(
            kind=MandateKind.ENTRUSTED,
            subject=application.applicant,
            name=clerk.name,
            scopes=clerk.scopes,
            valid_from=now,
        )
    return Accession(
        application_id=application.id,
        member_id=application.member_id,
        kind=application.kind,
        signed_by=None,
        signed_at=now,
        appointment=appointment,
    )
