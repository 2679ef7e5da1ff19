"""Use cases for appointing and removing representatives, one-time codes, and mandate expiry notices (Art. 24, 26)."""

import base64
import secrets
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import timedelta
from types import MappingProxyType
from typing import Any

from sqlalchemy import Row

from services.membership.applications.errors import ReasonsMissing
from services.membership.mandates import domain, store
from services.membership.mandates.domain import (
    ClaimCode,
    addressee_of,
    appoint_named,
    check_release,
    check_still_needed,
    digest_of,
    expiry_of,
    has_real_representative,
    is_represented,
    revoke,
)
from services.membership.mandates.errors import AllRepresented, ClaimCodeNotValid
from services.membership.mandates.store import UnrepresentedMember
from services.membership.members.domain.allowed_actions import may_act
from services.membership.members.domain.takeover import take_over
from services.membership.members.usecases import follow_handover, notify_unit_of_changes
from services.membership.register.domain.mandate import (
    Appointment,
    Mandate,
    MandateKind,
    Revocation,
)
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import particulars_row_on
from services.membership.register.errors import MandateUnknown, ParticularsNotValid
from services.membership.register.store import members, second_registrar
from services.membership.register.usecases import (
    LockedRegister,
    check_no_conflict_of_interest,
    lock_register,
    notify_of_unreleased_codes,
    notify_second_registrar,
)
from shared.contracts.membership import (
    MandateExpiring,
    MandateExpiryReported,
    MemberClaimCodeIssued,
)
from shared.contracts.membership_officers import MandatesDisclaimed
from shared.contracts.membership_systems import SystemDisconnected
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Scope, Subject, subject_of
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id
from shared.kernel.problem import FieldProblem
from shared.kernel.versions import ANY_VERSION, ExpectedVersions
from shared.stores.officers.disclaimers import save_disclaimer
from shared.stores.rulebook.rulebooks import rulebook_in_force


async def appoint_representative(
    tx: Transaction, member_id: str, by: Actor, appointment: Appointment, expected: ExpectedVersions
) -> tuple[Member, Mandate]:
    """Appoint a representative and return the member and the new mandate. The mandate cannot be backdated."""
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)

    mandate_id = new_id("rep")
    await notify_unit_of_changes(tx, member, by, ["representative_appointed"])
    facts = member.appoint(mandate_id, appointment, tx.now, subject_of(by))
    await register.record_changes((member, facts))

    mandate = mandate_of(member, mandate_id)
    await follow_handover(tx, register, member, mandate)
    return member, mandate


async def remove_representative(
    tx: Transaction, member_id: str, by: Actor, mandate_id: str, expected: ExpectedVersions
) -> tuple[Member, Mandate]:
    """End a representative's mandate immediately. Actions already taken under the mandate remain valid."""
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)

    await notify_unit_of_changes(tx, member, by, ["representative_removed"])
    facts = member.remove(mandate_id, tx.now, subject_of(by))
    await register.record_changes((member, facts))

    mandate = mandate_of(member, mandate_id)
    await _publish_if_system_disconnected(tx, member, mandate)
    return member, mandate


async def set_reading(
    tx: Transaction,
    member_id: str,
    by: Actor,
    mandate_id: str,
    expected: ExpectedVersions,
    *,
    reads_all: bool,
) -> tuple[Member, Mandate]:
    """Grant or revoke full read access for a member's own software, and return the member and the resulting mandate.

    A change ends the software's mandate and creates one with a new id.
    """
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)

    mandate, facts = domain.set_reading(
        member, mandate_id, new_id("rep"), subject_of(by), tx.now, reads_all=reads_all
    )
    if facts:
        await notify_unit_of_changes(tx, member, by, ["representative_appointed"])
        await register.record_changes((member, facts))
    return member, mandate


async def revoke_representative(
    tx: Transaction,
    member_id: str,
    by: Actor,
    mandate_id: str,
    evidence: str,
    expected: ExpectedVersions,
) -> tuple[Member, Mandate]:
    """Revoke, as a registrar, the mandate of a person who has left the unit. The unit and the person are notified.

    With two-person approval, the first call only records the request, and a second registrar's call ends the mandate.
    """
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)
    rulebook = await rulebook_in_force(tx)

    revocation = Revocation(evidence, subject_of(by))
    facts = revoke(
        member, mandate_id, revocation, register.moment, has_four_eyes=rulebook.has_four_eyes
    )

    if not facts:  # The revocation is only requested so far.
        path = f"members/{member.id}/representatives/{mandate_id}"
        await notify_second_registrar(tx, "revocation", path, member)
    elif rulebook.has_four_eyes:
        await check_no_conflict_of_interest(tx, subject_of(by), member.id)
    await notify_unit_of_changes(tx, member, by, ["representative_removed"] if facts else [])
    await register.record_changes((member, facts))

    mandate = mandate_of(member, mandate_id)
    if facts:
        await _publish_if_system_disconnected(tx, member, mandate)
    return member, mandate


