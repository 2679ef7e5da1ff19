"""The secretary enters a request that came by phone or mail, and can mark it as entered in error (Art. 19)."""

import json
from datetime import timedelta
from typing import Any

import pytest_asyncio

from deploy.demo.caller import path_of
from services.notifications.overview.store import units_with_open_petitions
from services.notifications.removals.usecases import REMOVAL_KINDS
from shared.contracts.base import envelope
from shared.contracts.membership import Ending
from shared.contracts.notifications import (
    PetitionAdvanced,
    PetitionCorrected,
    PetitionEntered,
    PetitionMarkedInError,
)
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from shared.stores.personal_data.finding import OPEN_AFTER_LAST_STEP
from shared.stores.removals import Removal
from tests.support.messaging.event_pipeline import consume_events
from tests.support.notifications.office import NotificationsOffice

Json = dict[str, Any]
REQUEST = {"title": "请统一备案接口", "text": "各地接口不一。"}
REASON = "应为乙公司。"


@pytest_asyncio.fixture(loop_scope="session")
async def unit(office: NotificationsOffice) -> str:
    return await office.add_member()


@pytest_asyncio.fixture(loop_scope="session")
async def entered(office: NotificationsOffice, unit: str) -> Json:
    return await enter(office, unit)


async def enter(office: NotificationsOffice, unit: str, expect: int = 201) -> Any:
    return await office.secretary.post(
        "/v1/petitions/entry", REQUEST | {"member_id": unit}, expect=expect
    )


async def mark(office: NotificationsOffice, petition: Json, expect: int = 200) -> Any:
    return await office.secretary.post(
        f"{path_of(petition)}/entry-in-error", {"reason": REASON}, expect=expect
    )


async def forward(office: NotificationsOffice, petition: Json, expect: int = 200) -> None:
    body = {"petitions": [petition["id"]], "department": "通信管理局", "receipt": "收文118号"}
    await office.secretary.post("/v1/petitions/forwarding", body, expect=expect)


async def test_the_member_reads_an_entered_petition_with_its_mark(
    office: NotificationsOffice, unit: str, entered: Json
) -> None:
    (seen,) = await office.as_member(unit).list_all("/v1/petitions")

    assert (seen["id"], seen["text"], seen["by_office"]) == (entered["id"], REQUEST["text"], True)


async def test_only_secretaries_see_who_entered_it(
    office: NotificationsOffice, unit: str, entered: Json
) -> None:
    seen = await office.as_member(unit).get(path_of(entered))

    assert (entered["entered_by"], seen["entered_by"]) == ("secretary", None)


async def test_the_member_is_told_without_the_subject(
    office: NotificationsOffice, unit: str, entered: Json
) -> None:
    (notice,) = await office.notices_of_kind(unit, PetitionEntered.type)

    assert notice["link"].endswith(path_of(entered))
    assert REQUEST["title"] not in json.dumps(notice, ensure_ascii=False)


async def test_later_notices_have_no_subject_either(
    office: NotificationsOffice, unit: str, entered: Json
) -> None:
    await forward(office, entered)
    await office.secretary.post(
        "/v1/petitions/answer", {"petitions": [entered["id"]], "text": "已反映。"}
    )
    waiting = await office.secretary.post(
        f"{path_of(entered)}/correction", {"text": "已解决。"}, expect=202
    )
    await office.app.as_("colleague", Role.SECRETARY).approve(waiting)

    advanced = await office.notices_of_kind(unit, PetitionAdvanced.type)
    corrected = await office.notices_of_kind(unit, PetitionCorrected.type)

    assert REQUEST["title"] not in str([advanced, corrected])
    assert [notice["body"]["zh"] for notice in advanced + corrected] == [
        "详见链接。",
        "详见链接。",
        "更正前后的答复详见链接。",
    ]


async def test_nothing_is_entered_for_a_former_member(
    office: NotificationsOffice, unit: str
) -> None:
    await office.end_membership(unit)

    refused = await enter(office, unit, expect=409)

    assert refused["code"] == "petitioner_not_member"


async def test_a_members_own_petition_cannot_be_marked(
    office: NotificationsOffice, unit: str
) -> None:
    own = await office.as_member(unit).post("/v1/petitions", REQUEST, expect=201)

    refused = await mark(office, own, expect=409)

    assert own["by_office"] is False
    assert refused["allowed_actions"] == ["forwarding", "answer"]


async def test_a_marked_petition_leaves_the_members_list(
    office: NotificationsOffice, unit: str, entered: Json
) -> None:
    await mark(office, entered)

    assert await office.as_member(unit).list_all("/v1/petitions") == []


async def test_the_member_reads_only_the_mark(
    office: NotificationsOffice, unit: str, entered: Json
) -> None:
    await forward(office, entered)
    await mark(office, entered)

    seen = await office.as_member(unit).get(path_of(entered))

    assert (seen["status"], seen["title"], seen["text"]) == ("in_error", "", "")
    assert [(step["kind"], step["text"]) for step in seen["steps"]] == [("entry-in-error", None)]


