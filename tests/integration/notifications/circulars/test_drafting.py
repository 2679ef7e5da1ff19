"""Drafting, previewing, scheduling, correcting and discarding circulars over HTTP (Art. 19)."""

import asyncio
import re
from typing import Any

import pytest

from deploy.demo.caller import if_match, path_of
from tests.support.notifications.circulars import a_circular, to_members, to_sector
from tests.support.notifications.office import NotificationsOffice
from tests.support.suite import status_and_code

UNKNOWN_UNIT = "mem_" + "0" * 32


async def test_creating_a_draft_returns_its_location_and_etag(office: NotificationsOffice) -> None:
    answer = await office.secretary.request("POST", "/v1/circulars", a_circular(), expect=201)
    draft = answer.json()
    assert answer.headers["Location"] == draft["url"]
    assert answer.headers["ETag"].startswith('"1-')
    assert (draft["object"], draft["status"], draft["version"], draft["number"]) == (
        "circular",
        "draft",
        1,
        None,
    )
    assert draft["allowed_actions"] == ["draft", "scheduling", "issue", "discarding"]
    assert await office.secretary.get(path_of(draft)) == draft


async def test_a_draft_can_be_replaced_as_a_whole(office: NotificationsOffice) -> None:
    draft = await office.draft()
    audience = to_sector("product_maker")
    answer = await office.secretary.request(
        "PUT",
        f"{path_of(draft)}/draft",
        a_circular(title={"zh": "新标题"}, audience=audience),
        headers=if_match(draft),
        expect=200,
    )
    edited = answer.json()
    assert edited["title"] == {"zh": "新标题", "en": None, "authoritative": "zh"}
    assert edited["audience"] == {**audience, "members": None}
    assert edited["version"] == 2
    assert answer.headers["ETag"].startswith('"2-')


@pytest.mark.parametrize(
    ("method", "act"),
    [
        ("PUT", "/draft"),
        ("POST", "/scheduling"),
        ("POST", "/unscheduling"),
        ("POST", "/issue"),
        ("POST", "/correction"),
        ("POST", "/discarding"),
    ],
)
async def test_every_action_needs_the_current_etag(
    office: NotificationsOffice, method: str, act: str
) -> None:
    """428 without ``If-Match``, 412 with an outdated one."""
    draft = await office.draft()
    body = {"/draft": a_circular(), "/scheduling": {"issue_at": "2100-01-01T00:00:00Z"}}.get(act)
    path = path_of(draft) + act
    assert status_and_code(await office.secretary.request(method, path, body))[0] == 428
    stale = {"If-Match": '"7-writer"'}
    assert (
        status_and_code(await office.secretary.request(method, path, body, headers=stale))[0] == 412
    )
    assert await office.secretary.get(path_of(draft)) == draft


@pytest.mark.parametrize(
    ("changes", "pointer"),
    [
        ({"title": {"en": "No Chinese"}}, "/title/zh"),
        ({"title": {"zh": "两行\n标题"}}, "/title/zh"),
        ({"body": {"zh": ""}}, "/body/zh"),
        ({"category": "advertisement"}, "/category"),
        ({"audience": {"kind": "everyone"}}, "/audience"),
        ({"audience": {"kind": "sector", "sector": "Fishing"}}, "/audience/sector"),
        ({"audience": {"kind": "members", "members": []}}, "/audience/members"),
        ({"audience": to_members(UNKNOWN_UNIT, UNKNOWN_UNIT)}, "/audience/members"),
        ({"audience": {"kind": "all", "members": [UNKNOWN_UNIT]}}, "/audience/members"),
        ({"acknowledgement_required": "yes"}, "/acknowledgement_required"),
        ({"number": "C-2026-001"}, "/number"),
    ],
)
async def test_an_invalid_draft_is_refused_with_a_pointer_to_the_error(
    office: NotificationsOffice, changes: dict[str, Any], pointer: str
) -> None:
    answer = await office.secretary.request(
        "POST", "/v1/circulars", a_circular(**changes), expect=422
    )
    assert [error["pointer"] for error in answer.json()["errors"]] == [pointer]


async def assert_a_preview_shows_the_notice_and_leaves_the_draft_unchanged(
    office: NotificationsOffice, everyone: dict[str, Any]
) -> None:
    preview = await office.secretary.get(f"{path_of(everyone)}/preview")

    assert preview["title"] == everyone["title"]
    assert preview["acknowledge_by"]["article"] == "19", "the article that sets the deadline"
    assert (await office.secretary.get(path_of(everyone))) == everyone


