"""Meetings, consultations and other matters are subcategories of self-discipline."""

from typing import Any

import pytest

from deploy.demo.caller import if_match, path_of
from tests.support.notifications.circulars import a_circular
from tests.support.notifications.office import NotificationsOffice

PLAIN = {"category": "self_discipline"}
MEETING = PLAIN | {"subcategory": "meeting"}


def categories_of(shown: dict[str, Any]) -> tuple[str, str | None]:
    return shown["category"], shown["subcategory"]


async def listed(office: NotificationsOffice, query: str) -> set[str]:
    return {one["id"] for one in await office.secretary.list_all(f"/v1/circulars?{query}")}


@pytest.mark.parametrize("subcategory", ["meeting", "consultation", "other"])
async def test_members_see_the_subcategory_in_the_archive_and_the_inbox(
    office: NotificationsOffice, subcategory: str
) -> None:
    unit = await office.add_member()
    issued = await office.issue(**PLAIN, subcategory=subcategory)
    member, (heading,) = office.as_member(unit), await office.inbox(unit)
    shown = [
        issued,
        await member.get(path_of(issued)),
        *await member.list_all("/v1/circulars"),
        heading,
        await member.get(path_of(heading)),
        await office.act(issued, "/correction", expect=201),
    ]
    assert [categories_of(one) for one in shown] == [("self_discipline", subcategory)] * 6


@pytest.mark.parametrize(
    ("sent", "expected"),
    [
        (PLAIN, ("self_discipline", "meeting")),
        (PLAIN | {"subcategory": None}, ("self_discipline", None)),
        (PLAIN | {"subcategory": "other"}, ("self_discipline", "other")),
        ({"category": "policy"}, ("policy", None)),
    ],
)
async def test_an_edit_that_omits_the_subcategory_keeps_it_unless_the_category_changes(
    office: NotificationsOffice, sent: dict[str, Any], expected: tuple[str, str | None]
) -> None:
    draft = await office.draft(**MEETING)
    edited = await office.secretary.request(
        "PUT", f"{path_of(draft)}/draft", a_circular(**sent), headers=if_match(draft), expect=200
    )
    assert categories_of(edited.json()) == expected
    assert await office.scalar("SELECT subcategory FROM circulars") == expected[1]


async def test_other_categories_reject_a_subcategory(office: NotificationsOffice) -> None:
    body = a_circular(category="policy", subcategory="meeting")
    problem = await office.secretary.post("/v1/circulars", body, expect=422)
    assert problem["code"] == "subcategory_not_allowed"
    assert [error["pointer"] for error in problem["errors"]] == ["/subcategory"]


async def test_circulars_can_be_filtered_by_subcategory(office: NotificationsOffice) -> None:
    meeting, plain = await office.draft(**MEETING), await office.draft(**PLAIN)
    await office.draft(category="policy")
    assert await listed(office, "subcategory=meeting") == {meeting["id"]}
    assert await listed(office, "subcategory=other") == set()
    assert await listed(office, "category=self_discipline") == {meeting["id"], plain["id"]}
    assert await listed(office, "category=self_discipline&subcategory=none") == {plain["id"]}
