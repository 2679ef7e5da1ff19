"""Use cases that correct or revoke the refusal of an application, with a second registrar's approval."""

from services.membership.applications import store
from services.membership.applications.domain import refusals
from services.membership.applications.domain.application import REVIEW_TERM, Application
from services.membership.applications.usecases.notifications import (
    addresses_of,
    notify_registrars_of_application,
)
from services.membership.register.store import members
from shared.contracts.membership import RefusalCorrected
from shared.db.transaction import Transaction
from shared.kernel.actor import Issuer, Role, Subject
from shared.kernel.pending import ApprovalQuestion, RequestedChange
from shared.kernel.text import Text
from shared.kernel.versions import ExpectedVersions
from shared.stores.approvals.pending import require_approval
from shared.stores.rulebook.rulebooks import rulebook_in_force


async def correct_refusal(
    tx: Transaction,
    application_id: str,
    by: Subject,
    ground: str,
    reasons: str,
    expected: ExpectedVersions,
    issuer: Issuer,
) -> Application:
    """Replace the ground and reasons of a refusal and e-mail the applicant, subject to a second registrar's approval."""
    application = await store.lock_application(tx, application_id)
    expected.check(application.version)
    refusals.correct_refusal(application, by, ground, reasons, tx.now)

    title = Text("更正对{}不予批准的理由", "Correct the reasons for refusing {}")
    await _approve_and_save(tx, application, title, issuer)
    return application


async def reopen_application(
    tx: Transaction,
    application_id: str,
    by: Subject,
    reasons: str,
    expected: ExpectedVersions,
    issuer: Issuer,
) -> Application:
    """Revoke an application's refusal and restart the full review period."""
    application = await store.lock_application(tx, application_id)
    expected.check(application.version)

    unit = await members.lock_member_by_identifier(tx, application.identifier)
    due_on = (await rulebook_in_force(tx)).last_day(REVIEW_TERM, tx.today)
    refusals.reopen(application, by, because=reasons, unit=unit, review_due_on=due_on, now=tx.now)

    # Until a second registrar approves, this notice is rolled back with the rest of the transaction.
    await notify_registrars_of_application(tx, application, "submitted")
    await _approve_and_save(
        tx, application, Text("撤回对{}不予批准的决定", "Withdraw the refusal of {}"), issuer
    )
    return application


async def _approve_and_save(
    tx: Transaction, application: Application, title: Text, issuer: Issuer
) -> None:
    """Save a corrected or revoked refusal and e-mail the applicant, subject to a second registrar's approval.

    While a required approval is missing, this still runs to the end, and the route rolls it back. ``title`` is the
    title of the approval request, with a ``{}`` placeholder for the unit's name.
    """
    particulars = application.particulars
    earlier = application.earlier_refusals[-1]
    question = ApprovalQuestion(
        title=Text(
            title.zh.format(particulars.legal_name_zh), title.en.format(particulars.legal_name_en)
        ),
        changes=(
            RequestedChange(
                "ground", earlier.ground, application.ground.value if application.ground else None
            ),
            RequestedChange("reasons", earlier.reasons, application.reasons),
        ),
        roles=frozenset({Role.REGISTRAR}),
        # Neither the member's representatives nor the ``parties`` may approve.
        members=(application.member_id,) if application.member_id else (),
        parties=application.parties | application.cancellation_deciders,
    )
    if approver := await require_approval(tx, question):
        application.handlers |= {approver}

    await store.save_application(tx, application)
    for email in addresses_of(application, issuer):
        await tx.publish(
            RefusalCorrected(
                application_id=application.id,
                email=email,
                legal_name_zh=particulars.legal_name_zh,
                legal_name_en=particulars.legal_name_en,
                is_reopened=application.ground is None,
            )
        )
