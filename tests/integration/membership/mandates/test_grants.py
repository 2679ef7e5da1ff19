"""What a representative may grant: nothing to herself, nothing beyond her last day, and a handover only by invitation."""

import pytest

from deploy.demo.caller import Caller, path_of
from shared.contracts.membership import MemberRecordChanged
from tests.support.membership.claim_codes import accept_invitation, invite, second_registrar
from tests.support.membership.office import MembershipOffice, Unit, facts
from tests.support.membership.representatives import (
    appoint,
    day_in,
    edit,
    end_in,
    hand_over,
    mandates_of,
)


async def with_temporary_agent(office: MembershipOffice) -> tuple[Unit, Caller]:
    """Return a member, and its colleague with all permissions whose last day is in ten days."""
    unit = await office.member()
    await appoint(office, unit, "agent", "all", valid_until=await end_in(office, 10))
    return unit, office.acting_for(unit, "agent")


@pytest.mark.parametrize(("kind", "scope"), [("entrusted", "all"), ("machine", "circulars")])
async def test_a_colleague_cannot_extend_herself(office, kind, scope):
    unit, agent = await with_temporary_agent(office)
    start = await end_in(office, 10)

    refused = await appoint(
        office, unit, "agent", scope, by=agent, kind=kind, valid_from=start, expect=403
    )

    assert refused["code"] == "self_authorization"


async def test_a_colleague_cannot_edit_herself(office):
    unit, agent = await with_temporary_agent(office)
    (own,) = await mandates_of(office, unit, "agent")

    refused = await edit(agent, own, "all", expect=403)

    assert refused["code"] == "self_authorization"
    assert "edit" not in (await agent.get(path_of(own)))["allowed_actions"]


@pytest.mark.parametrize("days", [11, None])
async def test_a_colleague_cannot_appoint_a_person_beyond_her_last_day(office, days):
    unit, agent = await with_temporary_agent(office)
    end = days and await end_in(office, days)

    refused = await appoint(office, unit, "friend", by=agent, valid_until=end, expect=422)

    last_day = str(await day_in(office, 10))
    assert facts(refused, "last_day") == ("beyond_own_last_day", last_day)
    assert last_day in refused["detail"]


async def test_a_colleague_can_appoint_a_person_until_her_last_day(office):
    unit, agent = await with_temporary_agent(office)

    await appoint(office, unit, "friend", by=agent, valid_until=await end_in(office, 10))


@pytest.mark.parametrize(
    ("scope", "starts_after", "status"), [("all", 10, 201), ("all", 11, 422), ("vote", 10, 422)]
)
async def test_her_own_extension_counts_if_it_has_all_permissions_and_leaves_no_gap(
    office, scope, starts_after, status
):
    unit, agent = await with_temporary_agent(office)
    await appoint(office, unit, "agent", scope, valid_from=await end_in(office, starts_after))

    await appoint(office, unit, "friend", by=agent, expect=status)


async def test_a_colleague_cannot_invite_a_person_beyond_her_last_day(office):
    unit, agent = await with_temporary_agent(office)
    body = {"kind": "entrusted", "name": "李敏", "scopes": ["all"]}

    refused = await agent.post(f"{unit.path}/invitations", body, expect=422)

    assert refused["code"] == "beyond_own_last_day"


async def test_an_invitation_is_refused_if_its_sender_has_got_an_earlier_last_day(office):
    unit, agent = await with_temporary_agent(office)
    invitation = await invite(office, unit, agent, valid_until=await end_in(office, 10))
    (own,) = await mandates_of(office, unit, "agent")
    await edit(office.chair(unit), own, "all", until=await end_in(office, 2))

    refused = await accept_invitation(office, invitation, expect=422)

    assert refused["code"] == "beyond_own_last_day"


async def test_a_system_can_outlast_the_colleague_who_connects_it(office):
    unit, agent = await with_temporary_agent(office)

    await appoint(office, unit, "robot", by=agent, kind="machine")


async def test_the_grants_of_a_legal_representative_with_a_last_day_can_outlast_it(office):
    unit, end = await office.member(), await end_in(office, 10)
    invitation = await invite(
        office, unit, kind="legal_representative", scopes=["all"], valid_until=end
    )
    await accept_invitation(office, invitation, "successor")

    await appoint(office, unit, "friend", by=office.acting_for(unit, "successor"))


@pytest.mark.parametrize(
    ("scopes", "status"), [(["vote"], 200), (["vote", "cases", "circulars"], 422)]
)
async def test_beyond_her_last_day_a_colleague_can_only_take_permissions_away(
    office, scopes, status
):
    unit, agent = await with_temporary_agent(office)
    permanent = await appoint(office, unit, "li", "vote", "cases")

    await edit(agent, permanent, *scopes, expect=status)


async def test_a_colleague_cannot_extend_a_person_beyond_her_last_day(office):
    unit, agent = await with_temporary_agent(office)
    friend = await appoint(office, unit, "friend", "all", valid_until=await end_in(office, 20))

    refused = await edit(agent, friend, "all", until=await end_in(office, 21), expect=422)

    assert refused["code"] == "beyond_own_last_day"


async def test_the_notice_of_an_appointment_has_the_person_and_the_end(office):
    unit, agent = await with_temporary_agent(office)

    given = await appoint(office, unit, "li", by=agent, valid_until=await end_in(office, 5))

    (notice,) = await office.published_events(MemberRecordChanged)
    assert (notice.data["name"], notice.data["valid_until"]) == ("李敏", given["valid_until"])


async def test_a_handover_by_account_is_refused_in_favor_of_an_invitation(office):
    unit = await office.member()

    refused = await appoint(office, unit, "typo", "all", kind="legal_representative", expect=422)

    assert refused["code"] == "handover_needs_invitation"
    assert "must be invited" in refused["detail"]


async def test_the_predecessor_stays_until_the_successor_accepts(office):
    unit = await office.member()

    await invite(office, unit, kind="legal_representative", scopes=["all"])
    assert await mandates_of(office, unit, unit.chair)

    await hand_over(office, unit, "successor")
    assert not await mandates_of(office, unit, unit.chair)


async def test_a_colleague_cannot_fill_a_vacant_seat(office):
    unit = await office.member()
    await appoint(office, unit, "agent", "all")
    (chair,) = await mandates_of(office, unit, unit.chair)
    for registrar in (office.registrar, second_registrar(office)):
        await registrar.post(f"{path_of(chair)}/revocation", {"evidence": "来函"})
    body = {"kind": "legal_representative", "name": "张磊", "scopes": ["all"]}

    agent = office.acting_for(unit, "agent")
    refused = await agent.post(f"{unit.path}/invitations", body, expect=403)

    assert refused["code"] == "not_the_legal_representative"
