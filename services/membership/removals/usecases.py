"""Ends or reduces access, voids codes, rejects names and deletes documents again after a restore."""

import hashlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from functools import partial, reduce

from services.membership.mandates.domain.claim_codes import is_represented
from services.membership.mandates.domain.revocation import is_revocable, revoked_together
from services.membership.mandates.usecases.representatives import (
    mandate_of,
    record_removal,
    record_replacement,
)
from services.membership.members.domain.declared_names import NameStatus
from services.membership.names.usecases import decide_name
from services.membership.officers.store import lock_officers, read_officers
from services.membership.officers.usecases import repeat_departure, repeat_reduction
from services.membership.register.domain.mandate import Mandate
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import particulars_row_on
from services.membership.register.store import members
from services.membership.register.usecases import LockedRegister, lock_register
from services.membership.removals import store
from services.membership.removals.domain import (
    MandateReduction,
    reduced_mandate,
    without_permissions,
)
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Issuer, Role
from shared.kernel.officer import Officer, RolesByAddress
from shared.kernel.text import Text
from shared.stores.removals import RESTORE, Removal, RemovalKind, Repeated, derived_id

OPERATOR = Actor(RESTORE, frozenset({Role.OPERATOR}))

NO_OFFICER_LEFT = Text(
    "已没有工作人员。请在 GONGYUE_OFFICERS 中添加一个邮箱，或更改其中某人的职务，然后启动服务。"
    "小型服务器请运行：sudo gongyue-server change officers",
    "No officer is left. To appoint one, add an address to GONGYUE_OFFICERS or change its roles there, and start the"
    " services. On a small server, run: sudo gongyue-server change officers",
)


def removal_kinds(named_officers: RolesByAddress, issuer: Issuer) -> list[RemovalKind]:
    """Return the service's kinds of removal. ``named_officers`` is the setting ``GONGYUE_OFFICERS``."""
    return [
        RemovalKind(
            name="mandate",
            title=Text("已终止的授权", "Ended mandates"),
            query=store.ENDED_MANDATES,
            repeat=end_mandates,
        ),
        RemovalKind(
            name="reduced_mandate",
            title=Text("已缩减权限或期限的授权", "Reduced or shortened mandates"),
            query=store.REDUCED_MANDATES,
            repeat=reduce_mandates,
        ),
        RemovalKind(
            name="code",
            title=Text("已失效的启用码和邀请", "Void access codes and invitations"),
            query=store.VOID_CODES,
            repeat=void_codes,
        ),
        RemovalKind(
            name="officer",
            title=Text("已离任的工作人员", "Removed officers"),
            query=store.REMOVED_OFFICERS,
            repeat=partial(remove_officers, named=named_officers, issuer=issuer),
        ),
        RemovalKind(
            name="role",
            title=Text("已免去职务或案件的工作人员", "Officers who lost a role or a case"),
            query=store.LOST_ROLES,
            repeat=partial(take_roles, named=named_officers, issuer=issuer),
        ),
        RemovalKind(
            name="name",
            title=Text("已驳回的单位名称", "Rejected names of members"),
            query=store.REJECTED_NAMES,
            repeat=reject_names,
        ),
        RemovalKind(
            name="application_document",
            title=Text("已删除的申请材料", "Deleted documents of applications"),
            query=store.DELETED_DOCUMENTS,
            repeat=delete_documents,
        ),
    ]


async def end_mandates(tx: Transaction, listed: Sequence[Removal]) -> Repeated:
    """End each listed mandate by a new register change, as a revocation does, even if it is its member's last.

    The earliest ends first, so that cancelling a successor's mandate does not renew a listed predecessor's.
    """
    # A mandate that a restore has ended again is listed twice. The first time counts.
    latest_first = sorted(listed, key=lambda removal: removal.at, reverse=True)
    rows = await store.unended_mandates(tx, {removal.id: removal.at for removal in latest_first})
    if not rows:
        return Repeated([])

    register = await lock_register(tx)  # the terminations that this applies are no repeats
    with tx.repeating():
        for row in rows:
            member = await members.lock_member(tx, row.member_id)
            mandate = mandate_of(member, row.id)
            if not is_revocable(member, mandate, tx.now):  # it has ended with an earlier one
                continue

            facts = member.end_mandates(revoked_together(member, row.id, tx.now), tx.now)
            kept = max(removal.keep_webhooks for removal in listed if removal.id == row.listed_id)
            await record_removal(
                tx, register, member, OPERATOR, mandate, facts=facts, keep_webhooks=kept
            )

    ended_ids = {row.listed_id for row in rows}
    ended = [removal for removal in listed if removal.id in ended_ids]
    return Repeated(ended, await _needed_access_codes(tx, {row.member_id for row in rows}))


