"""Inviting members' contact addresses, and seeing who has signed in."""

from dataclasses import replace

import pytest

from deploy.demo.caller import Caller, path_of
from shared.contracts.membership import ApplicationAdvanced
from shared.contracts.membership_systems import PersonLeft
from shared.stores.approvals.pending import BRIEF_ENTRIES
from tests.support.membership.contact_invitations import (
    FIRST,
    INVITATIONS,
    invite,
    office,
    second,
    service,
)
from tests.support.membership.office import (
    Json,
    MembershipOffice,
    Unit,
    an_application,
    particulars_of,
)

__all__ = ["office", "service"]


async def imported(office: MembershipOffice, *addresses: str) -> list[Unit]:
    units = [office.unit() for _ in addresses]
    rows = (f"{u.name},{u.identifier},{a}\n" for u, a in zip(units, addresses, strict=True))
    job = await office.import_file(
        ("单位名称,统一社会信用代码,联系邮箱\n" + "".join(rows)).encode(),
        query="&with_extras=true&answer=no_date=include",
    )
    assert job["status"] == "done"
    ids = {one["legal_name_zh"]: one["member_id"] for one in await access(office)}
    return [replace(unit, member_id=ids[unit.name]) for unit in units]


async def access(office: MembershipOffice, query: str = "") -> list[Json]:
    return (await office.registrar.get(f"/v1/member-access{query}"))["items"]


async def scopes_of(office: MembershipOffice, address: str) -> list[list[str]]:
    return [one["scopes"] for one in (await office.app.as_(address).get("/v1/me"))["mandates"]]


async def claim_without_signing_in(office: MembershipOffice, unit: Unit) -> Caller:
    """Give the member a legal representative, whose first sign-in is not recorded yet."""
    code = await office.registrar.post(f"{unit.path}/claim-code", expect=201)
    await second(office).post(f"/v1/claim-codes/{code['batch_id']}/release")
    chair = office.app.as_(unit.chair)
    await chair.post("/v1/claims", {"code": code["code"], "name": "张磊"}, 201)
    return chair


async def claim(office: MembershipOffice, unit: Unit) -> Caller:
    """Give the member a legal representative, who signs in."""
    chair = await claim_without_signing_in(office, unit)
    await chair.request("POST", "/v1/me/sign-in", expect=204)
    return chair


async def assert_the_preview_lists_both_addresses(office: MembershipOffice) -> None:
    preview = await access(office, "?can_be_invited=true")
    assert [one["contact_email"] for one in preview] == ["Info@a.example", "info@b.example"]


async def assert_an_invitation_gives_circulars_only_and_needs_a_second_registrar(
    office: MembershipOffice,
) -> None:
    waiting = await office.registrar.post(INVITATIONS, {}, 202)
    assert [one["new"] for one in waiting["changes"]] == ["Info@a.example", "info@b.example"]
    assert await scopes_of(office, "info@a.example") == []

    await office.registrar.approve(waiting, expect=403)  # the author cannot approve
    await second(office).approve(waiting)
    assert await scopes_of(office, "info@a.example") == [["circulars"]]


async def assert_the_overview_shows_who_has_signed_in(
    office: MembershipOffice, used: Unit, idle: Unit
) -> None:
    (shown,) = await access(office, "?status=signed_in")
    assert (shown["member_id"], shown["has_full_rights"]) == (used.member_id, False)
    assert shown["first_used_on"] == (await office.today()).isoformat()
    assert [one["member_id"] for one in await access(office, "?status=invited")] == [idle.member_id]
    assert await office.registrar.get("/v1/member-access/summary") == {
        "signed_in": 1,
        "invited": 1,
        "no_access": 0,
        "can_be_invited": 0,
        "unreachable": 0,
        "without_full_rights": 2,
    }


async def assert_nobody_is_invited_twice(office: MembershipOffice) -> None:
    assert (await office.registrar.post(INVITATIONS, {}, 409))["code"] == "nobody_to_invite"


async def test_invited_contacts_are_tracked_from_the_invitation_to_their_first_sign_in(
    office: MembershipOffice,
):
    used, idle = await imported(office, "Info@a.example", "info@b.example")

    await assert_the_preview_lists_both_addresses(office)

    await assert_an_invitation_gives_circulars_only_and_needs_a_second_registrar(office)

    await office.app.as_("info@a.example").request("POST", "/v1/me/sign-in", expect=204)
    await assert_the_overview_shows_who_has_signed_in(office, used, idle)
    await assert_nobody_is_invited_twice(office)


