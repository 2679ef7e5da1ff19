"""The expiry of a mandate is announced once in advance and once afterwards."""

from datetime import timedelta

import pytest

from shared.contracts.membership import MandateExpiring, MandateExpiryReported
from shared.kernel.actor import Role
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit

pytestmark = pytest.mark.slow


async def appoint(
    office: MembershipOffice, unit: Unit, name: str, duration: timedelta, scope: str = "vote"
) -> Json:
    until = (await office.now() + duration).isoformat()
    body = {"kind": "entrusted", "name": name, "subject": {"sub": name}, "scopes": [scope]}
    given: Json = await office.chair(unit).post(
        f"{unit.path}/representatives", {**body, "valid_until": until}, expect=201
    )
    return given


async def expiry_events(office: MembershipOffice) -> list[tuple[str, bool]]:
    """Return the name and ``is_over`` flag of each expiry event, and assert that registrars got the same events."""
    to_unit = [event.data for event in await office.published_events(MandateExpiring)]
    assert to_unit == [event.data for event in await office.published_events(MandateExpiryReported)]
    return [(data["name"], data["is_over"]) for data in to_unit]


async def test_the_end_of_a_mandate_is_announced_before_and_after(office: MembershipOffice) -> None:
    unit = await office.member()
    await appoint(office, unit, "long", 30 * DAY)
    await appoint(office, unit, "short", 4 * DAY)
    removed = await appoint(office, unit, "removed", 30 * DAY)
    await office.chair(unit).post(f"{unit.path}/representatives/{removed['id']}/removal")
    await office.advance(DAY)
    assert await expiry_events(office) == []
    await office.advance(14 * DAY)
    assert await expiry_events(office) == [("short", False), ("short", True)]
    await office.advance(2 * DAY)
    assert (await expiry_events(office))[2:] == [("long", False)]
    await appoint(office, unit, "saves the member again", 300 * DAY)
    await office.advance(20 * DAY)
    assert (await expiry_events(office))[2:] == [("long", False), ("long", True)]


async def test_old_expiries_and_those_of_former_members_are_not_announced(
    office: MembershipOffice,
) -> None:
    unit, left = await office.member(), await office.member()
    await appoint(office, unit, "long ago", 2 * DAY)
    await appoint(office, unit, "lately", 39 * DAY)
    await appoint(office, left, "left", 39 * DAY)
    await office.withdraw(left)
    await office.skip(40 * DAY)
    await office.run_timer("announce_expiries")
    assert await expiry_events(office) == [("lately", True)]


async def test_unit_is_unreachable_while_it_has_no_mandate_with_all_scopes(
    office: MembershipOffice,
) -> None:
    """The legal representative's mandate is revoked, and the deputy's expires after 10 days.

    A mandate to vote does not make the unit reachable, nor does a claim code until a successor uses it.
    """
    unit, second = await office.member(), office.app.as_("second", Role.REGISTRAR)
    of_legal_representative = await office.registrar.list_all(f"{unit.path}/representatives")
    await appoint(office, unit, "deputy", 10 * DAY, "all")
    await appoint(office, unit, "only votes", 300 * DAY)
    for mandate in of_legal_representative:
        for registrar in (office.registrar, second):
            await registrar.act(mandate, "revocation", {"evidence": "来函"})

    async def unreachable_flags() -> tuple[bool, bool, bool]:
        """Return the three places in which a registrar sees that the unit is unreachable."""
        contact = (await office.read(unit))["contact"]
        listed = await office.registrar.list_all("/v1/members?lacks=reachability")
        is_listed = unit.member_id in [one["id"] for one in listed]
        return contact["mandates_ended"], contact["unreachable"], is_listed

    await office.advance(9 * DAY)
    assert await unreachable_flags() == (False, False, False)
    await office.advance(2 * DAY)
    assert await unreachable_flags() == (True, True, True)

    code = await office.registrar.post(f"{unit.path}/claim-code", {"reasons": "到期。"}, expect=201)
    await second.act(await second.get(f"/v1/claim-codes/{code['batch_id']}"), "release")
    assert await unreachable_flags() == (True, True, True)
    claim = {"code": code["code"], "name": "李明"}
    await office.app.as_("successor").post("/v1/claims", claim, expect=201)
    assert await unreachable_flags() == (False, False, False)
