"""Appointing and removing representatives, one-time codes, and notices about expiring mandates (Art. 24, 26)."""

import base64
import secrets
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import timedelta
from types import MappingProxyType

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
from services.membership.members.usecases import follow_handover, tell_unit
from services.membership.register.domain.mandate import Appointment, Mandate, Revocation
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import row_of
from services.membership.register.errors import MandateUnknown, ParticularsNotValid, Problem
from services.membership.register.store import members, second_registrar
from services.membership.register.usecases import (
    LockedRegister,
    check_no_interest,
    lock_register,
    tell_of_codes,
    tell_second,
)
from shared.contracts.membership import (
    MandateExpiring,
    MandateExpiryReported,
    MemberClaimCodeIssued,
)
from shared.db.rulebooks import rulebook_in_force
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Scope, Subject, subject_of
from shared.kernel.ids import new_id
from shared.kernel.versions import Expected


async def appoint_representative(
    tx: Transaction, member_id: str, by: Actor, appointment: Appointment, expected: Expected
) -> tuple[Member, Mandate]:
    """Give a mandate. It is valid from now at the earliest."""
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)
    mandate_id = new_id("rep")
    await tell_unit(tx, member, by, ["representative_appointed"])
    happened = member.appoint(mandate_id, appointment, tx.now, subject_of(by))
    await register.enter((member, happened))
    given = mandate_of(member, mandate_id)
    await follow_handover(tx, register, member, given)
    return member, given


async def remove_representative(
    tx: Transaction, member_id: str, by: Actor, mandate_id: str, expected: Expected
) -> tuple[Member, Mandate]:
    """End a mandate at once. Earlier acts under it stay valid."""
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)
    await tell_unit(tx, member, by, ["representative_removed"])
    happened = member.remove(mandate_id, tx.now, subject_of(by))
    await register.enter((member, happened))
    return member, mandate_of(member, mandate_id)


async def set_reading(
    tx: Transaction,
    member_id: str,
    by: Actor,
    mandate_id: str,
    expected: Expected,
    *,
    reads_all: bool,
) -> tuple[Member, Mandate]:
    """Let a system read what its unit reads, or take that back. Returns the mandate that it has from now on."""
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)
    mandate, happened = domain.set_reading(
        member, mandate_id, new_id("rep"), subject_of(by), tx.now, reads_all=reads_all
    )
    if happened:
        await tell_unit(tx, member, by, ["representative_appointed"])
        await register.enter((member, happened))
    return member, mandate


async def revoke_representative(
    tx: Transaction, member_id: str, by: Actor, mandate_id: str, evidence: str, expected: Expected
) -> tuple[Member, Mandate]:
    """End the mandate of a person who has left the unit, for a registrar. The unit and the person are told."""
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)
    rulebook, revocation = await rulebook_in_force(tx), Revocation(evidence, subject_of(by))
    happened = revoke(
        member, mandate_id, revocation, register.moment, has_four_eyes=rulebook.has_four_eyes
    )
    if not happened:
        path = f"members/{member.id}/representatives/{mandate_id}"
        await tell_second(tx, "revocation", path, member)
    elif rulebook.has_four_eyes:
        await check_no_interest(tx, subject_of(by), member.id)
    await tell_unit(tx, member, by, ["representative_removed"] if happened else [])
    await register.enter((member, happened))
    return member, mandate_of(member, mandate_id)


async def complete_takeover(tx: Transaction, member_id: str, by: Actor, expected: Expected) -> None:
    """Record that a new legal representative keeps the mandates, addresses and webhooks that it has not ended."""
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)
    take_over(member, subject_of(by), tx.now)
    await register.enter((member, ()))


def mandate_of(member: Member, mandate_id: str) -> Mandate:
    """The mandate of the member with this id. Raises MandateUnknown."""
    for mandate in member.mandates:
        if mandate.id == mandate_id:
            return mandate
    raise MandateUnknown


CODE_BYTES = 17
CODE_GROUP = 7

IssuedCode = tuple[ClaimCode, str]
"""A claim code and its text. Only the digest of the text is stored."""


