"""Use cases that take a membership application from submission to signing, refusal, retraction or closing."""

from collections.abc import Sequence
from dataclasses import asdict, replace
from datetime import date, datetime

from services.membership.applications import store
from services.membership.applications.domain.application import (
    REVIEW_TERM,
    SIGNATURE_TERM,
    Accession,
    Application,
    Clerk,
    ClosingReason,
    EntrustedMandate,
)
from services.membership.applications.errors import TooManyApplications
from services.membership.applications.store import find_text_to_sign
from services.membership.applications.usecases.notifications import (
    close_applications,
    end_paper_recording,
    notify_applicant,
    notify_applicant_of_mistake,
    notify_registrars_of_application,
)
from services.membership.applications.usecases.rejoining import require_approval_to_rejoin
from services.membership.members.domain.namesakes import check_no_namesake
from services.membership.members.store.extras import save_extras
from services.membership.members.usecases import namesakes_of
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import Particulars
from services.membership.register.domain.period import AccessionBasis
from services.membership.register.domain.rules import checked_identifier
from services.membership.register.store import members
from services.membership.register.usecases import LockedRegister, lock_register
from shared.db.files import StoredFile, Upload
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Issuer, Role, Subject, subject_of
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id
from shared.kernel.time_limits import end_of
from shared.kernel.versions import ANY_VERSION, ExpectedVersions
from shared.stores.rulebook.rulebooks import rulebook_in_force


async def submit_application(
    tx: Transaction,
    applicant: Subject,
    *,
    identifier: str,
    particulars: Particulars,
    legal_representative_subject: Subject,
    accepts_rules: bool,
    entrusted: Sequence[EntrustedMandate],
    remark: str | None = None,
    clerk: Clerk | None = None,
    most: int,
) -> Application:
    """Submit a membership application and notify the registrars (Art. 28).

    ``entrusted`` lists further people authorized to sign. ``clerk`` holds the permissions that the applicant gets if
    the unit signs on paper. Raises ``AlreadyMember``, or ``TooManyApplications`` if ``most`` of the applicant's
    applications are already in progress.
    """
    if await store.count_in_progress(tx, applicant) >= most:
        raise TooManyApplications(most=most)
    normalized_identifier = checked_identifier(identifier, "/identifier")
    rulebook = await rulebook_in_force(tx)
    rulebook.check_sectors(particulars.sectors, "/particulars/sectors")

    application = Application.submit(
        new_id("app"),
        applicant=applicant,
        identifier=normalized_identifier,
        particulars=particulars,
        legal_representative_subject=legal_representative_subject,
        accepts_rules=accepts_rules,
        entrusted=entrusted,
        remark=remark,
        clerk=clerk,
        former=await members.lock_member_by_identifier(tx, normalized_identifier),
        rulebook=rulebook,
        now=tx.now,
        zone=tx.zone,
    )

    await store.save_application(tx, application)
    await notify_registrars_of_application(tx, application, "submitted")
    return application


async def return_application(
    tx: Transaction,
    application_id: str,
    registrar: Actor,
    missing: Sequence[str],
    expected: ExpectedVersions,
    issuer: Issuer | None = None,
) -> Application:
    """Send an application back to the applicant with a list of missing items."""
    application = await locked_application(tx, application_id, registrar, expected)
    application.return_to_applicant(subject_of(registrar), missing)
    await store.save_application(tx, application)
    await notify_applicant(tx, application, "returned", issuer)
    return application


async def resubmit_application(
    tx: Transaction,
    application_id: str,
    applicant: Actor,
    *,
    particulars: Particulars,
    legal_representative_subject: Subject,
    accepts_rules: bool,
    remark: str | None,
    clerk: Clerk | None,
    expected: ExpectedVersions,
) -> Application:
    """Resubmit a returned application with completed details, and notify the registrars."""
    application = await locked_application(tx, application_id, applicant, expected)
    (await rulebook_in_force(tx)).check_sectors(particulars.sectors, "/particulars/sectors")

    application.resubmit(
        subject_of(applicant),
        particulars=particulars,
        legal_representative_subject=legal_representative_subject,
        accepts_rules=accepts_rules,
        remark=remark,
        # The applicant's name, and the permissions that they get if the unit signs on paper.
        clerk=clerk,
    )

    await store.save_application(tx, application)
    await notify_registrars_of_application(tx, application, "resubmitted")
    return application


