"""Changes a member's record: its details, its legal representative and its termination."""

from typing import Any

import httpx

from deploy.demo.caller import if_match
from tests.support.membership.office import DAY, MembershipOffice, Unit

OBJECTION = {"reasons": "我单位仍在经营。"}


async def record_ending(
    office: MembershipOffice, unit: Unit, act: str = "dissolution", **body: str
) -> str:
    """Record an unconfirmed termination as the registrar and return its URL path."""
    shown = await office.cease(unit, act, **body)
    (announced,) = shown["details"]["announced_endings"]
    assert (shown["status"], announced["is_unconfirmed"]) == ("member", True)
    return f"/v1/endings/{announced['id']}"


async def member_status(office: MembershipOffice, unit: Unit) -> str:
    return str((await office.public.get(unit.path))["status"])


async def record_successor(office: MembershipOffice, member_id: str, days: int = 0) -> None:
    """Record a new legal representative as the registrar, effective in ``days`` days."""
    path = f"/v1/members/{member_id}"
    body = {"legal_representative": "王强", "valid_from": f"{await office.today() + days * DAY}"}
    headers = if_match(await office.registrar.get(path))
    await office.registrar.request("PATCH", path, body, headers=headers, expect=200)


async def change_particulars(
    office: MembershipOffice, unit: Unit, **changes: Any
) -> httpx.Response:
    """Update the unit's details as its legal representative, with the current version in If-Match."""
    chair = office.chair(unit)
    seen = await chair.get(unit.path)
    return await chair.request("PATCH", unit.path, changes, headers=if_match(seen))
