"""Use cases for former members that rejoin, and for founding members.

The new representatives of a returning unit get access to its record, so its former representatives are notified.
"""

from datetime import date

from services.membership.applications import store
from services.membership.applications.domain.application import Application
from services.membership.applications.usecases.notifications import notify_registrars_of_application
from services.membership.register.domain.mandate import MandateKind
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import Particulars
from services.membership.register.domain.period import AccessionBasis
from services.membership.register.domain.rules import checked_identifier
from services.membership.register.store import members
from services.membership.register.usecases import lock_register
from shared.contracts.membership import ReturnRequested
from shared.db.transaction import Transaction
from shared.kernel.actor import Role, Subject
from shared.kernel.ids import new_id
from shared.kernel.pending import ApprovalQuestion, RequestedChange
from shared.kernel.text import Text
from shared.stores.approvals.pending import require_approval
from shared.stores.rulebook.rulebooks import rulebook_in_force

COMPARED_FIELDS = ("legal_name_zh", "legal_name_en", "legal_representative", "contact_email")


async def require_approval_to_rejoin(tx: Transaction, application: Application) -> None:
    """Require a second registrar to approve the application if the unit is a former member.

    This returns even if approval is outstanding. The route then rolls back, and runs again once it is given.
    """
    former = await members.lock_member_by_identifier(tx, application.identifier)
    if former is None or not former.memberships:
        return

    old = _last_particulars(former)
    new = application.particulars
    account = application.legal_representative_subject.sub or None
    question = ApprovalQuestion(
        title=Text(f"批准{old.legal_name_zh}重新加入", f"Readmit {old.legal_name_en}"),
        changes=(
            *(
                RequestedChange(name, getattr(old, name), getattr(new, name))
                for name in COMPARED_FIELDS
            ),
            RequestedChange("legal_representative_subject", _last_account(former), account),
        ),
        roles=frozenset({Role.REGISTRAR}),
        # Neither the representatives of ``members`` nor the ``parties`` may approve.
        members=(former.id,),
        parties=application.parties | former.cancellation_deciders,
    )

    # The unit's last contact address is e-mailed when the request is made, without waiting for the approval.
    is_decided = not (await rulebook_in_force(tx)).has_four_eyes
    event = return_requested_event(former, new, is_decided=is_decided)
    if approver := await require_approval(tx, question, event):
        # This bars the approver from representing the unit under this application.
        application.handlers |= {approver}


async def apply_to_rejoin(
    tx: Transaction, former: Member, new_particulars: Particulars, by: Subject
) -> None:
    """Submit an application to rejoin for a former member on whose behalf ``by`` has signed the convention.

    ``new_particulars`` holds the unit's new details. The registrars are notified.
    """
    application = Application.submit(
        new_id("app"),
        applicant=by,
        identifier=former.identifier,
        particulars=new_particulars,
        legal_representative_subject=by,
        accepts_rules=True,
        former=former,
        rulebook=await rulebook_in_force(tx),
        now=tx.now,
        zone=tx.zone,
    )

    await store.save_application(tx, application)
    await notify_registrars_of_application(tx, application, "submitted")


def return_requested_event(
    former: Member, new_particulars: Particulars, *, is_decided: bool
) -> ReturnRequested:
    """Build the event that e-mails a former member's last contact address about a request to rejoin.

    Call this before the unit becomes a member again. ``is_decided`` means that no second registrar must approve.
    """
    last_particulars = _last_particulars(former)
    return ReturnRequested(
        comeback_id=new_id("ret"),
        email=last_particulars.contact_email,
        legal_name_zh=last_particulars.legal_name_zh,
        legal_name_en=last_particulars.legal_name_en,
        member_id=former.id,
        legal_representative=new_particulars.legal_representative,
        is_decided=is_decided,
    )


def _last_account(former: Member) -> str | None:
    """Return the account of a former member's last legal representative, or None if it never had one.

    The account matters because anyone can put that person's name in an application.
    """
    annulled = {period.id for period in former.periods if period.entered_by_mistake}
    legal_mandates = [
        mandate
        for mandate in former.mandates
        if mandate.kind is MandateKind.LEGAL_REPRESENTATIVE and mandate.period_id not in annulled
    ]
    if not legal_mandates:
        return None
    return max(legal_mandates, key=lambda mandate: mandate.valid_from).subject.sub


def _last_particulars(former: Member) -> Particulars:
    """Return a former member's details as they were when it left.

    Changes scheduled for a later date are ignored, because they never took effect.
    """
    return former.effective_particulars()[-1].particulars


async def register_founding_unit(
    tx: Transaction,
    identifier: str,
    particulars: Particulars,
    valid_on: date,
    legal_representative: Subject,
) -> None:
    """Add a founding unit to the register without an application (Art. 26). Do nothing if it is already a member.

    A single secretary names the founding units and their representatives. So if rejoining requires two-person approval,
    a former member's signature only submits an application for it.
    """
    register = await lock_register(tx)
    identifier = checked_identifier(identifier)
    member = await members.lock_member_by_identifier(tx, identifier)
    if member is None:
        member = Member(new_id("mem"), identifier)
    if member.is_member:
        return

    if member.memberships:
        if (await rulebook_in_force(tx)).has_four_eyes:
            await apply_to_rejoin(tx, member, particulars, legal_representative)
            return
        await tx.publish(return_requested_event(member, particulars, is_decided=True))

    member_facts = member.accede(
        new_id("per"),
        AccessionBasis.FOUNDING,
        register.moment,
        from_day=valid_on,
        particulars=particulars,
    )
    member_facts += member.claim(
        new_id("rep"), legal_representative, particulars.legal_representative, tx.now
    )
    await register.record_changes((member, member_facts))
