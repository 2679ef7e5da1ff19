"""Inviting members by e-mail."""

from collections.abc import Sequence

from services.membership.access.domain import Invitee
from services.membership.access.errors import NobodyToInvite
from services.membership.access.store import find_invitees, ids_with_outdated_mandate
from services.membership.mandates.domain.claim_codes import is_represented
from services.membership.members.usecases import record_change_events
from services.membership.register.domain.contact_mandates import follow_contact_person
from services.membership.register.store import members
from services.membership.register.usecases import lock_register
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Issuer, Role
from shared.kernel.ids import new_id
from shared.kernel.pending import ApprovalQuestion, RequestedChange
from shared.kernel.text import Text
from shared.stores.approvals.pending import require_approval


async def invite_contacts(
    tx: Transaction, registrar: Actor, issuer: Issuer, member_id: str | None
) -> int:
    """Give contact addresses a mandate for circulars, and return their number. Notifications e-mails each address.

    A second registrar must approve, because one registrar can enter any contact address. Raises ``NobodyToInvite``.
    """
    register = await lock_register(tx)
    invitees = await find_invitees(tx, member_id)
    if not invitees:
        raise NobodyToInvite
    # This returns even if approval is pending. The route then rolls back, and runs this again once approved.
    await require_approval(tx, _approval_question(invitees))

    members_by_id = await members.get_members(tx, [invitee.id for invitee in invitees])
    changes = []
    notices = []
    for invitee in invitees:
        member = members_by_id[invitee.id]
        # A unit that already has a representative for all matters is told about the additional one.
        if is_represented(member, tx.now):
            notices += record_change_events(tx, member, registrar, ["representative_appointed"])
        appointment = invitee.appointment(issuer, tx.now)
        changes.append((member, member.appoint_contact(new_id("rep"), appointment, tx.now)))

    await tx.publish(*notices)
    await register.record_changes(*changes)
    return len(invitees)


async def renew_contact_mandates(tx: Transaction) -> int:
    """Replace the mandates of contact addresses that still name a predecessor, and return their number.

    A change of a member's details does this at once. A migration cannot, because mandates are in the hash chain.
    """
    member_ids = await ids_with_outdated_mandate(tx)
    if not member_ids:
        return 0

    register = await lock_register(tx)
    changes = [
        (member, facts)
        for member in (await members.get_members(tx, member_ids)).values()
        if (facts := follow_contact_person(member, tx.now, tx.today, lambda: new_id("rep")))
    ]
    await register.record_changes(*changes)
    return len(changes)


def _approval_question(invitees: Sequence[Invitee]) -> ApprovalQuestion:
    """Build the approval request, which lists each member with the address that would be invited."""
    first = invitees[0]
    count = len(invitees)
    title = Text(f"通过邮件邀请{count}家成员单位", f"Invite {count} members by e-mail")
    if count == 1:
        title = Text(
            f"通过邮件邀请{first.legal_name_zh}", f"Invite {first.legal_name_en} by e-mail"
        )

    return ApprovalQuestion(
        title=title,
        changes=tuple(
            RequestedChange(
                Text(invitee.legal_name_zh, invitee.legal_name_en), None, invitee.contact_email
            )
            for invitee in invitees
        ),
        roles=frozenset({Role.REGISTRAR}),
        members=tuple(invitee.id for invitee in invitees),
    )
