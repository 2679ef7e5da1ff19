"""Notifications about membership applications: e-mails to the contact address and signatories, and notices to
registrars.
"""

from collections.abc import Sequence
from datetime import datetime
from typing import Any, Literal

from services.membership.applications import store
from services.membership.applications.domain.application import Application, ClosingReason
from services.membership.members.domain.lifecycle import ApplicationStatus
from shared.contracts.membership import ApplicationAdvanced, ApplicationWaits
from shared.db.transaction import Transaction
from shared.kernel.actor import Issuer
from shared.kernel.addresses import is_mail_address
from shared.kernel.time_limits import start_of

ApplicantStage = Literal[
    "returned", "approved", "refused", "unsigned", "superseded", "lapsed", "closed"
]
ReviewStage = Literal["submitted", "resubmitted", "overdue"]


async def notify_applicant(
    tx: Transaction, application: Application, stage: ApplicantStage, issuer: Issuer | None = None
) -> None:
    """Publish the events that e-mail the applicant about the application's new stage.

    The e-mail goes to the application's contact address. The signatories also get it if ``issuer`` identifies accounts
    by e-mail address.
    """
    contact, due_on = application.particulars.contact_email, application.signature_due_on
    signatories = application.signatories(tx.now) if issuer and issuer.names_addresses else ()
    others = {s.sub for s in signatories if issuer and s.issuer == issuer.known_as}
    for email in (contact, *filter(is_mail_address, sorted(others - {contact.lower()}))):
        await tx.publish(
            ApplicationAdvanced(
                **_event_fields(application), email=email, stage=stage, due_on=due_on
            )
        )


async def notify_registrars_of_application(
    tx: Transaction, application: Application, stage: ReviewStage
) -> None:
    """Notify the registrars that an application is awaiting their review."""
    due_on = application.review_due_on
    await tx.publish(ApplicationWaits(**_event_fields(application), stage=stage, due_on=due_on))


def _event_fields(application: Application) -> dict[str, Any]:
    names = application.particulars
    return {
        "application_id": application.id,
        "legal_name_zh": names.legal_name_zh,
        "legal_name_en": names.legal_name_en,
    }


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
        application.close(ClosingReason.SUPERSEDED)
        await store.save_application(tx, application)
        await notify_applicant(tx, application, "superseded")