async def name_successor(
    tx: Transaction,
    application_id: str,
    applicant: Actor,
    name: str,
    subject: Subject,
    expected: ExpectedVersions,
) -> Application:
    """Replace the legal representative in an unsigned application, discard any approval, and ask for a new review."""
    application = await locked_application(tx, application_id, applicant, expected)
    details = asdict(replace(application.particulars, legal_representative=name))
    particulars = Particulars.checked(**details)
    due_on = (await rulebook_in_force(tx)).last_day(REVIEW_TERM, tx.today)

    # A pending request to record the signed paper expires, because it names the previous representative.
    await end_paper_recording(tx, application)
    application.name_successor(
        subject_of(applicant), particulars.legal_representative, subject, due_on
    )

    await store.save_application(tx, application)
    await notify_registrars_of_application(tx, application, "resubmitted")
    return application


async def file_mandate(
    tx: Transaction,
    application_id: str,
    applicant: Actor,
    mandate: EntrustedMandate,
    expected: ExpectedVersions,
) -> Application:
    """Add a mandate to an application, authorizing a person to sign the instrument of accession."""
    application = await locked_application(tx, application_id, applicant, expected)
    application.file_mandate(subject_of(applicant), mandate)
    await store.save_application(tx, application)
    return application


async def add_document(
    tx: Transaction, application_id: str, applicant: Actor, title: str, upload: Upload
) -> StoredFile:
    """Attach an uploaded document to an application in progress and return the document's metadata."""
    application = await locked_application(tx, application_id, applicant, ANY_VERSION)
    count = await store.count_documents(tx, application_id)
    application.check_accepts_document(subject_of(applicant), count)
    return await store.add_document(tx, application_id, title, upload)


async def delete_document(
    tx: Transaction, application_id: str, applicant: Actor, document_id: str
) -> None:
    """Delete a document of an application that has not been decided."""
    application = await locked_application(tx, application_id, applicant, ANY_VERSION)
    application.check_may_delete_document(subject_of(applicant))
    await store.delete_document(tx, application_id, document_id)


async def approve_application(
    tx: Transaction,
    application_id: str,
    registrar: Actor,
    expected: ExpectedVersions,
    issuer: Issuer | None = None,
    *,
    is_confirmed: bool = False,
) -> Application:
    """Approve an application and close the organization's other applications.

    The unit becomes a member only when the instrument of accession is signed. A former member's application requires a
    second registrar's approval. ``is_confirmed`` allows the unit to have the same name as another unit.
    """
    await lock_register(tx)  # prevents another unit from taking the name concurrently
    application = await locked_application(tx, application_id, registrar, expected)
    signature_due_on = (await rulebook_in_force(tx)).last_day(SIGNATURE_TERM, tx.today)
    application.approve(subject_of(registrar), tx.now, signature_due_on)

    if not is_confirmed:
        namesakes = await namesakes_of(tx, application.identifier, asdict(application.particulars))
        check_no_namesake(namesakes, is_registrar=True)
    # While that second approval is outstanding, the code below still runs, but the route rolls it back.
    await require_approval_to_rejoin(tx, application)

    await store.save_application(tx, application)
    await notify_applicant(tx, application, "approved", issuer)
    await close_applications(tx, [application.identifier], but=[application.id])
    return application


async def refuse_application(
    tx: Transaction,
    application_id: str,
    registrar: Actor,
    ground: str,
    reasons: str,
    expected: ExpectedVersions,
    issuer: Issuer | None = None,
) -> Application:
    """Refuse an application on one of the two lawful grounds, with reasons (Art. 28)."""
    application = await locked_application(tx, application_id, registrar, expected)
    application.refuse(subject_of(registrar), ground, reasons, tx.now)
    await store.save_application(tx, application)
    await notify_applicant(tx, application, "refused", issuer)
    return application