async def test_members_that_must_not_be_invited_are_left_out_with_the_reason(
    office: MembershipOffice,
):
    *_, managed, _open = await imported(office, "", FIRST, "info@c.example", "info@d.example")
    await claim(office, managed)

    reasons = [one["not_invitable_because"] for one in await access(office)]

    assert reasons == ["no_address", "officer", "manages_itself", None]
    assert (await office.registrar.get("/v1/member-access/summary"))["unreachable"] == 2
    waiting = await office.registrar.post(INVITATIONS, {}, 202)
    assert [one["new"] for one in waiting["changes"]] == ["info@d.example"]
    await office.registrar.post(INVITATIONS, {"member_id": managed.member_id}, 409)


@pytest.mark.slow
async def test_a_member_can_be_invited_if_only_a_person_with_limited_permissions_has_signed_in(
    office: MembershipOffice,
):
    (unit,) = await imported(office, "info@a.example")
    chair = await claim_without_signing_in(office, unit)
    offer = {"kind": "entrusted", "name": "李敏", "scopes": ["vote"]}
    invitation = await chair.post(f"{unit.path}/invitations", offer, 201)
    voter = office.app.as_("voter@a.example")
    await voter.post("/v1/claims", {"code": invitation["code"]}, 201)

    await voter.request("POST", "/v1/me/sign-in", expect=204)

    (shown,) = await access(office)
    assert (shown["status"], shown["not_invitable_because"]) == ("signed_in", None)


async def test_an_approval_does_not_cover_an_address_that_was_changed_afterwards(
    office: MembershipOffice,
):
    (unit,) = await imported(office, "info@a.example")
    waiting = await office.registrar.post(INVITATIONS, {}, 202)
    await change_address(office, unit, "own@private.example")

    assert (await second(office).approve(waiting, expect=409))["code"] == "changed_since"
    assert await scopes_of(office, "own@private.example") == []


async def change_address(office: MembershipOffice, unit: Unit, address: str) -> None:
    body, headers = {"contact_email": address}, {"If-Match": "*"}
    await office.registrar.request("PATCH", unit.path, body, headers=headers, expect=200)


async def test_a_replaced_address_loses_its_mandate_and_returns_only_if_named(
    office: MembershipOffice,
):
    (unit,) = await imported(office, "old@a.example")
    await invite(office)

    await change_address(office, unit, "new@a.example")
    assert await scopes_of(office, "old@a.example") == []
    assert await scopes_of(office, "new@a.example") == []
    assert len(await access(office, "?can_be_invited=true")) == 1

    await change_address(office, unit, "old@a.example")
    await office.registrar.post(INVITATIONS, {}, 409)
    await invite(office, member_id=unit.member_id)
    assert await scopes_of(office, "old@a.example") == [["circulars"]]


async def test_a_replaced_address_has_left_so_that_its_webhooks_stop(office: MembershipOffice):
    (unit,) = await imported(office, "old@a.example")
    await invite(office)

    await change_address(office, unit, "new@a.example")

    (departure,) = await office.published_events(PersonLeft)
    assert departure.data["member_id"] == unit.member_id


async def test_the_member_can_give_its_contact_more_permissions_which_then_stay(
    office: MembershipOffice,
):
    (unit,) = await imported(office, "info@a.example")
    await invite(office)
    chair = await claim(office, unit)
    offer = {"kind": "entrusted", "name": "李敏", "scopes": ["all"]}
    invitation = await chair.post(f"{unit.path}/invitations", offer, 201)

    await office.app.as_("info@a.example").post("/v1/claims", {"code": invitation["code"]}, 201)
    await change_address(office, unit, "new@a.example")

    assert await scopes_of(office, "info@a.example") == [["all"]]


async def test_an_applicant_who_signs_in_by_email_is_told_of_the_decision(office: MembershipOffice):
    unit = office.unit()
    body = an_application(unit, particulars=particulars_of(unit, contact_email="boss@a.example"))
    application = await office.app.as_("clerk@a.example").post("/v1/applications", body, 201)

    refusal = {"ground": "not_a_practitioner", "reasons": "经营范围不符。"}
    await office.handle(await office.registrar.get(path_of(application)), "refusal", refusal)

    told = [event.data["email"] for event in await office.published_events(ApplicationAdvanced)]
    assert told == ["boss@a.example", "clerk@a.example"]


async def test_a_brief_list_of_requests_does_not_repeat_every_invited_member(
    office: MembershipOffice,
):
    *_, last = await imported(office, *(f"info@{n}.example" for n in range(BRIEF_ENTRIES + 2)))
    await office.registrar.post(INVITATIONS, {}, 202)
    path = f"/v1/membership-pending-acts?waiting=true&about=members/{last.member_id}"

    (whole,) = (await second(office).get(path))["items"]
    (brief,) = (await second(office).get(f"{path}&brief=true"))["items"]

    assert len(whole["changes"]) == BRIEF_ENTRIES + 2
    assert brief == whole | {name: whole[name][:BRIEF_ENTRIES] for name in ("changes", "about")}