async def test_the_secretary_still_reads_a_marked_petition(
    office: NotificationsOffice, entered: Json
) -> None:
    await mark(office, entered)

    (seen,) = await office.secretary.list_all("/v1/petitions")

    assert (seen["text"], seen["steps"][-1]["text"]) == (REQUEST["text"], REASON)


async def test_a_marked_petition_takes_no_further_step(
    office: NotificationsOffice, entered: Json
) -> None:
    await mark(office, entered)

    await mark(office, entered, expect=409)
    await forward(office, entered, expect=409)


async def test_the_member_and_its_successor_are_told_of_the_mark(
    office: NotificationsOffice, unit: str, entered: Json
) -> None:
    successor = await office.add_member()
    office.register.now = await office.scalar("SELECT procedure_now()")
    office.register.end(unit, Ending.MERGED, into=successor)
    merger = envelope(
        office.register.changes[-1], id=new_id("evt"), sequence=1, time=office.register.now
    )
    await consume_events(office.database, office.service.handlers, [merger])

    await mark(office, entered)

    assert len(await office.notices_of_kind(unit, PetitionMarkedInError.type)) == 1
    assert len(await office.notices_of_kind(successor, PetitionMarkedInError.type)) == 1


async def test_marking_an_answered_petition_needs_a_second_secretary(
    office: NotificationsOffice, entered: Json
) -> None:
    await office.secretary.post(
        "/v1/petitions/answer", {"petitions": [entered["id"]], "text": "已反映。"}
    )

    waiting = await mark(office, entered, expect=202)
    before = await office.secretary.get(path_of(entered))
    await office.app.as_("colleague", Role.SECRETARY).approve(waiting)

    after = await office.secretary.get(path_of(entered))
    assert (before["status"], after["status"]) == ("answered", "in_error")
    assert not any(step["is_replaced"] for step in after["steps"])


async def test_the_authority_reads_the_reason_of_a_mark_that_needs_approval(
    office: NotificationsOffice, entered: Json
) -> None:
    await office.secretary.post(
        "/v1/petitions/answer", {"petitions": [entered["id"]], "text": "已反映。"}
    )
    waiting = await mark(office, entered, expect=202)

    seen = await office.app.as_("supervisor", Role.AUTHORITY).get(path_of(waiting))

    assert seen["entered"] == {"reason": REASON}


async def test_a_marked_petition_does_not_retain_the_members_address(
    office: NotificationsOffice, entered: Json
) -> None:
    await mark(office, entered)
    await office.set_clock_offset(OPEN_AFTER_LAST_STEP + timedelta(days=1))

    async with office.database.begin() as tx:
        assert await units_with_open_petitions(tx) == []


async def test_only_a_marked_petition_is_in_the_removal_list(
    office: NotificationsOffice, unit: str, entered: Json
) -> None:
    await enter(office, unit)
    await mark(office, entered)

    async with office.database.read() as db:
        listed = [row.id for kind in REMOVAL_KINDS for row in await db.rows(kind.query)]

    assert listed == [entered["id"]]


async def repeat_mark(office: NotificationsOffice, petition_id: str) -> list[str]:
    """Repeat a listed mark as a restore does, and return the ids that lacked it."""
    (kind,) = (kind for kind in REMOVAL_KINDS if kind.name == "petition")
    async with office.database.begin() as tx:
        repeated = await kind.repeat(tx, [Removal(kind=kind.name, id=petition_id, at=tx.now)])
    return [removal.id for removal in repeated.removals]


async def test_a_restore_hides_the_petition_again_without_a_notice(
    office: NotificationsOffice, unit: str, entered: Json
) -> None:
    assert await repeat_mark(office, entered["id"]) == [entered["id"]]

    assert (await office.as_member(unit).get(path_of(entered)))["text"] == ""
    assert await office.notices_of_kind(unit, PetitionMarkedInError.type) == []


async def test_a_restore_skips_a_petition_that_is_marked_or_newer_than_the_backup(
    office: NotificationsOffice, entered: Json
) -> None:
    await mark(office, entered)

    assert await repeat_mark(office, entered["id"]) == []
    assert await repeat_mark(office, new_id("pet")) == []


async def test_the_statistics_count_each_request_once_and_none_in_error(
    office: NotificationsOffice, unit: str, entered: Json
) -> None:
    await office.as_member(unit).post("/v1/petitions", REQUEST, expect=201)
    duplicate = await enter(office, unit)
    for petition in (entered, entered, duplicate):
        await forward(office, petition)
    await mark(office, duplicate)

    figures = await office.figures()

    assert (figures["petitions_received"], figures["petitions_forwarded"]) == (2, 1)


async def test_a_forwarding_counts_in_its_own_period(
    office: NotificationsOffice, entered: Json
) -> None:
    await office.set_clock_offset(timedelta(days=400))
    await forward(office, entered)
    in_that_year = await office.figures()
    await office.set_clock_offset(timedelta(days=800))

    assert (in_that_year["petitions_received"], in_that_year["petitions_forwarded"]) == (0, 1)
    assert (await office.figures())["petitions_forwarded"] == 0
