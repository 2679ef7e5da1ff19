"""Use cases for an instrument of accession that is signed and stamped on paper (Art. 26)."""

from datetime import date
from zoneinfo import ZoneInfo

from services.membership.applications import store
from services.membership.applications.domain import paper
from services.membership.applications.domain.application import (
    REVIEW_TERM,
    SIGNATURE_TERM,
    Application,
    ApplicationKind,
    Clerk,
)
from services.membership.applications.errors import PaperNotAttached
from services.membership.applications.usecases.applications import admit, locked_application
from services.membership.applications.usecases.notifications import (
    end_paper_recording,
    notify_applicant_of_paper,
    notify_registrars_of_paper,
)
from services.membership.register.usecases import lock_register
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Issuer, Role, subject_of
from shared.kernel.ids import new_id
from shared.kernel.pending import ApprovalQuestion, RequestedChange
from shared.kernel.roles import format_scopes
from shared.kernel.text import Text
from shared.kernel.time_limits import civil_day
from shared.kernel.versions import ExpectedVersions
from shared.stores.approvals.pending import require_approval
from shared.stores.rulebook.rulebooks import rulebook_in_force


async def submit_paper(
    tx: Transaction,
    application_id: str,
    applicant: Actor,
    document_id: str | None,
    expected: ExpectedVersions,
) -> Application:
    """Note that the applicant has sent the signed declaration of joining, and notify the registrars the first time.

    ``document_id`` is the uploaded scan, or None if the paper comes by post. The signing deadline stops.
    """
    application = await locked_application(tx, application_id, applicant, expected)
    is_repeated = application.awaits_recording
    due_on = (await rulebook_in_force(tx)).last_day(REVIEW_TERM, tx.today)
    paper.submit_paper(application, subject_of(applicant), document_id, tx.now, due_on)

    attached = await store.list_documents(tx, application_id)
    if document_id not in (None, *(document.id for document in attached)):
        raise PaperNotAttached

    await store.save_application(tx, application)
    if not is_repeated:
        await notify_registrars_of_paper(tx, application, due_on)
    return application


async def return_paper(
    tx: Transaction,
    application_id: str,
    registrar: Actor,
    reasons: str,
    expected: ExpectedVersions,
    issuer: Issuer,
) -> Application:
    """Ask the applicant for another copy of the signed declaration of joining, and restart the period for signing."""
    application = await locked_application(tx, application_id, registrar, expected)
    due_on = (await rulebook_in_force(tx)).last_day(SIGNATURE_TERM, tx.today)

    # A pending request to record the rejected copy expires.
    await end_paper_recording(tx, application)
    paper.return_paper(application, subject_of(registrar), reasons, due_on)

    await store.save_application(tx, application)
    await notify_applicant_of_paper(tx, application, issuer)
    return application


async def record_paper(
    tx: Transaction,
    application_id: str,
    registrar: Actor,
    signed_on: date,
    clerk: Clerk | None,
    *,
    expected: ExpectedVersions,
    issuer: Issuer,
) -> Application:
    """Record a signature on paper, which makes the unit a member and, with ``clerk``, the applicant its representative.

    A second registrar approves both, because one registrar could otherwise invent a member and act for it.
    """
    register = await lock_register(tx)
    application = await locked_application(tx, application_id, registrar, expected)

    accession = paper.record_paper(
        application,
        subject_of(registrar),
        signed_on,
        clerk,
        now=tx.now,
        today=tx.today,
        new_member_id=new_id("mem"),
    )

    # If a required approval is missing, the code goes on. The route rolls it back, and reruns it once approved.
    if approver := await require_approval(
        tx, _paper_approval_question(application, signed_on, tx.zone)
    ):
        application.handlers |= {approver}

    # The date selects the signed version of the convention, which cannot be older than the one applied under.
    applied_on = civil_day(application.submitted_at, tx.zone)
    await admit(tx, register, application, accession, signed_on=max(signed_on, applied_on))
    await notify_applicant_of_paper(tx, application, issuer)
    return application


def _paper_approval_question(
    application: Application, signed_on: date, zone: ZoneInfo
) -> ApprovalQuestion:
    """Build the request that shows a second registrar what the paper says, so that they can approve recording it."""
    particulars = application.particulars
    clerk = application.clerk
    changes = [
        RequestedChange("signed_on", None, signed_on.isoformat()),
        RequestedChange("legal_representative", None, particulars.legal_representative),
        RequestedChange("representative", None, clerk.name if clerk else None),
    ]
    if clerk:
        changes.append(RequestedChange("account", None, application.applicant.sub))
        changes.append(RequestedChange("scopes", None, format_scopes(clerk.scopes)))
    sent_at = application.paper.sent_at
    if application.paper.document_id and sent_at:
        # If the applicant replaces the copy, the approver is asked to look again.
        uploaded = f"{sent_at.astimezone(zone):%Y-%m-%d %H:%M:%S}"
        changes.append(RequestedChange(Text("扫描件上传时间", "Copy uploaded"), None, uploaded))

    former_member_id = application.member_id if application.kind is ApplicationKind.RETURN else None
    return ApprovalQuestion(
        title=Text(
            f"登记{particulars.legal_name_zh}的纸质加入书",
            f"Record the signed instrument of accession of {particulars.legal_name_en}",
        ),
        changes=tuple(changes),
        roles=frozenset({Role.REGISTRAR}),
        # Neither the representatives of these members nor these parties may approve.
        members=(former_member_id,) if former_member_id else (),
        parties=application.parties | application.cancellation_deciders,
    )
