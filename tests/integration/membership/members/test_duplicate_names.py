"""A name that another unit has must be confirmed, because a company registered twice would have two votes."""

import re

import pytest

from deploy.demo.caller import if_match
from shared.contracts.membership import MemberChangeDeclared
from shared.kernel.actor import Role
from tests.support.membership.member_changes import change_particulars
from tests.support.membership.member_lists import (
    export_members,
    import_results,
    member_list_csv,
    problems_by_line,
    to_csv,
)
from tests.support.membership.office import DAY, Json, MembershipOffice, an_application, facts
from tests.support.membership.representatives import hand_over
from tests.support.pages.html_form import HtmlForm

NAME, RESPELLED = "华云（北京）科技有限公司", "華雲(北京) 科技有限公司"
CONFIRMED = {"name_confirmed": True}


@pytest.mark.slow
async def test_application_with_a_duplicate_name_is_approved_only_if_confirmed(
    office: MembershipOffice,
) -> None:
    first, second = await office.member(office.unit(NAME)), office.unit(RESPELLED)
    application = await office.apply(second)
    problem = await office.handle(application, "approval", expect=409)
    assert facts(problem, "identifier") == ("name_taken", first.identifier)
    assert problem["errors"][0]["pointer"] == "/name_confirmed"
    await office.sign(second, await office.handle(application, "approval", CONFIRMED))
    again = await change_particulars(
        office, first, legal_name_zh=NAME, contact_email="b@unit.example"
    )
    assert again.status_code == 200, "a form sends the name with every change"


@pytest.mark.slow
async def test_an_approval_refuses_an_unknown_field(office: MembershipOffice) -> None:
    application = await office.apply(office.unit())

    path = f"/v1/applications/{application['id']}/approval"
    body = {"reason": "材料齐全。"}
    refusal = await office.registrar.post(path, body, headers={"If-Match": "*"}, expect=422)

    assert refusal["code"] == "invalid_request"


@pytest.mark.slow
async def test_page_shows_the_confirmation_checkbox_only_after_a_name_conflict(
    office: MembershipOffice,
) -> None:
    first = await office.member(office.unit(NAME))
    application = await office.apply(office.unit(NAME))
    page = f"/en/applications/{application['id']}/approval"
    async with office.portal_client("registrar", Role.REGISTRAR) as registrar:
        form = HtmlForm(await registrar.get(page))
        assert "name_confirmed" not in form.names
        asked = await registrar.post(**form.request({}))
        assert (
            f"The organization with the identifier {first.identifier} has this name" in asked.text
        )
        assert (await registrar.post(**HtmlForm(asked).request(CONFIRMED))).status_code == 303


@pytest.mark.slow
async def test_name_is_reserved_by_an_approved_applicant_but_not_by_a_former_member(
    office: MembershipOffice,
) -> None:
    await office.withdraw(await office.member(office.unit(NAME)))
    await office.approved(office.unit(NAME))
    await office.handle(await office.apply(office.unit(NAME)), "approval", expect=409)


@pytest.mark.slow
async def test_rename_to_a_duplicate_name_needs_confirmation_and_notifies_registrars(
    office: MembershipOffice,
) -> None:
    famous, unit = await office.member(office.unit(NAME)), await office.member()

    refused = await change_particulars(office, unit, legal_name_zh=NAME)
    assert facts(refused.json(), "identifier") == ("name_taken", famous.identifier)
    assert await office.published_events(MemberChangeDeclared) == []

    await change_particulars(
        office, unit, legal_name_zh=NAME, legal_representative="王强", **CONFIRMED
    )

    (published,) = await office.published_events(MemberChangeDeclared)
    assert published.data["legal_name_zh"] == unit.name
    assert published.data["namesake"] == famous.identifier
    assert published.data["changes"] == [
        {"field": "legal_name_zh", "old": unit.name, "new": NAME},
        {"field": "legal_representative", "old": "张磊", "new": "王强"},
    ]


@pytest.mark.parametrize("english", ["Huaxing Ltd.", "N/A"])
@pytest.mark.slow
async def test_different_companies_can_have_the_same_english_name(
    office: MembershipOffice, english: str
) -> None:
    listed = member_list_csv(office.unit("华兴公司"), office.unit("华星公司")).decode()
    file, count = re.subn(r"Unit \d+ Ltd\.", english, listed)
    assert count == 2
    assert (await office.import_file(file.encode()))["status"] == "done"

    applicant = office.unit("华行公司")
    body = an_application(applicant)
    body["particulars"]["legal_name_en"] = english
    application = await office.app.as_(applicant.liaison).post("/v1/applications", body, expect=201)
    assert (await office.handle(application, "approval"))["status"] == "approved"
    assert (
        await change_particulars(office, await office.member(), legal_name_en=english)
    ).status_code == 200


