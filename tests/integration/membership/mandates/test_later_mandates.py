"""What the end of a mandate does to its holder's later ones, and to a scheduled handover."""

from datetime import timedelta

import pytest

from deploy.demo.caller import path_of
from shared.contracts.membership_systems import SystemDisconnected
from tests.support.membership.claim_codes import second_registrar
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit
from tests.support.membership.representatives import (
    appoint,
    end_in,
    mandates_of,
    removal_of,
    schedule_handover,
)


async def extended(
    office: MembershipOffice, unit: Unit, scope: str = "all", kind: str = "entrusted"
) -> tuple[Json, Json]:
    """Return Wang's mandate for three more days, and its extension."""
    end = await end_in(office, 3)
    current = await appoint(office, unit, "wang", scope, kind=kind, valid_until=end)
    return current, await appoint(office, unit, "wang", scope, kind=kind, valid_from=end)


async def revoke(office: MembershipOffice, mandate: Json) -> None:
    for registrar in (office.registrar, second_registrar(office)):
        await registrar.post(f"{path_of(mandate)}/revocation", {"evidence": "来函"})


async def registered_name(office: MembershipOffice, unit: Unit) -> str:
    name: str = (await office.read(unit))["contact"]["legal_representative"]
    return name


async def test_a_removed_colleague_stays_out_when_her_extension_would_start(office):
    unit = await office.member()
    current, _ = await extended(office, unit)

    await office.chair(unit).post(removal_of(current))
    await office.advance(5 * DAY)

    await office.acting_for(unit, "wang").get(f"{unit.path}/representatives", expect=403)


async def test_a_revocation_ends_the_later_mandates_too(office):
    unit = await office.member()
    current, _ = await extended(office, unit)

    await revoke(office, current)

    assert await mandates_of(office, unit, "wang") == []


async def test_a_removal_leaves_the_later_mandates_of_other_people_and_members(office):
    unit, other = await office.member(), await office.member()
    current, _ = await extended(office, unit)
    await extended(office, other)
    await appoint(office, unit, "li", valid_from=await end_in(office, 3))

    await office.chair(unit).post(removal_of(current))

    assert len(await mandates_of(office, unit, "li")) == 1
    assert len(await mandates_of(office, other, "wang")) == 2


async def test_removing_a_mandate_that_has_not_begun_cancels_only_that_one(office):
    unit = await office.member()
    first, second = await end_in(office, 3), await end_in(office, 6)
    current = await appoint(office, unit, "wang", valid_until=first)
    middle = await appoint(office, unit, "wang", valid_from=first, valid_until=second)
    last = await appoint(office, unit, "wang", valid_from=second)

    await office.chair(unit).post(removal_of(middle))

    left = await mandates_of(office, unit, "wang")
    assert [mandate["id"] for mandate in left] == [current["id"], last["id"]]


async def test_cancelling_a_systems_extension_does_not_report_it_as_disconnected(office):
    unit = await office.member()
    _, extension = await extended(office, unit, "circulars", "machine")

    await office.chair(unit).post(removal_of(extension))

    assert await office.published_events(SystemDisconnected) == []


async def test_changing_what_a_system_reads_keeps_its_extension(office):
    unit = await office.member()
    current, extension = await extended(office, unit, "circulars", "machine")

    await office.chair(unit).post(f"{path_of(current)}/reading", {"reads_all": True})

    assert (await office.registrar.get(path_of(extension)))["status"] == "not_yet_valid"


@pytest.mark.parametrize("delay", [3 * DAY, timedelta(minutes=20)], ids=["later", "today"])
async def test_cancelling_a_handover_keeps_the_predecessor_and_the_registered_name(office, delay):
    unit = await office.member()
    successor = await schedule_handover(office, unit, "wang", await office.now() + delay)

    await office.chair(unit).post(removal_of(successor))
    await office.advance(5 * DAY)

    (kept,) = await mandates_of(office, unit, unit.chair)
    assert (kept["kind"], kept["status"]) == ("legal_representative", "valid")
    assert await registered_name(office, unit) == "张磊"
    assert "takeover" not in (await office.chair(unit).get(unit.path))["allowed_actions"]


async def test_revoking_a_handover_keeps_the_predecessor_too(office):
    unit = await office.member()
    successor = await schedule_handover(office, unit, "wang", await office.now() + 3 * DAY)

    await revoke(office, successor)
    await office.advance(5 * DAY)

    await office.chair(unit).get(f"{unit.path}/representatives")


async def test_cancelling_a_handover_keeps_the_successors_own_mandate(office):
    unit = await office.member()
    await appoint(office, unit, "wang", "vote")
    successor = await schedule_handover(office, unit, "wang", await office.now() + 3 * DAY)

    await office.chair(unit).post(removal_of(successor))
    await office.advance(5 * DAY)

    (kept,) = await mandates_of(office, unit, "wang")
    assert kept["scopes"] == ["vote"]


async def test_removing_a_colleague_cancels_the_handover_to_her(office):
    unit = await office.member()
    colleague = await appoint(office, unit, "wang", "vote")
    await schedule_handover(office, unit, "wang", await office.now() + 3 * DAY)

    await office.chair(unit).post(removal_of(colleague))
    await office.advance(5 * DAY)

    assert await mandates_of(office, unit, "wang") == []
    assert len(await mandates_of(office, unit, unit.chair)) == 1


async def test_a_colleague_cannot_cancel_a_handover_by_removing_the_successor(office):
    unit = await office.member()
    await appoint(office, unit, "agent", "all")
    colleague = await appoint(office, unit, "wang", "vote")
    await schedule_handover(office, unit, "wang", await office.now() + 3 * DAY)

    refused = await office.acting_for(unit, "agent").post(removal_of(colleague), expect=403)

    assert refused["code"] == "not_the_legal_representative"


async def test_cancelling_a_handover_does_not_bring_back_a_revoked_predecessor(office):
    unit = await office.member()
    successor = await schedule_handover(office, unit, "wang", await office.now() + 3 * DAY)
    await revoke(office, *await mandates_of(office, unit, unit.chair))

    await revoke(office, successor)

    assert await mandates_of(office, unit, unit.chair) == []


async def test_after_a_cancelled_handover_the_predecessor_gives_way_to_the_next_one(office):
    unit = await office.member()
    first = await schedule_handover(office, unit, "wang", await office.now() + 3 * DAY)
    await schedule_handover(office, unit, "zhao", await office.now() + 6 * DAY, "赵新")

    await office.chair(unit).post(removal_of(first))

    await office.advance(4 * DAY)
    await office.chair(unit).get(f"{unit.path}/representatives")
    await office.advance(4 * DAY)
    await office.chair(unit).get(f"{unit.path}/representatives", expect=403)