async def issue_claim_code(
    tx: Transaction, member_id: str, registrar: Subject, lifetime: timedelta, reasons: str | None
) -> IssuedCode:
    """Issue a one-time code for the future legal representative of a member. It replaces earlier codes.

    If the member has a representative who can act for it, ``reasons`` are required, and the member is notified at once.
    """
    await lock_register(tx)  # so that no code of this member is redeemed meanwhile
    member = await members.lock_member(tx, member_id)
    member.running(tx.now)
    if is_represented(member, tx.now):
        if not reasons:
            raise ReasonsMissing
        await tx.publish(MemberClaimCodeIssued(member_id=member_id, reasons=reasons))
    await members.supersede(tx, [member_id])
    (issued,) = await _issue(tx, _addressees(tx, [member]), registrar, lifetime, reasons)
    await tell_of_codes(tx, issued[0].batch_id, member)
    return issued


async def issue_claim_codes(
    tx: Transaction,
    registrar: Subject,
    lifetime: timedelta,
    *,
    import_id: str | None = None,
    also_again: bool = True,
    ends_earlier: bool = False,
) -> list[tuple[UnrepresentedMember, IssuedCode]]:
    """Issue a code for each member, or each of one import, for which no one can act.

    ``also_again``: also for members that have a valid code. It stays valid, unless the new one ``ends_earlier`` codes. Returns
    the particulars of each member, and its code. Raises NotFound and AllRepresented.
    """
    if import_id is not None:
        await store.get_import(tx, import_id)
    await lock_register(tx)
    units = await store.unrepresented_members(tx, import_id, also_again=also_again or ends_earlier)
    if not units:
        raise AllRepresented
    if ends_earlier:
        await members.supersede(tx, [unit.id for unit in units])
    addressees = {unit.id: unit.legal_representative for unit in units}
    issued = await _issue(tx, addressees, registrar, lifetime)
    await tell_of_codes(tx, issued[0][0].batch_id)
    return list(zip(units, issued, strict=True))


async def name_representatives(
    tx: Transaction,
    register: LockedRegister,
    import_id: str,
    registrar: Subject,
    lifetime: timedelta,
    named: Mapping[str, Subject | None],
) -> None:
    """Save the legal representatives that an import names, until a second registrar releases them.

    ``registrar``: who requested the import. ``named``: the people by member id. They replace those of an earlier list. Members that have a
    representative are left out. The batch can be released after ``claim_codes.open_batch``.
    """
    await members.supersede(tx, list(named), only_named=True)
    known = await members.get_members(tx, list(named))
    people = {
        id: who
        for id, who in named.items()
        if who and not has_real_representative(known[id], tx.now)
    }
    if not people:
        return
    issued = await _issue(
        tx,
        _addressees(tx, [known[id] for id in people]),
        registrar,
        lifetime,
        subjects=people,
        batch_id=store.batch_of_import(import_id),
    )
    codes = [code for code, _ in issued]
    if codes[0].released_by is not None:
        await _appoint_named(tx, register, codes)


async def release_claim_codes(tx: Transaction, batch_id: str, registrar: Subject) -> None:
    """Let the codes of a batch be used, and appoint the people whom a list names.

    The releasing registrar must be another one than the issuer, and hold no mandate of these units.
    """
    register = await lock_register(tx)
    issued_by, released_by = await store.get_batch_officers(tx, batch_id)
    check_release(issued_by, released_by, registrar)
    if (await rulebook_in_force(tx)).has_four_eyes:
        await check_no_interest(
            tx, registrar, *await second_registrar.units_of_unreleased(tx, batch_id)
        )
    await store.release_batch(tx, batch_id, registrar)
    await _appoint_named(tx, register, await store.named_codes(tx, batch_id))


async def _appoint_named(
    tx: Transaction, register: LockedRegister, codes: Sequence[ClaimCode]
) -> None:
    known = await members.get_members(tx, [code.member_id for code in codes])
    at = register.moment
    entries = [
        (known[code.member_id], appoint_named(code, known[code.member_id], new_id("rep"), at))
        for code in codes
    ]
    await register.enter(*(entry for entry in entries if entry[1]))
    await store.save_codes(tx, *codes)


async def invite_representative(
    tx: Transaction, member_id: str, by: Subject, appointment: Appointment, lifetime: timedelta
) -> IssuedCode:
    """Offer a mandate to the person who redeems the code. The subject of ``appointment`` stands for that person."""
    member = await members.lock_member(tx, member_id)
    member.appoint("rep_trial", appointment, tx.now, by)  # refuses what could not be accepted
    id, text = new_id("inv"), _new_code()
    code = ClaimCode(
        id,
        member_id,
        digest_of(text),
        batch_id=id,
        reasons=None,
        issued_by=by,
        issued_at=tx.now,
        expires_at=tx.now + lifetime,
        released_by=by,
        invitation=appointment,
    )
    await store.save_codes(tx, code)
    return code, text