async def _publish_if_system_disconnected(tx: Transaction, member: Member, ended: Mandate) -> None:
    """Publish that a system was disconnected, if a system held the ``ended`` mandate."""
    if ended.kind is MandateKind.MACHINE:
        event = SystemDisconnected(representative_id=ended.id, member_id=member.id, name=ended.name)
        await tx.publish(event)


async def complete_takeover(
    tx: Transaction, member_id: str, by: Actor, expected: ExpectedVersions
) -> None:
    """Record that a new legal representative has reviewed and keeps the remaining mandates, addresses and webhooks."""
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)
    take_over(member, subject_of(by), tx.now)
    await register.record_changes((member, ()))


async def disclaim_mandates(tx: Transaction, by: Actor, member_id: str) -> Row[Any]:
    """Record that an officer does not represent a member that has appointed them, and return the disclaimer.

    The mandates stay in the register. If they ended, the member would learn of it and could appoint the officer again.
    Raises ``NotFound`` unless the caller is an officer or was appointed for a single case (``only_case``).
    """
    officer = subject_of(by)
    if not by.roles and (await store.read_office(tx, officer)).only_case is None:
        raise NotFound

    member = await members.lock_member(tx, member_id, ANY_VERSION)
    office = await store.read_office(tx, officer)
    if member_id not in office.disclaimed:
        has_acted = await store.has_acted_for(tx, officer, member_id)
        given_at = await store.mandates_given_at(tx, member_id)
        # A mandate from before the officer took office cannot be disclaimed.
        domain.check_disclaimer(member, officer, office, given_at, tx.now, has_acted=has_acted)

        names = particulars_row_on(tx.today, member.particulars).particulars
        event = MandatesDisclaimed(
            disclaimer_id=new_id("dcl"),
            subject_issuer=officer.issuer,
            subject_sub=officer.sub,
            name=office.name or officer.sub,
            member_id=member_id,
            legal_name_zh=names.legal_name_zh,
            legal_name_en=names.legal_name_en,
            disclaimed_at=tx.now,
        )
        await save_disclaimer(tx, event)
        await tx.publish(event)

    return await store.latest_disclaimer(tx, officer, member_id)


def mandate_of(member: Member, mandate_id: str) -> Mandate:
    """Return the member's mandate with this id. Raises ``MandateUnknown``."""
    for mandate in member.mandates:
        if mandate.id == mandate_id:
            return mandate
    raise MandateUnknown


CODE_BYTES = 17
CODE_GROUP = 7

IssuedCode = tuple[ClaimCode, str]
"""A claim code record and the plain-text code. Only the hash of the plain text is stored."""


async def issue_claim_code(
    tx: Transaction, member_id: str, registrar: Subject, lifetime: timedelta, reasons: str | None
) -> IssuedCode:
    """Issue a one-time code for a member's future legal representative, replacing any earlier codes.

    If the member already has a representative who can act for it, ``reasons`` are required and the member is notified
    immediately.
    """
    await lock_register(tx)  # Prevent this member's codes from being redeemed concurrently.
    member = await members.lock_member(tx, member_id)
    member.require_active_period(tx.now)

    if is_represented(member, tx.now):
        if not reasons:
            raise ReasonsMissing
        await tx.publish(MemberClaimCodeIssued(member_id=member_id, reasons=reasons))

    await members.invalidate_claim_codes(tx, [member_id])
    [(code, code_text)] = await _issue_batch(
        tx, _addressees(tx, [member]), registrar, lifetime, reasons
    )
    await notify_of_unreleased_codes(tx, code.batch_id, member)
    return code, code_text


