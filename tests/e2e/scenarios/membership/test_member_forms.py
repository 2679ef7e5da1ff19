"""The forms on a member's page, over HTTP."""

from datetime import date, timedelta
from typing import Any

import pytest

from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient, text_of
from tests.support.scenario import association

pytestmark = pytest.mark.asyncio(loop_scope="module")

OPTIONAL_DETAILS = {
    "contact_phone": "010-12345678",
    "group": "云川集团",
    "contact_person": "王芳",
    "postal_address": "示例路1号\n100080",
}
NOTE_FIELDS = ("contact_person", "postal_address", "function", "remark")


@pytest.fixture
def registrar(suite: Suite) -> PortalClient:
    return PortalClient(suite, "first", Role.REGISTRAR)


async def new_member(suite: Suite) -> tuple[PortalClient, str]:
    """Return a client for the legal representative of a new member, and the path of the member's page."""
    async with association(suite, 1) as scenario:
        (id,) = scenario.units
    return PortalClient.of_unit(suite, id), f"/members/{id}"


async def details_of(reader: PortalClient, path: str) -> dict[str, Any]:
    member = await reader.api.get(f"/v1{path}")
    return {**member, **member["contact"], **member["extras"]}


async def in_days(reader: PortalClient, days: int) -> date:
    return date.fromisoformat((await reader.api.get("/v1/register"))["as_of"]) + timedelta(days)


async def test_clearing_an_optional_detail_clears_it_and_nothing_else(suite: Suite) -> None:
    own, path = await new_member(suite)
    await own.complete(f"{path}/change", OPTIONAL_DETAILS)
    expected: dict[str, str | None] = dict(OPTIONAL_DETAILS)
    for name in OPTIONAL_DETAILS:
        assert (await details_of(own, path)).items() >= expected.items()
        assert "saved" in await own.complete(f"{path}/change", {name: ""})
        expected[name] = None
    assert (await details_of(own, path)).items() >= expected.items()


async def member_with_notes(suite: Suite, registrar: PortalClient) -> tuple[str, dict[str, Any]]:
    """Return the page of a new member and its notes: all the standard fields, and three other columns."""
    _, path = await new_member(suite)
    others = [{"column": column, "text": "1"} for column in ("传真", "微信", "邮编")]
    body = {**dict.fromkeys(NOTE_FIELDS, "甲\n乙"), "others": others}
    any_version = {"If-Match": "*"}
    await registrar.api.request("PUT", f"/v1{path}/extras", body, headers=any_version, expect=200)
    return path, body


async def test_saving_the_notes_unedited_changes_nothing(
    suite: Suite, registrar: PortalClient
) -> None:
    path, body = await member_with_notes(suite, registrar)

    await registrar.complete(f"{path}/extras")

    assert (await registrar.api.get(f"/v1{path}"))["extras"] == body


async def test_clearing_the_notes_deletes_them(suite: Suite, registrar: PortalClient) -> None:
    """Of the three other columns, the first is removed with its button and the second is emptied."""
    path, body = await member_with_notes(suite, registrar)
    others = body["others"]

    shorter = HtmlForm(await registrar.submit(f"{path}/extras", {"remove": "others-0"}))
    row = next(name for name, value in shorter.values.items() if value == ["微信"])
    cleared = dict.fromkeys([*NOTE_FIELDS, row.replace("column", "text")], "")
    await registrar.follow(await registrar.send(shorter, cleared))

    extras = (await registrar.api.get(f"/v1{path}"))["extras"]
    assert extras == {**dict.fromkeys(NOTE_FIELDS), "others": others[2:]}


async def test_a_refused_change_marks_the_field_and_keeps_the_input(suite: Suite) -> None:
    own, path = await new_member(suite)
    for name, value in (("contact_phone", "找王芳"), ("contact_email", "")):
        refused = await own.submit(f"{path}/change", {name: value, "group": "云川集团"})
        form = HtmlForm(refused)
        assert (refused.status_code, form.invalid) == (422, {name})
        assert form.values["group"] == ["云川集团"]


