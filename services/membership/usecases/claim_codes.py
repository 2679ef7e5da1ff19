"""Issue, release and redeem one-time codes, which give a member a representative (Art. 24, 26)."""

import base64
import secrets
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import timedelta
from types import MappingProxyType
from typing import Any

from sqlalchemy import Row

from services.membership.domain.capacity import may_act
from services.membership.domain.claim_code import (
    ClaimCode,
    addressee_of,
    appoint_named,
    check_release,
    check_still_needed,
    digest_of,
    has_real_representative,
    is_represented,
)
from services.membership.domain.errors import (
    ParticularsNotValid,
    Problem,
    ReasonsMissing,
)
from services.membership.domain.mandate import Appointment, Mandate
from services.membership.domain.mandate_errors import (
    AllRepresented,
    ClaimCodeNotValid,
)
from services.membership.domain.member import Member
from services.membership.domain.particulars import row_of
from services.membership.store import claim_codes, imports, members, waiting
from services.membership.usecases.member_news import tell_unit
from services.membership.usecases.members import follow_handover
from services.membership.usecases.register import LockedRegister, lock_register
from services.membership.usecases.representatives import mandate_of
from services.membership.usecases.second_registrar import check_no_interest, tell_of_codes
from shared.contracts.membership import MemberClaimCodeIssued
from shared.db.rulebooks import rulebook_in_force
from shared.db.work import Work
from shared.kernel.actor import Actor, Scope, Subject
from shared.kernel.ids import new_id

CODE_BYTES = 17
CODE_GROUP = 7

IssuedCode = tuple[ClaimCode, str]
"""A claim code and its text. Only the digest of the text is stored."""


async def issue_claim_code(
    work: Work, member_id: str, registrar: Subject, lifetime: timedelta, reasons: str | None
) -> IssuedCode:
    """Issue a one-time code for the future legal representative of a member. It replaces earlier codes.

    If the member has a representative who can act for it, ``reasons`` are required, and the member is notified at once.
    """
    await lock_register(work)  # so that no code of this member is redeemed meanwhile
    member = await members.lock_member(work, member_id)
    member.running(work.now)
    if is_represented(member, work.now):
        if not reasons:
            raise ReasonsMissing
        await work.announce(MemberClaimCodeIssued(member_id=member_id, reasons=reasons))
    await claim_codes.supersede(work, [member_id])
    (issued,) = await _issue(work, _addressees(work, [member]), registrar, lifetime, reasons)
    await tell_of_codes(work, issued[0].batch_id, member)
    return issued


async def issue_claim_codes(
    work: Work,
    registrar: Subject,
    lifetime: timedelta,
    *,
    import_id: str | None = None,
    also_again: bool = True,
    ends_earlier: bool = False,
) -> list[tuple[Row[Any], IssuedCode]]:
    """Issue a code for each member, or each of one import, for which no one can act.

    ``also_again``: also for members that have a valid code. It stays valid, unless the new one ``ends_earlier`` codes. Returns
    the particulars of each member, and its code. Raises NotFound and AllRepresented.
    """
    if import_id is not None:
        await imports.get_import(work, import_id)
    await lock_register(work)
    units = await claim_codes.unrepresented_members(
        work, import_id, also_again=also_again or ends_earlier
    )
    if not units:
        raise AllRepresented
    if ends_earlier:
        await claim_codes.supersede(work, [unit.id for unit in units])
    addressees = {unit.id: unit.legal_representative for unit in units}
    issued = await _issue(work, addressees, registrar, lifetime)
    await tell_of_codes(work, issued[0][0].batch_id)
    return list(zip(units, issued, strict=True))


async def name_representatives(
    work: Work,
    register: LockedRegister,
    job: Row[Any],
    lifetime: timedelta,
    named: Mapping[str, Subject | None],
) -> None:
    """Save the legal representatives that an import names, until a second registrar releases them.

    ``job``: the import. ``named``: the people by member id. They replace those of an earlier list. Members that have a
    representative are left out. The batch can be released after ``claim_codes.open_batch``.
    """
    await claim_codes.supersede(work, list(named), only_named=True)
    known = await members.get_members(work, list(named))
    people = {
        id: who
        for id, who in named.items()
        if who and not has_real_representative(known[id], work.now)
    }
    if not people:
        return
    issued = await _issue(
        work,
        _addressees(work, [known[id] for id in people]),
        job.requested_by,
        lifetime,
        subjects=people,
        batch_id=claim_codes.batch_of_import(job.id),
    )
    codes = [code for code, _ in issued]
    if codes[0].released_by is not None:
        await _appoint_named(work, register, codes)