async def reduce_mandates(tx: Transaction, listed: Sequence[Removal]) -> Repeated:
    """Limit each mandate to what its holder's listed replacements allow, by a new register change, as an edit does."""
    first_ids = {removal.replacement_id: removal.id for removal in listed if removal.replacement_id}
    rows = await store.reducible_mandates(tx, first_ids)
    if not rows:
        return Repeated([])

    repeated, member_ids = [], set()
    register = await lock_register(tx)  # the terminations that this applies are no repeats
    with tx.repeating():
        for row in rows:
            member = await members.lock_member(tx, row.member_id)
            mandate = mandate_of(member, row.id)
            reductions = [
                removal
                for removal in listed
                if removal.replacement_id in row.replacement_ids
                and _reduced_by(mandate, removal) != mandate
            ]
            if reductions and is_revocable(member, mandate, tx.now):
                reduced = reduce(_reduced_by, reductions, mandate)
                await _replace_or_end(tx, register, member, mandate, reduced)
                repeated += reductions
                member_ids.add(member.id)

    return Repeated(repeated, await _needed_access_codes(tx, member_ids))


def _reduced_by(mandate: Mandate, removal: Removal) -> Mandate:
    reduction = MandateReduction(
        replaced_from=removal.replaced_from or removal.at,
        replaced_until=removal.replaced_until,
        scopes=removal.scopes,
        reads_all=removal.reads_all,
        valid_until=removal.valid_until,
    )
    return reduced_mandate(mandate, reduction)


async def _replace_or_end(
    tx: Transaction, register: LockedRegister, member: Member, mandate: Mandate, reduced: Mandate
) -> None:
    """Replace a mandate by its ``reduced`` version, or end it if that has no scopes or no time left."""
    valid_from = max(mandate.valid_from, tx.now)
    if not reduced.scopes or reduced.is_over_at(valid_from):
        facts = member.end_mandates([mandate], tx.now)
        await record_removal(tx, register, member, OPERATOR, mandate, facts=facts)
        return

    replacement = replace(
        reduced,
        id=derived_id(mandate.id),
        valid_from=valid_from,
        valid_until=reduced.ends_at,
        removed_at=None,
    )
    facts = member.replace_mandates([mandate], replacement, tx.now)
    await record_replacement(
        tx, register, (member, facts), OPERATOR, old_id=mandate.id, new=replacement
    )


async def void_codes(tx: Transaction, listed: Sequence[Removal]) -> Repeated:
    member_ids = await store.void_codes(tx, {removal.id for removal in listed})

    voided = [removal for removal in listed if removal.id in member_ids]
    return Repeated(voided, await _needed_access_codes(tx, member_ids.values()))


async def _needed_access_codes(tx: Transaction, member_ids: Iterable[str]) -> list[Text]:
    """Name those of the members for which nobody can appoint representatives."""
    names = [
        particulars_row_on(tx.today, member.particulars).particulars.legal_name_zh
        for member in (await members.get_members(tx, list(member_ids))).values()
        if member.is_member and not is_represented(member, tx.now)
    ]
    return [Text(f"需要启用码：{name}", f"Needs an access code: {name}") for name in sorted(names)]


