"""Use cases for one-time codes: the claim codes that registrars issue, and invitations."""

import base64
import secrets
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import timedelta
from types import MappingProxyType

from services.membership.applications.errors import ReasonsMissing
from services.membership.mandates import store
from services.membership.mandates.domain.claim_codes import (
    ClaimCode,
    addressee_of,
    appoint_named,
    check_not_removed_since,
    check_release,
    check_still_needed,
    digest_of,
    has_inviter,
    has_real_representative,
    is_represented,
)
from services.membership.mandates.domain.grants import (
    check_may_grant,
)
from services.membership.mandates.errors import (
    AllRepresented,
    ClaimCodeNotValid,
    SuccessionUnderWay,
)
from services.membership.mandates.store import UnrepresentedMember
from services.membership.mandates.usecases.representatives import (
    mandate_of,
)
from services.membership.mandates.usecases.successions import vacate_seats
from services.membership.members.domain.succession import succession_for_code
from services.membership.members.usecases import (
    follow_handover,
    notify_unit_of_mandate,
)
from services.membership.register.domain.mandate import (
    Appointment,
    Mandate,
    MandateKind,
)
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import (
    particulars_row_on,
)
from services.membership.register.errors import ParticularsNotValid
from services.membership.register.store import members, second_registrar
from services.membership.register.usecases import (
    LockedRegister,
    check_no_conflict_of_interest,
    lock_register,
    notify_of_unreleased_codes,
)
from shared.contracts.membership import (
    MemberClaimCodeIssued,
)
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Subject
from shared.kernel.ids import new_id
from shared.kernel.problem import FieldProblem
from shared.kernel.time_limits import start_of
from shared.stores.rulebook.rulebooks import rulebook_in_force

CODE_BYTES = 17
CODE_GROUP = 7

IssuedCode = tuple[ClaimCode, str]
"""A claim code record and the plain-text code. Only the hash of the plain text is stored."""


async def issue_claim_code(
    tx: Transaction, member_id: str, registrar: Subject, lifetime: timedelta, reasons: str | None
) -> IssuedCode:
    """Issue a one-time code for a member's future legal representative, replacing any earlier codes.

    If the member already has a representative who can act for it, ``reasons`` are required and the member is notified
    immediately. If the register names a successor, the code is for that person, and its approval ends the predecessor's
    mandate.
    """
    register = await lock_register(
        tx
    )  # Prevent this member's codes from being redeemed concurrently.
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

    if succession := succession_for_code(member, tx.now, tx.zone):
        code.addressee = succession.successor
        code.succeeds_on = succession.effective_on
        code.expires_at = max(tx.now, start_of(succession.effective_on, tx.zone)) + lifetime
        await store.save_codes(tx, code)
        await vacate_seats(tx, register)  # at once, if the rulebook requires no second registrar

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

    A code for a successor ends the predecessor's mandate, now or when the change takes effect.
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
    await vacate_seats(tx, register)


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
    check_may_grant(member, appointment, by, tx.now, tx.zone)
    # Dry run, to reject an invitation that could never be accepted.
    member.appoint("rep_trial", appointment, tx.now, by)
    await _check_no_succession(tx, member, appointment)

    expires_at = tx.now + lifetime
    if appointment.valid_until:
        expires_at = min(expires_at, appointment.valid_until)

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
        expires_at=expires_at,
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
    check_not_removed_since(claim_code, member, claimer, tx.now)

    if claim_code.invitation is None:
        registered_name = addressee_of(claim_code, member, tx.today)
        if not (name or registered_name):
            raise ParticularsNotValid([FieldProblem("name", "missing")])
        facts = member.claim(mandate_id, claimer, name or registered_name, tx.now)
    else:
        if not has_inviter(claim_code, member, tx.now):
            raise ClaimCodeNotValid(reason="inviter_left")
        offered = claim_code.invitation
        accepted = replace(offered, subject=claimer, name=name or offered.name)
        # The inviter's own last day may have been brought forward since.
        check_may_grant(member, accepted, claim_code.issued_by, tx.now, tx.zone)
        facts = member.appoint(mandate_id, accepted, tx.now, claim_code.issued_by)
        await _check_no_succession(tx, member, accepted)
        inviter, invited = Actor(claim_code.issued_by), mandate_of(member, mandate_id)
        await notify_unit_of_mandate(tx, member, inviter, "representative_appointed", invited)

    await store.save_codes(tx, claim_code)
    await register.record_changes((member, facts))

    mandate = mandate_of(member, mandate_id)
    # For a new legal representative, update the name in the member's details and send notices.
    await follow_handover(tx, register, member, mandate)
    return member, mandate


async def _check_no_succession(tx: Transaction, member: Member, offered: Appointment) -> None:
    """Refuse a handover while a successor's code is open, so that the predecessor cannot pass the seat to a friend."""
    is_handover = offered.kind is MandateKind.LEGAL_REPRESENTATIVE
    if is_handover and await store.successors_with_code(tx, [member.id]):
        raise SuccessionUnderWay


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