async def assert_a_preview_counts_the_audience_in_the_current_register(
    office: NotificationsOffice, everyone: dict[str, Any], gone: str
) -> None:
    makers = await office.draft(audience=to_sector("product_maker"))
    named = await office.draft(audience=to_members(gone, UNKNOWN_UNIT))

    preview = await office.secretary.get(f"{path_of(everyone)}/preview")
    assert preview["register_version"] == office.register.version
    assert preview["reach"] == 3
    assert (await office.secretary.get(f"{path_of(makers)}/preview"))["reach"] == 2
    assert (await office.secretary.get(f"{path_of(named)}/preview"))["reach"] == 0


async def test_a_preview_shows_the_notice_and_the_number_of_addressees(
    office: NotificationsOffice,
) -> None:
    for sector in ("product_maker", "product_maker", "venue_operator"):
        await office.add_member(sector)
    gone = await office.add_member("product_maker")
    await office.end_membership(gone)

    everyone = await office.draft(acknowledgement_required=True)

    await assert_a_preview_shows_the_notice_and_leaves_the_draft_unchanged(office, everyone)
    await assert_a_preview_counts_the_audience_in_the_current_register(office, everyone, gone)


async def test_a_scheduled_circular_must_be_unscheduled_before_it_is_edited(
    office: NotificationsOffice,
) -> None:
    draft = await office.draft()
    scheduled = await office.act(draft, "/scheduling", {"issue_at": "2100-01-01T08:00:00+08:00"})
    assert (scheduled["status"], scheduled["issue_at"]) == ("scheduled", "2100-01-01T00:00:00Z")
    assert scheduled["ordered_by"] == "secretary"
    refused = await office.secretary.request(
        "PUT", f"{path_of(draft)}/draft", a_circular(), headers=if_match(scheduled)
    )
    assert status_and_code(refused) == (409, "not_allowed_now")
    assert refused.json()["allowed_actions"] == ["scheduling", "unscheduling", "issue"]
    again = await office.act(scheduled, "/unscheduling")
    assert (again["status"], again["issue_at"], again["ordered_by"]) == ("draft", None, None)


async def test_scheduling_for_a_past_time_is_refused(office: NotificationsOffice) -> None:
    answer = await office.secretary.request(
        "POST",
        f"{path_of(draft := await office.draft())}/scheduling",
        {"issue_at": "2020-01-01T00:00:00Z"},
        headers=if_match(draft),
    )
    assert status_and_code(answer) == (422, "issue_time_not_ahead")


async def test_the_only_action_on_an_issued_circular_is_a_correction(
    office: NotificationsOffice,
) -> None:
    await office.add_member()
    issued = await office.issue()
    assert issued["allowed_actions"] == ["correction", "blocking", "copy"]
    for act in ("/unscheduling", "/issue", "/discarding"):
        refused = await office.secretary.request(
            "POST", path_of(issued) + act, headers=if_match(issued)
        )
        assert status_and_code(refused) == (409, "not_allowed_now")
    assert await office.secretary.get(path_of(issued)) == issued


async def assert_the_draft_is_a_linked_copy_but_corrects_nothing_yet(
    office: NotificationsOffice, original: dict[str, Any], correction: dict[str, Any]
) -> None:
    assert correction["status"] == "draft"
    assert correction["corrects"] == original["id"]
    assert correction["body"] == original["body"]

    while_drafted = await office.secretary.get(path_of(original))
    assert (while_drafted["correction_id"], while_drafted["corrected_by"]) == (
        correction["id"],
        None,
    )


async def assert_the_original_is_unchanged_but_closed_to_further_corrections(
    office: NotificationsOffice, original: dict[str, Any], issued: dict[str, Any]
) -> None:
    corrected = await office.secretary.get(path_of(original))
    assert corrected["corrected_by"] == issued["id"]
    assert (corrected["number"], corrected["body"]) == (original["number"], original["body"])
    assert corrected["status"] == "issued"
    assert corrected["allowed_actions"] == ["blocking"]


async def test_a_correction_is_a_new_circular_linked_to_the_unchanged_original(
    office: NotificationsOffice,
) -> None:
    await office.add_member()
    original = await office.issue()

    correction = await office.act(original, "/correction", expect=201)
    await assert_the_draft_is_a_linked_copy_but_corrects_nothing_yet(office, original, correction)

    issued = await office.act(correction, "/issue")
    await assert_the_original_is_unchanged_but_closed_to_further_corrections(
        office, original, issued
    )


