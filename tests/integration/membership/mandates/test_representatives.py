"""Representatives of a member: appointment, removal, scopes, machines and successors."""

import pytest

from deploy.demo.caller import if_match, path_of
from shared.contracts.membership import RepresentativeAppointed, RepresentativeRemoved
from shared.kernel.actor import Role
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit, facts
from tests.support.membership.representatives import (
    appoint,
    hand_over,
    removal_of,
    schedule_handover,
)

Scopes = list[str]


async def test_appointment_gives_a_valid_mandate_and_is_published(office: MembershipOffice) -> None:
    unit = await office.member()

    deputy = await appoint(office, unit, "deputy", "vote", "cases")

    assert deputy["status"] == "valid"
    assert deputy["scopes"] == ["cases", "vote"]
    assert deputy["allowed_actions"] == ["removal", "edit"]
    listed = await office.chair(unit).get(f"{unit.path}/representatives")
    assert listed["items"][-1] == deputy

    appointed = (await office.published_events(RepresentativeAppointed))[-1].data
    assert appointed["kind"] == "entrusted"
    assert appointed["scopes"] == ["cases", "vote"]
    assert appointed["subject_sub"] == "deputy"
    assert appointed["valid_until"] is None


async def assert_the_removal_is_published_as_a_register_change(
    office: MembershipOffice, deputy: Json
) -> None:
    (ended,) = await office.published_events(RepresentativeRemoved)
    assert ended.data["representative_id"] == deputy["id"]
    assert ended.data["removed_at"] == ended.data["recorded_at"]
    # Joining took versions 1 and 2, the appointment 3, and the removal 4.
    assert (await office.public.get("/v1/register"))["register_version"] == 4


