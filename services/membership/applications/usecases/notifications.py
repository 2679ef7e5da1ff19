"""Notifications about membership applications: e-mails to the contact address and signatories, and notices to
registrars.
"""

from collections.abc import Iterable, Sequence
from datetime import date, datetime
from typing import Any, Literal

from services.membership.applications import store
from services.membership.applications.domain.application import Application, ClosingReason
from services.membership.members.domain.lifecycle import ApplicationStatus
from shared.contracts.membership import (
    ApplicationAdvanced,
    ApplicationWaits,
    ApprovalRevoked,
    MembershipActAdvanced,
)
from shared.contracts.membership_paper import PaperDecided, PaperSubmitted
from shared.db.transaction import Transaction
from shared.kernel.actor import Issuer, Subject
from shared.kernel.time_limits import start_of
from shared.stores.approvals.pending import lapse_requests_about

ApplicantStage = Literal[
    "returned", "approved", "refused", "unsigned", "superseded", "lapsed", "closed"
]
ReviewStage = Literal["submitted", "resubmitted", "overdue"]


async def notify_applicant(
    tx: Transaction, application: Application, stage: ApplicantStage, issuer: Issuer | None = None
) -> None:
    """Publish the events that e-mail the applicant about the application's new stage.

    The signatories also get the e-mails that ask for a signature.
    """
    due_on = application.signature_due_on
    signatories = application.signatories(tx.now) if stage in ("approved", "unsigned") else ()
    for email in addresses_of(application, issuer, signatories):
        await tx.publish(
            ApplicationAdvanced(
                **_event_fields(application), email=email, stage=stage, due_on=due_on
            )
        )


async def notify_applicant_of_mistake(
    tx: Transaction, application: Application, issuer: Issuer | None
) -> None:
    """E-mail the applicant and the signatories that the approval was a mistake, and the application is closed."""
    for email in addresses_of(application, issuer, application.signatories(tx.now)):
        await tx.publish(ApprovalRevoked(**_event_fields(application), email=email))


async def notify_applicant_of_paper(
    tx: Transaction, application: Application, issuer: Issuer
) -> None:
    """E-mail the applicant that the instrument on paper has been recorded, or that another copy is needed."""
    is_recorded = application.status is ApplicationStatus.ACCEDED
    on = tx.today
    if not is_recorded and application.signature_due_on:
        on = application.signature_due_on

    for email in addresses_of(application, issuer):
        fields = _event_fields(application)
        await tx.publish(PaperDecided(**fields, email=email, is_recorded=is_recorded, on=on))


def addresses_of(
    application: Application, issuer: Issuer | None, others: Iterable[Subject] = ()
) -> list[str]:
    """Return the application's contact address, followed by the addresses of the applicant and ``others``.

    People's addresses are known only if ``issuer`` identifies accounts by e-mail address.
    """
    contact = application.particulars.contact_email
    if not issuer:
        return [contact]

    personal = {issuer.email_of(person) for person in (application.applicant, *others)}
    additional = [address for address in personal if address and address != contact.lower()]
    return [contact, *sorted(additional)]


async def notify_registrars_of_paper(
    tx: Transaction, application: Application, due_on: date
) -> None:
    is_posted = application.paper.document_id is None
    await tx.publish(
        PaperSubmitted(**_event_fields(application), is_posted=is_posted, due_on=due_on)
    )


async def notify_registrars_of_application(
    tx: Transaction, application: Application, stage: ReviewStage
) -> None:
    """Notify the registrars that an application is awaiting their review."""
    due_on = application.review_due_on
    await tx.publish(ApplicationWaits(**_event_fields(application), stage=stage, due_on=due_on))


def _event_fields(application: Application) -> dict[str, Any]:
    particulars = application.particulars
    return {
        "application_id": application.id,
        "legal_name_zh": particulars.legal_name_zh,
        "legal_name_en": particulars.legal_name_en,
    }


async def end_paper_recording(tx: Transaction, application: Application) -> None:
    """Expire a request to record an approved application's paper. Call this before the application is changed."""
    if application.status is ApplicationStatus.APPROVED:
        await lapse_requests_about(tx, MembershipActAdvanced, f"applications/{application.id}")


async def remind_of_applications(tx: Transaction, issuer: Issuer | None = None) -> int:
    """Send reminders: to applicants whose signing deadline is near, and to registrars about overdue reviews.

    Returns the number of applications that were due for a reminder.
    """
    ids = await store.ids_to_remind(tx)
    for application_id in ids:
        application = await store.lock_application(tx, application_id)
        if application.status not in (ApplicationStatus.APPROVED, ApplicationStatus.SUBMITTED):
            continue  # its status was changed concurrently

        application.reminded_at = tx.now
        await store.save_application(tx, application)

        if application.status is ApplicationStatus.APPROVED:
            await notify_applicant(tx, application, "unsigned", issuer)
        else:
            await notify_registrars_of_application(tx, application, "overdue")
    return len(ids)


async def next_reminder_at(tx: Transaction) -> datetime | None:
    """Return the time at which the next application reminder is due, or None if there is none."""
    day = await store.next_reminder_on(tx)
    return None if day is None else start_of(day, tx.zone)


async def close_applications(
    tx: Transaction, identifiers: Sequence[str], *, but: Sequence[str]
) -> None:
    """Close the given organizations' applications in progress as superseded, except those whose id is in ``but``."""
    for application in await store.lock_applications_in_progress(tx, identifiers, but=but):
        await end_paper_recording(tx, application)
        application.close(ClosingReason.SUPERSEDED)
        await store.save_application(tx, application)
        await notify_applicant(tx, application, "superseded")