async def test_a_form_that_was_open_meanwhile_undoes_no_other_change(
    suite: Suite, registrar: PortalClient
) -> None:
    own, path = await new_member(suite)
    form = await own.open_form(f"{path}/change")
    await registrar.complete(f"{path}/change", {"contact_phone": "010-12345678"})
    outdated = await own.send(form, {"contact_person": "王芳"})
    assert outdated.status_code == 412
    await own.follow(await own.send(HtmlForm(outdated)))
    details = await details_of(own, path)
    assert (details["contact_phone"], details["contact_person"]) == ("010-12345678", "王芳")


async def test_a_scheduled_name_is_shown_only_to_the_member_and_can_be_cancelled(
    suite: Suite,
) -> None:
    own, path = await new_member(suite)
    later = {"valid_from": str(await in_days(own, 20))}
    page = await own.complete(f"{path}/change", {"legal_name_zh": "云川新名有限公司", **later})
    assert "Name changed Not yet in effect" in page
    assert "云川新名" not in await PortalClient(suite).text(path)
    assert "云川新名" not in await own.complete(f"{path}/change", later)


async def test_another_members_name_must_be_confirmed(
    suite: Suite, registrar: PortalClient
) -> None:
    (_, path), (_, other) = await new_member(suite), await new_member(suite)
    name = (await details_of(registrar, other))["legal_name_zh"]
    assert "name_confirmed" not in (await registrar.open_form(f"{path}/change")).names
    refused = await registrar.submit(f"{path}/change", {"legal_name_zh": name})
    await registrar.follow(await registrar.send(HtmlForm(refused), {"name_confirmed": True}))
    assert (await details_of(registrar, path))["legal_name_zh"] == name


async def test_an_expiring_authorization_is_extended_without_a_gap(suite: Suite) -> None:
    own, path = await new_member(suite)
    last_day = await in_days(own, 10)
    person = {"name": "李敏", "account": "li", "scopes": ["vote"], "valid_until": str(last_day)}
    page = await own.complete(f"{path}/representatives", person)
    assert f"Valid through {last_day.day} {last_day:%B %Y}" in page
    *_, expiring = await own.api.list_all(f"/v1{path}/representatives")
    form = f"{path}/representatives/{expiring['id']}/edit"
    assert form in await own.html(path)
    await own.complete(form, {"valid_until": ""})
    *_, renewed = await own.api.list_all(f"/v1{path}/representatives")
    assert (renewed["status"], renewed["valid_until"]) == ("valid", None)
    assert (renewed["subject"], renewed["scopes"]) == (expiring["subject"], ["vote"])


async def extended_colleague(own: PortalClient, path: str) -> str:
    """Appoint Wang for ten days and extend her for ten more. Return the path of her current authorization."""
    ends = [f"{await in_days(own, days)}T00:00:00+08:00" for days in (10, 20)]
    body = {"kind": "entrusted", "name": "王芳", "subject": {"sub": "fang"}, "scopes": ["vote"]}
    people = f"/v1{path}/representatives"
    current = await own.api.post(people, {**body, "valid_until": ends[0]}, expect=201)
    await own.api.post(people, {**body, "valid_from": ends[0], "valid_until": ends[1]}, expect=201)
    return f"{path}/representatives/{current['id']}"


async def test_an_extended_colleague_is_shown_once(suite: Suite) -> None:
    own, path = await new_member(suite)
    await extended_colleague(own, path)

    page = await own.text(path)

    assert page.count("Account: fang") == 1
    assert "Cancel this authorization" in page


async def test_the_removal_says_that_the_extension_ends_too(suite: Suite) -> None:
    own, path = await new_member(suite)
    colleague = await extended_colleague(own, path)

    assert "later authorizations shown above end too" in await own.text(f"{colleague}/removal")