async def close_application(
    tx: Transaction,
    application_id: str,
    registrar: Actor,
    reasons: str,
    expected: ExpectedVersions,
    issuer: Issuer | None = None,
    *,
    approved_by_mistake: bool = False,
) -> Application:
    """Close an application that was approved by mistake, or whose applicant is not authorized to act for the unit."""
    application = await locked_application(tx, application_id, registrar, expected)
    # A pending request to record the signed paper expires with the application.
    await end_paper_recording(tx, application)

    if approved_by_mistake:
        application.close_as_approved_by_mistake(subject_of(registrar), reasons, tx.now)
        await notify_applicant_of_mistake(tx, application, issuer)
    else:
        application.close_as_not_authorised(subject_of(registrar), reasons, tx.now)
        await notify_applicant(tx, application, "closed", issuer)

    await store.save_application(tx, application)
    return application


async def close_unsigned_applications(tx: Transaction, issuer: Issuer | None = None) -> int:
    """Close the approved applications that were not signed by the deadline, and return how many there were."""
    ids = await store.ids_past_signing_deadline(tx)
    for application_id in ids:
        application = await store.lock_application(tx, application_id)
        is_still_unsigned = application.waiting_for is not None and not application.awaits_recording
        if is_still_unsigned:
            application.close(ClosingReason.NOT_SIGNED)
            await store.save_application(tx, application)
            await notify_applicant(tx, application, "lapsed", issuer)
    return len(ids)


async def next_unsigned_at(tx: Transaction) -> datetime | None:
    """Return the time at which the next signing deadline expires, or None if no application awaits a signature."""
    due_on = await store.first_signature_due_on(tx)
    return None if due_on is None else end_of(due_on, tx.zone)


async def retract_application(
    tx: Transaction, application_id: str, applicant: Actor, expected: ExpectedVersions
) -> Application:
    application = await locked_application(tx, application_id, applicant, expected)
    await end_paper_recording(tx, application)
    application.retract(subject_of(applicant), tx.now)
    await store.save_application(tx, application)
    return application


async def sign_instrument(
    tx: Transaction, application_id: str, signatory: Actor, expected: ExpectedVersions
) -> Application:
    """Sign the instrument of accession, which makes the unit a member (Art. 26)."""
    register = await lock_register(tx)
    application = await locked_application(tx, application_id, signatory, expected)
    await end_paper_recording(tx, application)

    accession = application.sign(subject_of(signatory), tx.now, new_id("mem"))
    await admit(tx, register, application, accession, tx.today)
    return application


async def admit(
    tx: Transaction,
    register: LockedRegister,
    application: Application,
    accession: Accession,
    signed_on: date,
) -> None:
    """Add the unit of a signed application to the register, with its first mandate, and save the application."""
    application.signed_text = await find_text_to_sign(tx, signed_on)

    member = await members.lock_member_by_identifier(tx, application.identifier)
    if member is None:
        member = Member(accession.member_id, application.identifier)
    else:
        # A position in the association belongs to the earlier membership.
        await save_extras(tx, {member.id: {"function": ""}})

    member_facts = list(
        member.accede(
            new_id("per"),
            AccessionBasis.APPLICATION,
            register.moment,
            application_id=application.id,
            particulars=application.particulars,
        )
    )
    # A unit that signed on paper may join without a representative.
    if accession.appointment:
        member_facts += member.appoint(new_id("rep"), accession.appointment, tx.now)

    await register.record_changes((member, member_facts))
    await store.save_application(tx, application)


async def locked_application(
    tx: Transaction, application_id: str, actor: Actor, expected: ExpectedVersions
) -> Application:
    """Lock and return an application. Raises ``NotFound`` unless ``actor`` is a party or a registrar."""
    application = await store.lock_application(tx, application_id)
    if not actor.has(Role.REGISTRAR) and actor.subject not in application.parties:
        raise NotFound
    expected.check(application.version)
    return application