async def remove_officers(
    tx: Transaction, listed: Sequence[Removal], named: RolesByAddress, issuer: Issuer
) -> Repeated:
    """Remove each officer whose record lacks a listed departure. A later appointment in the backup stays."""
    removed = []
    with tx.repeating():
        for removal in sorted(listed, key=lambda removal: removal.departures, reverse=True):
            officer = _find_officer(removal, await lock_officers(tx), named, issuer)
            if officer and officer.departures < removal.departures:
                await repeat_departure(tx, officer, removal.departures, named)
                if officer.is_in_office:
                    removed.append(removal.model_copy(update={"id": officer.id}))

    return Repeated(removed, await _needed_first_officer(tx) if removed else [])


async def take_roles(
    tx: Transaction, listed: Sequence[Removal], named: RolesByAddress, issuer: Issuer
) -> Repeated:
    """Take each listed role or only case, unless the database has a change of it that is as late as the loss."""
    repeated, advice = [], []
    with tx.repeating():
        for officer_id in sorted({removal.id for removal in listed}):
            losses = [removal for removal in listed if removal.id == officer_id]
            officers = await lock_officers(tx)
            matches = (_find_officer(loss, officers, named, issuer) for loss in losses)
            if (officer := next(filter(None, matches), None)) is None:
                continue
            if officer not in officers:  # only the settings name this person
                officer = replace(officer, roles=frozenset(), set_as=None)

            lost = _missed_losses(losses, await store.permissions_changed_at(tx, officer.id))
            reduced = without_permissions(officer, lost, named)
            if reduced != officer:
                await repeat_reduction(tx, officer, reduced)
                repeated.append(losses[0].model_copy(update={"id": officer.id}))
                if reduced.set_as != officer.set_as or not reduced.is_in_office:
                    advice.append(_needed_roles(officer))

    return Repeated(repeated, [*advice, *await _needed_first_officer(tx)] if repeated else [])


def _missed_losses(losses: Iterable[Removal], changed_at: Mapping[str, datetime]) -> set[str]:
    """Return the permissions that an officer has lost since their last change in the database (``changed_at``)."""
    # A loss that a restore has repeated is listed twice. The first time counts.
    latest_first = sorted(losses, key=lambda loss: loss.at, reverse=True)
    lost_at = {(loss.permission, loss.granted_at): loss.at for loss in latest_first}

    return {
        permission
        for (permission, _), at in lost_at.items()
        if permission and (permission not in changed_at or changed_at[permission] < at)
    }


def _needed_roles(officer: Officer) -> Text:
    return Text(
        f"需要重新授予其余职务或案件：{officer.account}",
        f"Needs their other roles or case again: {officer.account}",
    )


async def _needed_first_officer(tx: Transaction) -> list[Text]:
    has_staff = any(officer.roles is None or officer.roles for officer in await read_officers(tx))
    return [] if has_staff else [NO_OFFICER_LEFT]


def _find_officer(
    removal: Removal, officers: Sequence[Officer], named: RolesByAddress, issuer: Issuer
) -> Officer | None:
    """Return the listed officer. If the backup predates the record, the settings may still appoint that person."""
    if officer := next((officer for officer in officers if officer.id == removal.id), None):
        return officer

    for address in named:
        blank = Officer(
            id=removal.id, subject=issuer.subject(address), name=address, account=address
        )
        appointed = blank.with_settings(named)
        digest = hashlib.sha256(f"{appointed.id}{appointed.set_as}".encode()).hexdigest()
        if digest == removal.entry_digest:
            return next((officer for officer in officers if address in officer.accounts), appointed)
    return None


async def reject_names(tx: Transaction, listed: Sequence[Removal]) -> Repeated:
    unchecked = await store.unchecked_names(tx, {removal.id for removal in listed})
    if not unchecked:
        return Repeated([])

    await lock_register(tx)  # the terminations that this applies are no repeats
    with tx.repeating():
        for name_id in unchecked:
            await decide_name(tx, name_id, NameStatus.REJECTED, OPERATOR)
    return Repeated([removal for removal in listed if removal.id in unchecked])


async def delete_documents(tx: Transaction, listed: Sequence[Removal]) -> Repeated:
    deleted = await store.delete_documents(tx, {removal.id for removal in listed})
    return Repeated([removal for removal in listed if removal.id in deleted])
