"""Appoints, edits and removes representatives, and arranges a scheduled handover."""

from datetime import date, datetime
from typing import Any

from deploy.demo.caller import Caller, path_of
from services.membership.members.usecases import follow_handover
from services.membership.register.domain.mandate import Appointment, MandateKind
from services.membership.register.store import members
from services.membership.register.usecases import lock_register
from shared.kernel.actor import Scope, Subject
from shared.kernel.ids import new_id
from shared.kernel.time_limits import end_of
from tests.support.membership.claim_codes import accept_invitation, invite
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit
from tests.support.postgres import ZONE
from tests.support.suite import ISSUER


async def appoint(
    office: MembershipOffice,
    unit: Unit,
    sub: str,
    *scopes: str,
    by: Caller | None = None,
    expect: int = 201,
    **changes: Any,
) -> Json:
    """Appoint a representative as the unit's chair or as ``by``. Return the new mandate or the error response."""
    body = {
        "kind": "entrusted",
        "name": "李敏",
        "subject": {"sub": sub},
        "scopes": list(scopes or ("circulars",)),
        **changes,
    }
    caller = by or office.chair(unit)
    answer: Json = await caller.post(f"{unit.path}/representatives", body, expect=expect)
    return answer


async def edit(
    by: Caller, mandate: Json, *scopes: str, until: str | None = None, expect: int = 200
) -> Json:
    """Give a mandate these scopes and this end. Return its replacement or the error response."""
    body = {"scopes": list(scopes), "valid_until": until}
    answer: Json = await by.post(f"{path_of(mandate)}/edit", body, expect=expect)
    return answer


def removal_of(representative: Json) -> str:
    """Return the URL path for removing a representative."""
    return path_of(representative) + "/removal"


async def day_in(office: MembershipOffice, days: int) -> date:
    return await office.today() + days * DAY


async def end_in(office: MembershipOffice, days: int) -> str:
    """Return the ``valid_until`` of a mandate whose last day is ``days`` from today."""
    return end_of(await day_in(office, days), ZONE).isoformat()


async def mandates_of(office: MembershipOffice, unit: Unit, sub: str) -> list[Json]:
    """Return the mandates of ``sub`` that have not ended."""
    mandates = await office.registrar.list_all(f"{unit.path}/representatives")
    return [
        mandate
        for mandate in mandates
        if mandate["subject"]["sub"] == sub and mandate["status"] != "ended"
    ]


async def hand_over(office: MembershipOffice, unit: Unit, sub: str, name: str = "王强") -> Json:
    """Invite ``sub`` as the chair's successor, who accepts. Return the successor's mandate."""
    invitation = await invite(office, unit, kind="legal_representative", name=name, scopes=["all"])
    return await accept_invitation(office, invitation, sub)


async def schedule_handover(
    office: MembershipOffice, unit: Unit, sub: str, start: datetime, name: str = "王强"
) -> Json:
    """Store a handover that begins later, and return its mandate. A database can have one, but no route creates it."""
    kind, scopes = MandateKind.LEGAL_REPRESENTATIVE, frozenset({Scope.ALL})
    appointment = Appointment(kind, Subject(ISSUER, sub), name, scopes, start)
    mandate_id = new_id("rep")

    async with office.database.begin() as tx:
        register = await lock_register(tx)
        member = await members.lock_member(tx, unit.member_id)
        await register.record_changes((member, member.appoint(mandate_id, appointment, tx.now)))
        await follow_handover(tx, register, member, member.mandates[-1])

    mandate: Json = await office.registrar.get(f"{unit.path}/representatives/{mandate_id}")
    return mandate