async def test_one_more_permission_keeps_the_last_day_and_one_row(suite: Suite) -> None:
    own, path = await new_member(suite)
    colleague = await extended_colleague(own, path)

    page = await own.complete(f"{colleague}/edit", {"scopes": ["vote", "cases"]})

    *_, extension, edited = await own.api.list_all(f"/v1{path}/representatives")
    assert (edited["scopes"], edited["valid_until"]) == (
        ["cases", "vote"],
        extension["valid_until"],
    )
    assert page.count("Account: fang") == 1
    assert "Former representatives" not in page


async def test_a_colleague_is_told_her_last_day_when_she_invites_for_longer(suite: Suite) -> None:
    own, path = await new_member(suite)
    last_day = str(await in_days(own, 10))
    person = {"name": "韩雪", "account": "han", "kind": "all", "valid_until": last_day}
    await own.complete(f"{path}/representatives", person)
    colleague = PortalClient(suite, "han", member=path.rpartition("/")[2])

    refused = await colleague.submit(f"{path}/invitations", {"name": "赵新", "kind": "all"})

    assert f"must end by {last_day}" in text_of(refused)


async def test_adding_by_account_offers_no_handover(suite: Suite) -> None:
    own, path = await new_member(suite)

    assert "Take over as legal representative" not in await own.text(f"{path}/representatives")


async def test_a_colleague_is_offered_only_what_the_authorization_covers(suite: Suite) -> None:
    own, path = await new_member(suite)
    id = path.rpartition("/")[2]
    voter = {"name": "王芳", "account": "voter", "scopes": ["vote"]}
    deputy = {"name": "韩雪", "account": "all", "kind": "all"}
    for colleague in (voter, deputy):
        await own.complete(f"{path}/representatives", colleague)

    page = await PortalClient(suite, "voter", member=id).text(path)

    assert "Contact e-mail" in page
    get_any_certificate, leave_the_convention = "Get a", "Leave the"
    withheld = ("Edit details", deputy["name"], get_any_certificate, leave_the_convention)
    assert not any(text in page for text in withheld)


async def test_only_the_legal_representative_can_invite_a_successor(suite: Suite) -> None:
    own, path = await new_member(suite)
    id = path.rpartition("/")[2]
    await own.complete(f"{path}/representatives", {"name": "韩雪", "account": "all", "kind": "all"})
    handover, form = "Take over as legal representative", f"{path}/invitations"

    assert handover in await own.text(form)
    assert handover not in await PortalClient(suite, "all", member=id).text(form)


async def test_an_invitation_without_permissions_is_refused(suite: Suite) -> None:
    own, path = await new_member(suite)

    refused = await own.submit(f"{path}/invitations", {"name": "赵新"})

    assert "Permissions: Choose at least one option." in text_of(refused)


async def test_a_new_legal_representative_reviews_only_the_member_acted_for(suite: Suite) -> None:
    (own, path), (other, other_path) = await new_member(suite), await new_member(suite)
    successor = {"name": "赵新", "kind": "legal_representative", "scopes": ["all"]}
    invitation = await own.api.post(f"/v1{path}/invitations", successor, expect=201)
    await PortalClient(suite, "zhao").api.post("/v1/claims", {"code": invitation["code"]}, 201)
    colleague = {"name": "赵新", "account": "zhao", "kind": "all"}
    await other.complete(f"{other_path}/representatives", colleague)
    elsewhere = PortalClient(suite, "zhao", member=other_path.rpartition("/")[2])
    page = await elsewhere.html(f"{path}/takeover")
    assert "First switch to" in page
    assert "<form" not in page


@pytest.mark.parametrize("action", ["change", "extras", "withdrawal", "merger", "certificates"])
async def test_the_secretary_is_shown_no_form_that_would_be_refused(
    suite: Suite, action: str
) -> None:
    secretary = PortalClient(suite, "secretary", Role.SECRETARY)
    members = (await secretary.api.get("/v1/members"))["items"]
    path = f"/members/{members[0]['id']}" if members else (await new_member(suite))[1]
    assert f"{path}/{action}" not in await secretary.html(path)
    assert (await secretary.get_page(f"{path}/{action}")).status_code == 403
