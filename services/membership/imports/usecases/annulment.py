"""Annuls the entries of an import that were made by mistake."""

from collections.abc import Sequence
from dataclasses import replace

from services.membership.bulletins.usecases import (
    publish_annulment_errata,
    publish_readmission_errata,
)
from services.membership.imports import store
from services.membership.imports.domain.annulment import (
    ImportedEntry,
    annul,
    detach_earlier_membership,
)
from services.membership.imports.errors import NothingToAnnul
from services.membership.register.domain.period import AccessionBasis
from services.membership.register.store import members
from services.membership.register.usecases import lock_register, publish_restored_contacts
from shared.db.transaction import Transaction
from shared.kernel.actor import Role, Subject
from shared.kernel.ids import new_id
from shared.kernel.pending import ApprovalQuestion, RequestedChange
from shared.kernel.text import Text
from shared.stores.approvals.pending import require_approval

MEMBER = Text("成员单位", "Member")
MISTAKE = Text("误录入", "Entered by mistake")


async def annul_entries(
    tx: Transaction, import_id: str, member_id: str | None, reason: str, by: Subject
) -> int:
    """Annul the memberships that an import created by mistake (all eligible ones, or that of ``member_id``), and
    correct the published bulletins. Return the number annulled, or raise ``NothingToAnnul``.

    A unit that was a member before the import gets back its earlier contact details, and any membership that an appeal
    has restored.
    """
    register = await lock_register(tx)
    all_entries = await store.entries_of(tx, import_id, member_id)
    entries = [entry for entry in all_entries if entry.barred_because is None]
    if not entries:
        raise NothingToAnnul

    # This returns None if approval is not needed or still pending. If it is pending, the route rolls everything back.
    approver = await require_approval(tx, _approval_question(entries)) or by
    units = await members.get_members(tx, [entry.member_id for entry in entries])

    changes = []
    to_reinstate = []
    at = register.moment
    for unit in units.values():
        if detach_earlier_membership(unit, at):
            to_reinstate.append(unit)
        facts = annul(unit, ending_id=new_id("end"), reason=reason, by=by, approver=approver, at=at)
        changes.append((unit, facts))
        at = replace(at, register_version=at.register_version + 1)
    await register.record_changes(*changes)

    former_members = [unit for unit in units.values() if unit.memberships]
    await publish_restored_contacts(tx, former_members)

    for unit in to_reinstate:
        await register.record_changes((unit, unit.reinstate(unit.latest_period, register.moment)))

    # An appeal may have readmitted the unit while the annulled entry stood. That now needs a period of its own.
    for unit in former_members:
        if readmitted_on := unit.latest_period.readmitted_on:
            day = min(readmitted_on, tx.today)
            facts = unit.accede(
                new_id("per"), AccessionBasis.READMITTED, register.moment, from_day=day
            )
            await register.record_changes((unit, facts))
            await publish_readmission_errata(tx, unit)

    in_file_order = (units[entry.member_id] for entry in entries)
    await publish_annulment_errata(tx, [unit for unit in in_file_order if not unit.is_member])
    return len(entries)


def _approval_question(entries: Sequence[ImportedEntry]) -> ApprovalQuestion:
    """Build the approval request, which lists each unit whose entry would be annulled."""
    first = entries[0]
    count = len(entries)
    title = Text(f"撤销误录入的{count}家单位", f"Annul {count} entries that were made by mistake")
    if count == 1:
        title = Text(
            f"撤销误录入的{first.legal_name_zh}",
            f"Annul the mistaken entry of {first.legal_name_en}",
        )

    return ApprovalQuestion(
        title=title,
        changes=tuple(
            RequestedChange(Text(entry.legal_name_zh, entry.legal_name_en), MEMBER, MISTAKE)
            for entry in entries
        ),
        roles=frozenset({Role.REGISTRAR}),
        members=tuple(entry.member_id for entry in entries),
    )
