"""Inviting members by e-mail."""

from collections.abc import Sequence

from services.membership.access.domain import Invitee
from services.membership.access.errors import NobodyToInvite
from services.membership.access.store import find_invitees
from services.membership.mandates.domain import is_represented
from services.membership.members.usecases import record_change_events
from services.membership.register.store import members
from services.membership.register.usecases import lock_register
from shared.db.pending import require_approval
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Issuer, Role
from shared.kernel.ids import new_id
from shared.kernel.pending import ApprovalQuestion, Change
from shared.kernel.text import Text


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
    await require_approval(tx, _question(invitees))
    known = await members.get_members(tx, [invitee.id for invitee in invitees])
    entries = []
    notices = []
    for invitee in invitees:
        member = known[invitee.id]
        if is_represented(member, tx.now):
            notices += record_change_events(tx, member, registrar, ["representative_appointed"])
        appointment = invitee.appointment(issuer, tx.now)
        entries.append((member, member.appoint_contact(new_id("rep"), appointment, tx.now)))
    await tx.publish(*notices)
    await register.record_changes(*entries)
    return len(invitees)


def _question(invitees: Sequence[Invitee]) -> ApprovalQuestion:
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
            Change(Text(one.legal_name_zh, one.legal_name_en), None, one.contact_email)
            for one in invitees
        ),
        roles=frozenset({Role.REGISTRAR}),
        members=tuple(one.id for one in invitees),
    )