@pytest.mark.slow
async def test_only_registrars_learn_of_a_name_that_another_unit_plans(
    office: MembershipOffice,
) -> None:
    planning, unit, third = [await office.member() for _ in range(3)]
    later = f"{await office.today() + 30 * DAY}"
    await change_particulars(office, planning, legal_name_zh=NAME, valid_from=later)

    # A registrar is warned of the planned name.
    headers = if_match(await office.read(third))
    await office.registrar.request(
        "PATCH", third.path, {"legal_name_zh": NAME}, headers=headers, expect=409
    )

    # A member is not warned, but the notice to the registrars names the other unit.
    assert (await change_particulars(office, unit, legal_name_zh=NAME)).status_code == 200
    *_, published = await office.published_events(MemberChangeDeclared)
    assert published.data["namesake"] == planning.identifier


@pytest.mark.slow
async def test_name_that_a_member_has_given_up_needs_no_confirmation(
    office: MembershipOffice,
) -> None:
    unit, third = await office.member(), await office.member()
    (await change_particulars(office, unit, legal_name_zh=NAME)).raise_for_status()

    renamed = await change_particulars(office, third, legal_name_zh=unit.name)

    assert renamed.status_code == 200


async def assert_each_duplicate_is_refused_with_its_source(
    office: MembershipOffice, job: Json
) -> None:
    assert await problems_by_line(office, job) == {
        2: ["legal_name_zh: another unit has this name"],
        3: [],
        4: ["legal_name_zh: the unit on line 3 has this name"],
    }
    assert "第 3 行" in (await import_results(office, job))[2]["reasons"][0]["zh"]


def with_column(file: bytes, header: str, values: list[str]) -> bytes:
    lines = zip(file.decode().splitlines(), [header, *values], strict=True)
    return "\n".join(map(",".join, lines)).encode()


async def test_import_needs_confirmation_for_the_name_of_a_member_or_an_earlier_row(
    office: MembershipOffice,
) -> None:
    await office.member(office.unit(NAME))
    file = member_list_csv(office.unit(RESPELLED), office.unit("甲公司"), office.unit("甲 公司"))
    confirmed = with_column(file, "确认名称", [RESPELLED, "", "甲公司"])  # "confirm name"

    await assert_each_duplicate_is_refused_with_its_source(office, await office.import_file(file))

    job = await office.import_file(confirmed)
    assert job["status"] == "done"
    assert job["left_out"] == [], "the column is recognized"


@pytest.mark.slow
async def test_bulk_update_checks_only_changed_names_for_duplicates(
    office: MembershipOffice,
) -> None:
    await office.member(office.unit(NAME))
    await office.member()
    rows = await export_members(office)
    rows[1]["legal_name_zh"] = NAME
    job = await office.import_file(to_csv(rows), has_changes=True)
    assert await problems_by_line(office, job) == {3: ["legal_name_zh: another unit has this name"]}
    rows[0]["name_confirmed"], rows[1]["name_confirmed"] = "", NAME
    assert (await office.import_file(to_csv(rows), has_changes=True))["status"] == "done"
    again = await office.import_file(to_csv(await export_members(office)), has_changes=True)
    assert again["status"] == "done"


@pytest.mark.slow
async def test_registrars_are_notified_of_changes_that_a_member_makes_itself(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    today = await office.today()

    await office.withdraw(unit, today + 9 * DAY)
    await office.chair(unit).request("DELETE", f"{unit.path}/withdrawal", expect=200)
    await hand_over(office, unit, "w")

    published = [event.data for event in await office.published_events(MemberChangeDeclared)]
    assert [(change["act"], change["effective_on"], change["changes"]) for change in published] == [
        ("withdrawal", f"{today + 9 * DAY}", []),
        ("withdrawal_retraction", f"{today}", []),
        (
            "particulars",
            f"{today}",
            [{"field": "legal_representative", "old": "张磊", "new": "王强"}],
        ),
    ]


@pytest.mark.slow
async def test_registrars_are_not_notified_of_their_own_changes_or_of_new_contact_details(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    headers = if_match(await office.read(unit))

    body = {"legal_name_zh": NAME}
    await office.registrar.request("PATCH", unit.path, body, headers=headers, expect=200)
    await change_particulars(office, unit, contact_email="b@unit.example")

    assert await office.published_events(MemberChangeDeclared) == []
