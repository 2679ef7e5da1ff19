"""Editing a representative's permissions and last day."""

from deploy.demo.caller import path_of
from shared.contracts.membership import (
    MandateExpiring,
    MemberRecordChanged,
    RepresentativeAppointed,
    RepresentativeRemoved,
)
from shared.contracts.membership_systems import SystemDisconnected
from tests.support.membership.claim_codes import second_registrar
from tests.support.membership.office import DAY
from tests.support.membership.representatives import (
    appoint,
    edit,
    end_in,
    mandates_of,
    removal_of,
)


async def test_an_edit_gives_one_more_permission_without_a_break(office):
    unit = await office.member()
    old = await appoint(office, unit, "li", "circulars")

    new = await edit(office.chair(unit), old, "circulars", "vote")

    assert await mandates_of(office, unit, "li") == [await office.registrar.get(path_of(new))]
    assert new["scopes"] == ["circulars", "vote"]
    assert (await office.registrar.get(path_of(old)))["removed_at"] == new["valid_from"]


async def test_an_edit_is_a_removal_and_an_appointment_at_one_instant_with_one_notice(office):
    unit = await office.member()
    await appoint(office, unit, "agent", "all")
    old = await appoint(office, unit, "li", "circulars")

    await edit(office.acting_for(unit, "agent"), old, "vote")

    *_, removed, appointed = await office.published_events(
        RepresentativeRemoved, RepresentativeAppointed
    )
    assert removed.data["removed_at"] == appointed.data["valid_from"]
    notices = await office.published_events(MemberRecordChanged)
    assert [notice.data["changes"] for notice in notices] == [["representative_changed"]]


async def test_an_edit_moves_the_last_day(office):
    unit = await office.member()
    old = await appoint(office, unit, "li", "all", valid_until=await end_in(office, 1))
    colleague = office.acting_for(unit, "li")

    await edit(office.chair(unit), old, "all", until=await end_in(office, 3))

    await office.advance(3 * DAY)
    await colleague.get(f"{unit.path}/representatives")
    await office.advance(DAY)
    await colleague.get(f"{unit.path}/representatives", expect=403)


async def test_an_edit_that_changes_nothing_keeps_the_mandate(office):
    unit, end = await office.member(), await end_in(office, 3)
    old = await appoint(office, unit, "li", "vote", valid_until=end)

    assert await edit(office.chair(unit), old, "vote", until=end) == old


async def test_leaving_out_the_end_does_not_remove_the_last_day(office):
    unit = await office.member()
    old = await appoint(office, unit, "li", "vote", valid_until=await end_in(office, 3))

    await office.chair(unit).post(f"{path_of(old)}/edit", {"scopes": ["all"]}, expect=422)


async def test_an_extension_does_not_bring_back_the_permissions_that_an_edit_took(office):
    unit, end = await office.member(), await end_in(office, 3)
    old = await appoint(office, unit, "li", "all", valid_until=end)
    await appoint(office, unit, "li", "all", valid_from=end)

    await edit(office.chair(unit), old, "vote", until=end)

    assert [mandate["scopes"] for mandate in await mandates_of(office, unit, "li")] == [["vote"]]


async def test_an_edited_mandate_that_has_not_begun_keeps_its_start(office):
    unit = await office.member()
    old = await appoint(office, unit, "li", valid_from=await end_in(office, 3))

    new = await edit(office.chair(unit), old, "vote")

    assert (new["status"], new["valid_from"]) == ("not_yet_valid", old["valid_from"])


async def test_an_edit_does_not_shake_off_a_requested_revocation(office):
    unit = await office.member()
    old = await appoint(office, unit, "li")
    await office.registrar.post(f"{path_of(old)}/revocation", {"evidence": "来函"})

    new = await edit(office.chair(unit), old, "vote")

    await second_registrar(office).post(f"{path_of(new)}/revocation", {"evidence": "来函"})
    assert await mandates_of(office, unit, "li") == []


async def test_a_removed_mandate_cannot_be_brought_back_by_an_edit(office):
    unit = await office.member()
    old = await appoint(office, unit, "li")
    await office.chair(unit).post(removal_of(old))

    refused = await edit(office.chair(unit), old, "vote", expect=409)

    assert refused["code"] == "mandate_over"


async def test_a_colleague_cannot_edit_the_legal_representative(office):
    unit = await office.member()
    await appoint(office, unit, "agent", "all")
    (chair,) = await mandates_of(office, unit, unit.chair)

    agent, end = office.acting_for(unit, "agent"), await end_in(office, 1)
    refused = await edit(agent, chair, "all", until=end, expect=403)

    assert refused["code"] == "not_the_legal_representative"


async def test_an_edit_cannot_leave_the_member_without_full_permissions(office):
    unit = await office.member()
    await appoint(office, unit, "agent", "all", valid_until=await end_in(office, 3))
    permanent = await appoint(office, unit, "li", "all")
    await office.chair(unit).post(removal_of(*await mandates_of(office, unit, unit.chair)))

    refused = await edit(office.acting_for(unit, "agent"), permanent, "vote", expect=409)

    assert refused["code"] == "last_full_mandate"


async def test_an_extended_system_keeps_its_read_access_and_is_not_disconnected(office):
    unit = await office.member()
    chair = office.chair(unit)
    system = await appoint(office, unit, "oa", kind="machine", valid_until=await end_in(office, 3))
    reader = await chair.post(f"{path_of(system)}/reading", {"reads_all": True})

    extended = await edit(chair, reader, "circulars")

    assert extended["reads_all"]
    assert await office.published_events(SystemDisconnected) == []


async def test_only_the_legal_representative_extends_a_system_that_reads_everything(office):
    unit = await office.member()
    await appoint(office, unit, "agent", "all")
    system = await appoint(office, unit, "oa", kind="machine", valid_until=await end_in(office, 3))
    reader = await office.chair(unit).post(f"{path_of(system)}/reading", {"reads_all": True})

    refused = await edit(office.acting_for(unit, "agent"), reader, "circulars", expect=403)

    assert refused["code"] == "reading_not_allowed"


async def test_an_edited_colleague_still_counts_as_signed_in(office):
    unit = await office.member()
    old = await appoint(office, unit, "li")
    await office.app.as_("li").request("POST", "/v1/me/sign-in", expect=204)

    await edit(office.chair(unit), old, "vote")

    (mandate,) = (await office.app.as_("li").get("/v1/me"))["mandates"]
    assert mandate["is_used"]


async def test_an_edit_does_not_repeat_the_warning_of_the_same_expiry(office):
    unit, end = await office.member(), await end_in(office, 30)
    old = await appoint(office, unit, "li", valid_until=end)
    await office.advance(20 * DAY)

    await edit(office.chair(unit), old, "vote", until=end)
    await office.advance(9 * DAY)

    assert len(await office.published_events(MandateExpiring)) == 1