async def test_removal_ends_a_mandate_once_and_is_a_register_change(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    deputy = await appoint(office, unit, "deputy", "vote", "cases")

    removed = await office.chair(unit).post(removal_of(deputy))
    again = await office.chair(unit).post(removal_of(deputy), expect=409)

    assert removed["status"] == "ended"
    assert removed["allowed_actions"] == []
    assert again["code"] == "mandate_over"
    await assert_the_removal_is_published_as_a_register_change(office, deputy)


async def assert_a_mandate_outlasts_the_person_who_granted_it(
    office: MembershipOffice, unit: Unit, machine: Json
) -> None:
    still_valid = await office.chair(unit).get(path_of(machine))
    assert still_valid["status"] == "valid"


async def test_removal_ends_only_the_removed_representatives_own_rights(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    deputy = await appoint(office, unit, "deputy", "all")
    acting = office.acting_for(unit, "deputy")
    body = {
        "kind": "machine",
        "name": "robot",
        "subject": {"sub": "robot"},
        "scopes": ["circulars"],
    }
    machine = await acting.post(f"{unit.path}/representatives", body, expect=201)

    await office.chair(unit).post(removal_of(deputy))

    problem = await acting.post(f"{unit.path}/representatives", body, expect=403)
    assert problem["code"] == "no_mandate"
    await acting.post(f"{unit.path}/withdrawal", {}, expect=403)
    assert (await acting.get(unit.path))["details"] is None
    await assert_a_mandate_outlasts_the_person_who_granted_it(office, unit, machine)


async def test_representative_can_act_only_within_its_scopes(office: MembershipOffice) -> None:
    """Appointing representatives and withdrawing need the scope ``all``."""
    unit = await office.member()
    await appoint(office, unit, "voter", "vote")
    voter = office.acting_for(unit, "voter")
    seen = await voter.get(unit.path)
    assert (seen["details"] is not None, seen["allowed_actions"]) == (True, [])
    for path in ("representatives", "withdrawal"):
        assert (await voter.post(f"{unit.path}/{path}", {}, expect=403))["code"] == "no_mandate"


async def test_last_representative_with_full_scope_cannot_be_removed(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    (chair,) = (await office.chair(unit).get(f"{unit.path}/representatives"))["items"]
    assert chair["allowed_actions"] == []
    problem = await office.chair(unit).post(removal_of(chair), expect=409)
    assert problem["code"] == "last_full_mandate"
    await appoint(office, unit, "deputy", "all")
    await office.chair(unit).post(removal_of(chair))
    await office.chair(unit).get(f"{unit.path}/representatives", expect=403)


async def test_new_legal_representative_replaces_the_former_one(office: MembershipOffice) -> None:
    unit = await office.member()
    await hand_over(office, unit, "successor")
    await office.chair(unit).get(f"{unit.path}/representatives", expect=403)
    shown = await office.acting_for(unit, "successor").get(f"{unit.path}/representatives")
    assert [(r["subject"]["sub"], r["status"]) for r in shown["items"]] == [
        (unit.chair, "ended"),
        ("successor", "valid"),
    ]


async def test_entrusted_agent_cannot_replace_or_remove_the_legal_representative(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    await appoint(office, unit, "agent", "all")
    agent = office.acting_for(unit, "agent")
    listed = (await agent.get(f"{unit.path}/representatives"))["items"]
    (chair,) = [mandate for mandate in listed if mandate["subject"]["sub"] == unit.chair]

    assert chair["allowed_actions"] == []
    removal = await agent.post(removal_of(chair), expect=403)
    assert removal["code"] == "not_the_legal_representative"

    body = {"kind": "legal_representative", "name": "李敏", "scopes": ["all"]}
    takeover = await agent.post(f"{unit.path}/invitations", body, expect=403)
    assert takeover["code"] == "not_the_legal_representative"

    assert (await office.chair(unit).get(path_of(chair)))["status"] == "valid"


async def test_former_legal_representative_can_act_until_the_successor_starts(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    later = await schedule_handover(office, unit, "successor", await office.now() + 3 * DAY)
    assert later["status"] == "not_yet_valid"
    successor = office.acting_for(unit, "successor")
    await office.chair(unit).get(f"{unit.path}/representatives")
    await successor.get(f"{unit.path}/representatives", expect=403)
    await office.advance(4 * DAY)
    await office.chair(unit).get(f"{unit.path}/representatives", expect=403)
    await successor.get(f"{unit.path}/representatives")


async def test_mandate_ends_at_valid_until(office: MembershipOffice) -> None:
    unit = await office.member()
    until = (await office.now() + DAY).isoformat(timespec="seconds")
    await appoint(office, unit, "deputy", "all", valid_until=until)
    deputy = office.acting_for(unit, "deputy")
    await deputy.get(f"{unit.path}/representatives")
    await office.advance(DAY)
    await deputy.get(f"{unit.path}/representatives", expect=403)


async def test_mandate_starts_now_at_the_earliest(office: MembershipOffice) -> None:
    unit = await office.member()
    before = (await office.now() - DAY).isoformat(timespec="seconds")
    await appoint(office, unit, "deputy", valid_from=before)
    appointed = (await office.published_events(RepresentativeAppointed))[-1].data
    assert appointed["valid_from"] == appointed["recorded_at"]
    refused = await appoint(
        office, unit, "other", valid_from=before, valid_until=before, expect=422
    )
    assert refused["code"] == "mandate_term_not_valid"


@pytest.mark.parametrize(
    ("kind", "scopes"), [("machine", ["all"]), ("legal_representative", ["vote"])]
)
async def test_scopes_must_fit_the_kind_of_mandate(
    office: MembershipOffice, kind: str, scopes: Scopes
) -> None:
    """A machine can only have ``circulars``, a legal representative only ``all``."""
    unit = await office.member()
    body = {"kind": kind, "name": "李敏", "scopes": scopes}
    problem = await office.chair(unit).post(f"{unit.path}/invitations", body, expect=422)
    assert problem["code"] == "scopes_not_of_kind"


async def test_machine_can_read_the_member_but_not_act_for_it(office: MembershipOffice) -> None:
    unit = await office.member()
    machine = await appoint(office, unit, "robot", kind="machine")
    assert (machine["kind"], machine["scopes"]) == ("machine", ["circulars"])
    robot = office.acting_for(unit, "robot")
    assert (await robot.get(unit.path))["allowed_actions"] == []
    await robot.post(f"{unit.path}/withdrawal", {}, expect=403)


async def test_person_can_have_only_one_mandate_of_a_member(office: MembershipOffice) -> None:
    unit = await office.member()
    await appoint(office, unit, "deputy")
    problem = await appoint(office, unit, "deputy", "vote", expect=409)
    assert problem["code"] == "subject_has_mandate"


async def test_mandate_does_not_allow_acting_for_another_member(office: MembershipOffice) -> None:
    unit, other = await office.member(), await office.member()
    for claimed in (None, unit.member_id, other.member_id):
        impostor = office.app.as_(unit.chair, member=claimed)
        elsewhere = await impostor.post(f"{other.path}/withdrawal", {}, expect=403)
        assert elsewhere["code"] == "no_mandate"
    both = office.app.as_(unit.chair, Role.REGISTRAR, member=unit.member_id)
    refused = await both.post(f"{unit.path}/withdrawal", {}, expect=403)
    assert refused["code"] == "role_missing"


async def test_mandate_of_another_member_is_not_found(office: MembershipOffice) -> None:
    unit, other = await office.member(), await office.member()
    (theirs,) = (await office.chair(other).get(f"{other.path}/representatives"))["items"]
    path = f"{unit.path}/representatives/{theirs['id']}"
    assert (await office.chair(unit).get(path, expect=404))["code"] == "mandate_unknown"
    problem = await office.chair(unit).post(f"{path}/removal", expect=404)
    assert problem["code"] == "mandate_unknown"


async def test_list_of_representatives_is_paginated_and_not_public(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    for n in range(4):
        await appoint(office, unit, f"deputy {n}")
    path = f"{unit.path}/representatives"
    first = await office.registrar.get(f"{path}?limit=3")
    rest = await office.registrar.get(f"{path}?limit=3&cursor={first['next_cursor']}")
    assert len(first["items"] + rest["items"]) == 5
    assert all(item["allowed_actions"] == ["revocation"] for item in first["items"])
    await office.public.get(path, expect=401)
    assert (await office.app.as_("stranger", member=unit.member_id).get(path, expect=403))[
        "code"
    ] == "no_mandate"


async def test_appointment_with_an_old_version_of_the_member_is_refused(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    stale = {"If-Match": '"1-full"'}
    body = {"kind": "machine", "name": "r", "subject": {"sub": "r"}, "scopes": ["circulars"]}
    problem = await office.chair(unit).post(
        f"{unit.path}/representatives", body, headers=stale, expect=412
    )
    assert facts(problem) == ("outdated",)


async def test_the_register_names_the_new_legal_representative(office: MembershipOffice) -> None:
    unit = await office.member()
    await hand_over(office, unit, "wang", "王伟")
    assert (await office.read(unit))["contact"]["legal_representative"] == "王伟"
    history = await office.public.get(f"{unit.path}/history")
    assert len(history["names"]) == 1, "the public sees no change"


async def test_other_mandates_do_not_change_the_legal_representatives_name(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    shown, body = await office.read(unit), {"legal_representative": "张垒"}
    await office.registrar.request("PATCH", unit.path, body, headers=if_match(shown), expect=200)
    await appoint(office, unit, "deputy")
    assert (await office.read(unit))["contact"]["legal_representative"] == "张垒"
