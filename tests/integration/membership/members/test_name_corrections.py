"""A registrar's correction of a misspelled name is not published as a renaming."""

from typing import Any

import pytest

from deploy.demo.caller import Caller
from shared.contracts.membership import MemberParticularsChanged
from tests.support.membership.office import DAY, MembershipOffice, Unit

CORRECTION = {"legal_name_zh": "星河公司", "is_name_correction": True}


async def change(caller: Caller, unit: Unit, *, expect: int = 200, **body: Any) -> None:
    await caller.request("PATCH", unit.path, body, headers={"If-Match": "*"}, expect=expect)


async def public_names(office: MembershipOffice, unit: Unit) -> list[tuple[str, bool]]:
    history = await office.public.get(f"{unit.path}/history")
    return [(entry["legal_name_zh"], entry["is_name_correction"]) for entry in history["names"]]


async def assert_the_bulletin_marks_the_correction(office: MembershipOffice) -> None:
    bulletin = await office.public.get("/v1/bulletins/1")
    assert (bulletin["renamed_count"], bulletin["name_corrections_count"]) == (2, 1)
    assert [
        (line["kind"], line["former_name_zh"], line["is_name_correction"])
        for line in bulletin["movements"][1:]
    ] == [("renamed", "星何公司", True), ("renamed", "星河公司", False)]


async def assert_the_mark_is_not_in_the_hashed_event(office: MembershipOffice) -> None:
    hashed_correction, hashed_renaming = await office.published_events(MemberParticularsChanged)
    assert "is_name_correction" not in hashed_correction.data
    assert hashed_correction.data.keys() == hashed_renaming.data.keys()


async def test_a_correction_is_published_as_such_with_the_earlier_name(
    office: MembershipOffice,
) -> None:
    unit = await office.member(office.unit("星何公司"))
    await change(office.registrar, unit, **CORRECTION)
    await change(office.chair(unit), unit, legal_name_zh="北辰公司")
    await office.advance(32 * DAY)  # until the monthly bulletin is out

    assert await public_names(office, unit) == [
        ("星何公司", False),
        ("星河公司", True),
        ("北辰公司", False),
    ]
    await assert_the_bulletin_marks_the_correction(office)
    await assert_the_mark_is_not_in_the_hashed_event(office)


async def test_only_a_registrars_unscheduled_change_of_a_name_is_a_correction(
    office: MembershipOffice,
) -> None:
    unit = await office.member(office.unit("星何公司"))
    tomorrow = str(await office.today() + DAY)

    await change(office.chair(unit), unit, **CORRECTION, expect=403)
    await change(office.registrar, unit, **CORRECTION, valid_from=tomorrow, expect=422)
    await change(office.registrar, unit, group="星河集团", is_name_correction=True)

    assert await public_names(office, unit) == [("星何公司", False)] * 2


async def todays_report(office: MembershipOffice) -> Any:
    today = await office.today()
    return await office.registrar.get(f"/v1/register/report?from_day={today}&to_day={today}")


@pytest.mark.slow
async def test_the_annual_report_omits_a_correction_even_after_another_change_on_that_day(
    office: MembershipOffice,
) -> None:
    misspelled = await office.member(office.unit("星何公司"))
    await office.advance(DAY)  # so that the report omits the accession

    await change(office.registrar, misspelled, **CORRECTION)
    await change(office.registrar, misspelled, group="星河集团")

    assert (await todays_report(office))["items"] == []


@pytest.mark.slow
async def test_the_annual_report_lists_a_corrected_renaming_once_with_the_correct_name(
    office: MembershipOffice,
) -> None:
    renamed = await office.member(office.unit("远帆公司"))
    await office.advance(DAY)  # so that the report omits the accession

    await change(office.registrar, renamed, legal_name_zh="北晨公司")
    await change(office.registrar, renamed, legal_name_zh="北辰公司", is_name_correction=True)

    (line,) = (await todays_report(office))["items"]
    assert (line["former_name_zh"], line["legal_name_zh"]) == ("远帆公司", "北辰公司")