async def issue_claim_codes(
    tx: Transaction,
    registrar: Subject,
    lifetime: timedelta,
    *,
    import_id: str | None = None,
    also_again: bool = True,
    ends_earlier: bool = False,
    replaces: str | None = None,
) -> list[tuple[UnrepresentedMember, IssuedCode]]:
    """Issue a claim code for each member without a representative, optionally limited to one import.

    With ``also_again``, members that still have a valid code are included, and that code remains valid. With
    ``ends_earlier``, they are included and their earlier codes are invalidated. The unused codes of the batch
    ``replaces`` are invalidated first. Returns each member's details with its code. Raises ``NotFound`` or ``AllRepresented``.
    """
    if import_id is not None:
        # Raises ``NotFound`` for an unknown import.
        await store.get_import(tx, import_id)
    await lock_register(tx)
    if replaces:
        await store.invalidate_batch(tx, replaces)

    units = await store.unrepresented_members(tx, import_id, also_again=also_again or ends_earlier)
    if not units:
        raise AllRepresented

    if ends_earlier:
        await members.invalidate_claim_codes(tx, [unit.id for unit in units])
    addressees = {unit.id: unit.legal_representative for unit in units}
    issued = await _issue_batch(tx, addressees, registrar, lifetime)

    first_code, _ = issued[0]
    await notify_of_unreleased_codes(tx, first_code.batch_id)
    return list(zip(units, issued, strict=True))


async def nominate_representatives(
    tx: Transaction,
    register: LockedRegister,
    import_id: str,
    registrar: Subject,
    lifetime: timedelta,
    named: Mapping[str, Subject | None],
) -> None:
    """Store the legal representatives named in a member import, pending a second registrar's approval.

    ``registrar`` requested the import. ``named`` maps member ids to people, who replace those named by an earlier
    import. Members that already have a representative are skipped. The batch can be approved after
    ``store.finalize_batch`` has been called.
    """
    await members.invalidate_claim_codes(tx, list(named), only_named=True)
    members_by_id = await members.get_members(tx, list(named))
    nominees = {
        member_id: person
        for member_id, person in named.items()
        if person and not has_real_representative(members_by_id[member_id], tx.now)
    }
    if not nominees:
        return

    issued = await _issue_batch(
        tx,
        _addressees(tx, [members_by_id[member_id] for member_id in nominees]),
        registrar,
        lifetime,
        subjects=nominees,
        batch_id=store.batch_of_import(import_id),
    )

    codes = [code for code, _ in issued]
    if codes[0].released_by is not None:  # The rulebook requires no second registrar.
        await _appoint_named(tx, register, codes)


async def release_claim_codes(tx: Transaction, batch_id: str, registrar: Subject) -> None:
    """Approve a batch of claim codes for use, and appoint the people whom an import named in that batch.

    The approving registrar must not be the issuer, and must not hold a mandate from any of the units.
    """
    register = await lock_register(tx)
    issued_by, released_by = await store.get_batch_officers(tx, batch_id)
    check_release(issued_by, released_by, registrar)
    if (await rulebook_in_force(tx)).has_four_eyes:
        member_ids = await second_registrar.units_with_unreleased_codes(tx, batch_id)
        await check_no_conflict_of_interest(tx, registrar, *member_ids)

    await store.release_batch(tx, batch_id, registrar)
    await _appoint_named(tx, register, await store.named_codes(tx, batch_id))


async def _appoint_named(
    tx: Transaction, register: LockedRegister, codes: Sequence[ClaimCode]
) -> None:
    """Appoint the people whom ``codes`` name as legal representatives, and save each code as used or refused."""
    members_by_id = await members.get_members(tx, [code.member_id for code in codes])
    at = register.moment

    changes = []
    for code in codes:
        member = members_by_id[code.member_id]
        facts = appoint_named(code, member, new_id("rep"), at)
        if facts:
            changes.append((member, facts))

    await register.record_changes(*changes)
    await store.save_codes(tx, *codes)


async def invite_representative(
    tx: Transaction,
    member_id: str,
    by: Subject,
    appointment: Appointment,
    lifetime: timedelta,
    replaces: str | None = None,
) -> IssuedCode:
    """Create an invitation code that gives a mandate to the person who redeems it.

    The subject of ``appointment`` is a placeholder for that person. The invitation ``replaces`` is invalidated.
    """
    if replaces:  # before the member is locked, in the order of claim_membership
        await store.invalidate_batch(tx, replaces)
    member = await members.lock_member(tx, member_id)
    # Dry run, to reject an invitation that could never be accepted.
    member.appoint("rep_trial", appointment, tx.now, by)

    invitation_id = new_id("inv")
    code_text = _new_code()
    code = ClaimCode(
        id=invitation_id,
        member_id=member_id,
        digest=digest_of(code_text),
        batch_id=invitation_id,
        reasons=None,
        issued_by=by,
        issued_at=tx.now,
        expires_at=tx.now + lifetime,
        # An invitation needs no second registrar, so it counts as approved by the inviter.
        released_by=by,
        invitation=appointment,
    )
    await store.save_codes(tx, code)
    return code, code_text