async def release_claim_codes(work: Work, batch_id: str, registrar: Subject) -> None:
    """Let the codes of a batch be used, and appoint the people whom a list names.

    The releasing registrar must be another one than the issuer, and hold no mandate of these units.
    """
    register = await lock_register(work)
    batch = await claim_codes.get_batch(work, batch_id)
    check_release(batch.issued_by, batch.released_by, registrar)
    if (await rulebook_in_force(work)).has_four_eyes:
        await check_no_interest(work, registrar, *await waiting.units_of_unreleased(work, batch_id))
    await claim_codes.release_batch(work, batch_id, registrar)
    await _appoint_named(work, register, await claim_codes.named_codes(work, batch_id))


async def _appoint_named(work: Work, register: LockedRegister, codes: Sequence[ClaimCode]) -> None:
    known = await members.get_members(work, [code.member_id for code in codes])
    at = register.moment
    entries = [
        (known[code.member_id], appoint_named(code, known[code.member_id], new_id("rep"), at))
        for code in codes
    ]
    await register.enter(*(entry for entry in entries if entry[1]))
    await claim_codes.save_codes(work, *codes)


async def invite_representative(
    work: Work, member_id: str, by: Subject, appointment: Appointment, lifetime: timedelta
) -> IssuedCode:
    """Offer a mandate to the person who redeems the code. The subject of ``appointment`` stands for that person."""
    member = await members.lock_member(work, member_id)
    member.appoint("rep_trial", appointment, work.now, by)  # refuses what could not be accepted
    id, text = new_id("inv"), _new_code()
    code = ClaimCode(
        id,
        member_id,
        digest_of(text),
        batch_id=id,
        reasons=None,
        issued_by=by,
        issued_at=work.now,
        expires_at=work.now + lifetime,
        released_by=by,
        invitation=appointment,
    )
    await claim_codes.save_codes(work, code)
    return code, text


async def claim_membership(
    work: Work, code: str, claimer: Subject, name: str | None
) -> tuple[Member, Mandate]:
    """Redeem a code: the claimer gets the mandate of the invitation, or becomes the legal representative of the member.

    ``name`` defaults to the one in the invitation, or to that of the legal representative on the register, if it names one.
    """
    digest = digest_of(code)
    await claim_codes.find_code(work, digest)  # before the lock, so that guesses do not hold it
    register = await lock_register(work)
    claimed = await claim_codes.find_code(work, digest, lock=True)
    claimed.redeem(claimer, work.now)
    member = await members.lock_member(work, claimed.member_id)
    mandate_id = new_id("rep")
    check_still_needed(claimed, member, work.now)
    if claimed.invitation is None:
        known = addressee_of(claimed, member, work.today)
        if not (name or known):
            raise ParticularsNotValid([Problem("name", "missing")])
        happened = member.claim(mandate_id, claimer, name or known, work.now)
    else:
        if not may_act(member, claimed.issued_by, Scope.ALL, work.now):
            raise ClaimCodeNotValid(reason="inviter_left")
        offered = claimed.invitation
        accepted = replace(offered, subject=claimer, name=name or offered.name)
        happened = member.appoint(mandate_id, accepted, work.now, claimed.issued_by)
        await tell_unit(work, member, Actor(claimed.issued_by), ["representative_appointed"])
    await claim_codes.save_codes(work, claimed)
    await register.enter((member, happened))
    given = mandate_of(member, mandate_id)
    await follow_handover(work, register, member, given)
    return member, given


def _addressees(work: Work, units: Sequence[Member]) -> dict[str, str]:
    return {u.id: row_of(work.today, u.particulars).particulars.legal_representative for u in units}


async def _issue(
    work: Work,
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
    needs_release = (await rulebook_in_force(work)).has_four_eyes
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
            issued_at=work.now,
            expires_at=work.now + lifetime,
            released_by=None if needs_release else registrar,
            subject=subjects.get(member_id),
            addressee=addressees[member_id] or None,
        )
        issued.append((code, text))
    await claim_codes.save_codes(work, *(code for code, _ in issued))
    return issued


def _new_code() -> str:
    """136 random bits, in base32 and in groups."""
    text = base64.b32encode(secrets.token_bytes(CODE_BYTES)).decode().rstrip("=")
    return "-".join(text[i : i + CODE_GROUP] for i in range(0, len(text), CODE_GROUP))