async def claim_membership(
    tx: Transaction, code: str, claimer: Subject, name: str | None
) -> tuple[Member, Mandate]:
    """Redeem a code: the claimer gets the mandate of the invitation, or becomes the legal representative of the member.

    ``name`` defaults to the one in the invitation, or to that of the legal representative on the register, if it names one.
    """
    digest = digest_of(code)
    await store.find_code(tx, digest)  # before the lock, so that guesses do not hold it
    register = await lock_register(tx)
    claimed = await store.find_code(tx, digest, lock=True)
    claimed.redeem(claimer, tx.now)
    member = await members.lock_member(tx, claimed.member_id)
    mandate_id = new_id("rep")
    check_still_needed(claimed, member, tx.now)
    if claimed.invitation is None:
        known = addressee_of(claimed, member, tx.today)
        if not (name or known):
            raise ParticularsNotValid([Problem("name", "missing")])
        happened = member.claim(mandate_id, claimer, name or known, tx.now)
    else:
        if not may_act(member, claimed.issued_by, Scope.ALL, tx.now):
            raise ClaimCodeNotValid(reason="inviter_left")
        offered = claimed.invitation
        accepted = replace(offered, subject=claimer, name=name or offered.name)
        happened = member.appoint(mandate_id, accepted, tx.now, claimed.issued_by)
        await tell_unit(tx, member, Actor(claimed.issued_by), ["representative_appointed"])
    await store.save_codes(tx, claimed)
    await register.enter((member, happened))
    given = mandate_of(member, mandate_id)
    await follow_handover(tx, register, member, given)
    return member, given


def _addressees(tx: Transaction, units: Sequence[Member]) -> dict[str, str]:
    return {u.id: row_of(tx.today, u.particulars).particulars.legal_representative for u in units}


async def _issue(
    tx: Transaction,
    addressees: Mapping[str, str],
    registrar: Subject,
    lifetime: timedelta,
    reasons: str | None = None,
    subjects: Mapping[str, Subject | None] = MappingProxyType({}),
    batch_id: str | None = None,
) -> list[IssuedCode]:
    """Issue codes that are released together. The rulebook says whether a second registrar must do it.

    ``addressees``: the names of the legal representatives, by member id. ``subjects``: their accounts, if they are known.
    ``batch_id``: None for a new batch.
    """
    needs_release = (await rulebook_in_force(tx)).has_four_eyes
    ids = [new_id("clm") for _ in addressees]
    issued = []
    for code_id, member_id in zip(ids, addressees, strict=True):
        text = _new_code()
        code = ClaimCode(
            code_id,
            member_id,
            digest_of(text),
            batch_id=batch_id or ids[0],
            reasons=reasons,
            issued_by=registrar,
            issued_at=tx.now,
            expires_at=tx.now + lifetime,
            released_by=None if needs_release else registrar,
            subject=subjects.get(member_id),
            addressee=addressees[member_id] or None,
        )
        issued.append((code, text))
    await store.save_codes(tx, *(code for code, _ in issued))
    return issued


def _new_code() -> str:
    """136 random bits, in base32 and in groups."""
    text = base64.b32encode(secrets.token_bytes(CODE_BYTES)).decode().rstrip("=")
    return "-".join(text[i : i + CODE_GROUP] for i in range(0, len(text), CODE_GROUP))


async def publish_expiries(tx: Transaction) -> int:
    """Announce the ends of mandates that are near or have come. Returns the number of mandates that were looked at."""
    due = await store.take_due(tx)
    known = await members.get_members(tx, [row.member_id for row in due]) if due else {}
    for row in due:
        member = known[row.member_id]
        mandate = mandate_of(member, row.id)
        if expiry := expiry_of(member, mandate, tx.now):
            names = row_of(tx.today, member.particulars).particulars
            news = MandateExpiring(
                representative_id=mandate.id,
                member_id=member.id,
                name=mandate.name,
                legal_name_zh=names.legal_name_zh,
                legal_name_en=names.legal_name_en,
                valid_until=expiry.at,
                is_over=expiry.is_over,
                leaves_nobody=expiry.leaves_nobody,
            )
            await tx.publish(news, MandateExpiryReported(**dict(news)))
    return len(due)