async def claim_membership(
    tx: Transaction, code: str, claimer: Subject, name: str | None
) -> tuple[Member, Mandate]:
    """Redeem a one-time code, giving ``claimer`` the invitation's mandate or making them the legal representative.

    ``name`` defaults to the name in the invitation, or to the legal representative's name in the register if there is
    one.
    """
    digest = digest_of(code)
    # Check before locking the register, so that guessed codes never hold the lock.
    await store.find_code(tx, digest)
    register = await lock_register(tx)
    claim_code = await store.find_code(tx, digest, lock=True)
    claim_code.redeem(claimer, tx.now)

    member = await members.lock_member(tx, claim_code.member_id)
    mandate_id = new_id("rep")
    check_still_needed(claim_code, member, tx.now)

    if claim_code.invitation is None:
        registered_name = addressee_of(claim_code, member, tx.today)
        if not (name or registered_name):
            raise ParticularsNotValid([FieldProblem("name", "missing")])
        facts = member.claim(mandate_id, claimer, name or registered_name, tx.now)
    else:
        if not may_act(member, claim_code.issued_by, Scope.ALL, tx.now):
            raise ClaimCodeNotValid(reason="inviter_left")
        offered = claim_code.invitation
        accepted = replace(offered, subject=claimer, name=name or offered.name)
        facts = member.appoint(mandate_id, accepted, tx.now, claim_code.issued_by)
        await notify_unit_of_changes(
            tx, member, Actor(claim_code.issued_by), ["representative_appointed"]
        )

    await store.save_codes(tx, claim_code)
    await register.record_changes((member, facts))

    mandate = mandate_of(member, mandate_id)
    # For a new legal representative, update the name in the member's details and send notices.
    await follow_handover(tx, register, member, mandate)
    return member, mandate


def _addressees(tx: Transaction, units: Sequence[Member]) -> dict[str, str]:
    return {
        unit.id: particulars_row_on(tx.today, unit.particulars).particulars.legal_representative
        for unit in units
    }


async def _issue_batch(
    tx: Transaction,
    addressees: Mapping[str, str],
    registrar: Subject,
    lifetime: timedelta,
    reasons: str | None = None,
    subjects: Mapping[str, Subject | None] = MappingProxyType({}),
    batch_id: str | None = None,
) -> list[IssuedCode]:
    """Create and store a batch of claim codes, pending a second registrar's approval if the rulebook requires it.

    ``addressees`` maps member ids to the names of the legal representatives, and ``subjects`` to their accounts where
    known. If ``batch_id`` is None, a new batch is started.
    """
    needs_release = (await rulebook_in_force(tx)).has_four_eyes
    code_ids = [new_id("clm") for _ in addressees]

    issued = []
    for code_id, member_id in zip(code_ids, addressees, strict=True):
        code_text = _new_code()
        code = ClaimCode(
            id=code_id,
            member_id=member_id,
            digest=digest_of(code_text),
            batch_id=batch_id or code_ids[0],
            reasons=reasons,
            issued_by=registrar,
            issued_at=tx.now,
            expires_at=tx.now + lifetime,
            released_by=None if needs_release else registrar,
            subject=subjects.get(member_id),
            addressee=addressees[member_id] or None,
        )
        issued.append((code, code_text))

    await store.save_codes(tx, *(code for code, _ in issued))
    return issued


def _new_code() -> str:
    """Generate a code of 136 random bits, encoded in base32 and split into groups by dashes."""
    text = base64.b32encode(secrets.token_bytes(CODE_BYTES)).decode().rstrip("=")
    return "-".join(text[start : start + CODE_GROUP] for start in range(0, len(text), CODE_GROUP))


async def publish_expiries(tx: Transaction) -> int:
    """Publish events for mandates that will expire soon or have just expired, and return the number of mandates
    checked.
    """
    due = await store.claim_due_expiries(tx)
    members_by_id = await members.get_members(tx, [row.member_id for row in due]) if due else {}

    for row in due:
        member = members_by_id[row.member_id]
        mandate = mandate_of(member, row.id)
        if expiry := expiry_of(member, mandate, tx.now):
            names = particulars_row_on(tx.today, member.particulars).particulars
            event = MandateExpiring(
                representative_id=mandate.id,
                member_id=member.id,
                name=mandate.name,
                legal_name_zh=names.legal_name_zh,
                legal_name_en=names.legal_name_en,
                valid_until=expiry.at,
                is_over=expiry.is_over,
                leaves_nobody=expiry.leaves_nobody,
            )
            # The first event notifies the unit and the representative, and the second the registrars.
            await tx.publish(event, MandateExpiryReported(**dict(event)))
            if expiry.is_over:
                await _publish_if_system_disconnected(tx, member, mandate)
    return len(due)