async def test_the_notice_of_a_correction_names_the_original_in_its_title(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    original = await office.issue()
    correction = await office.act(original, "/correction", expect=201)

    await office.act(correction, "/issue")

    titles = [notice["title"]["zh"] for notice in await office.inbox(unit)]
    assert titles[1:] == [original["title"]["zh"]]
    assert re.fullmatch(rf"更正\d+年\d+月\d+日的通知：{titles[1]}", titles[0])


async def test_a_circular_has_at_most_one_open_correction(office: NotificationsOffice) -> None:
    await office.add_member()
    issued = await office.issue()
    first = await office.act(issued, "/correction", expect=201)
    issued = await office.secretary.get(path_of(issued))
    refused = await office.secretary.request(
        "POST", f"{path_of(issued)}/correction", headers=if_match(issued)
    )
    assert status_and_code(refused) == (409, "correction_open")
    assert refused.json()["correction_id"] == first["id"]
    discarded = await office.act(first, "/discarding")
    assert (discarded["status"], discarded["allowed_actions"]) == ("discarded", [])
    issued = await office.secretary.get(path_of(issued))
    second = await office.act(issued, "/correction", expect=201)
    assert second["corrects"] == issued["id"]


async def test_only_the_latest_correction_can_be_corrected_again(
    office: NotificationsOffice,
) -> None:
    await office.add_member()
    issued = await office.issue()
    successor = await office.act(await office.act(issued, "/correction", expect=201), "/issue")
    corrected = await office.secretary.get(path_of(issued))
    refused = await office.secretary.request(
        "POST", f"{path_of(issued)}/correction", headers=if_match(corrected)
    )
    assert status_and_code(refused) == (409, "already_corrected")
    assert refused.json()["corrected_by"] == successor["id"]
    assert (await office.act(successor, "/correction", expect=201))["corrects"] == successor["id"]


async def test_a_correction_cannot_change_the_kind_of_audience(office: NotificationsOffice) -> None:
    await office.add_member()
    correction = await office.act(await office.issue(), "/correction", expect=201)
    refused = await office.secretary.request(
        "PUT",
        f"{path_of(correction)}/draft",
        a_circular(audience=to_sector("product_maker")),
        headers=if_match(correction),
    )
    assert status_and_code(refused) == (409, "audience_kind_fixed")


async def test_a_sector_missing_from_the_rulebook_is_refused(office: NotificationsOffice) -> None:
    draft = a_circular(audience=to_sector("fishing"))
    refused = await office.secretary.request("POST", "/v1/circulars", draft)
    assert status_and_code(refused) == (422, "sector_unknown")
    assert "access_service" in refused.json()["sectors"]


async def test_repeating_an_idempotency_key_creates_one_draft(office: NotificationsOffice) -> None:
    headers = {"Idempotency-Key": "draft-1"}
    first, second = [
        await office.secretary.request("POST", "/v1/circulars", a_circular(), headers=headers)
        for _ in range(2)
    ]
    assert first.json() == second.json()
    assert second.headers["Location"] == first.headers["Location"]
    (listed,) = (await office.secretary.get("/v1/circulars"))["items"]
    assert listed["id"] == first.json()["id"]


async def test_concurrent_actions_on_a_circular_and_its_correction_do_not_deadlock(
    office: NotificationsOffice,
) -> None:
    """One request succeeds, and the others are rejected."""
    await office.add_member()
    issued = await office.issue()
    correction = await office.act(issued, "/correction", expect=201)
    issued = await office.secretary.get(path_of(issued))

    responses = await asyncio.gather(
        *(
            office.secretary.request("POST", path_of(circular) + action, headers=if_match(circular))
            for circular, action in [
                (correction, "/issue"),
                (issued, "/issue"),
                (issued, "/correction"),
            ]
            * 3
        )
    )

    statuses = [response.status_code for response in responses]
    assert statuses.count(200) == 1
    assert set(statuses) <= {200, 409, 412}


async def test_a_text_can_have_fifty_thousand_characters(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    body = {"zh": "法" * 50_000, "en": "a" * 50_000}
    await office.issue(body=body)
    (notice,) = await office.inbox(unit)
    shown = await office.as_member(unit).get(f"/v1/inbox/{notice['id']}")
    assert (shown["body"]["zh"], shown["body"]["en"]) == (body["zh"], body["en"])
    longer = a_circular(body={"zh": "法" * 50_001})
    answer = await office.secretary.request("POST", "/v1/circulars", longer)
    assert answer.status_code == 422
