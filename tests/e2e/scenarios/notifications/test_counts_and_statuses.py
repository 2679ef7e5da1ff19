"""Follows a circular through replies, a correction and a withdrawal. After each step, all places must agree."""

from dataclasses import dataclass
from io import BytesIO
from typing import Any

import pytest
from openpyxl import load_workbook

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient, page_of, text_of
from tests.support.requests.world import a_circular
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

SLIP = "是否参加：参加/不参加\n经费：小数\n每人\n姓名\n职物\n房费（元）：数字"
SILENT, REPLIED, UNCONFIRMED, AGAIN = "silent", "replied", "unconfirmed", "again"
MARKS = {
    SILENT: "Not replied",
    UNCONFIRMED: "Not confirmed since the correction",
    AGAIN: "Must answer again",
}


@dataclass
class Sent:
    """An issued circular to all members of the scenario."""

    suite: Suite
    scenario: Scenario
    office: PortalClient
    circular: dict[str, Any]
    notice_id: str

    @classmethod
    async def read(cls, suite: Suite, scenario: Scenario, circular_id: str) -> Sent:
        office = PortalClient(suite, "li", Role.SECRETARY)
        (notice,) = await office.api.list_all(f"/v1/notices?about_id={circular_id}")
        return cls(
            suite,
            scenario,
            office,
            await office.api.get(f"/v1/circulars/{circular_id}"),
            notice["id"],
        )

    @property
    def record(self) -> str:
        return f"/notices/{self.notice_id}"

    def member(self, place: int) -> PortalClient:
        return PortalClient.of_unit(self.suite, self.scenario.units[place])


async def assert_everywhere(sent: Sent, *states: str) -> None:
    """Check every place that shows a count or a status against the members' ``states``."""
    await assert_counts_in_the_api(sent, states)
    await assert_counts_on_the_pages(sent, states)
    for place, state in enumerate(states):
        await assert_status_of_member(sent, place, state)


async def assert_counts_in_the_api(sent: Sent, states: tuple[str, ...]) -> None:
    api, total, silent, again = (
        sent.office.api,
        len(states),
        states.count(SILENT),
        states.count(AGAIN),
    )
    listed = (await api.list_all("/v1/circulars"))[0]
    totals = await api.get(f"/v1{sent.record}/reply-totals")
    record = await api.get(f"/v1{sent.record}/addressees")

    for counts in (listed, totals):
        assert (counts["addressed"], counts["replied"], counts["answer_again"]) == (
            total,
            total - silent,
            again,
        )
    for counts in (totals, record):
        outstanding = total - states.count(REPLIED)
        assert (counts["outstanding"], counts["unanswered"], counts["answer_again"]) == (
            outstanding,
            silent,
            again,
        )


async def assert_counts_on_the_pages(sent: Sent, states: tuple[str, ...]) -> None:
    office, silent, again = sent.office, states.count(SILENT), states.count(AGAIN)
    page = page_of(sent.circular)

    for path in ("/", "/circulars", page, f"{sent.record}/replies", f"{sent.record}/all-replies"):
        text = await office.text(path)
        assert f"{len(states) - silent} of {len(states)} replied" in text, path
        assert (f"{again} member must answer again" in text) == bool(again), path
    for path in (page, sent.record):
        assert f"Not replied {silent}" in await office.text(path), path

    workbook = await office.download(f"/en{sent.record}/replies.xlsx")
    remarks = [row[-1] or "" for row in load_workbook(BytesIO(workbook)).active.values]
    for words, state in (
        ("no reply", SILENT),
        ("not confirmed", UNCONFIRMED),
        ("answer again", AGAIN),
    ):
        assert sum(words in remark for remark in remarks) == states.count(state)


async def assert_status_of_member(sent: Sent, place: int, state: str) -> None:
    member, owes_reply = sent.member(place), state in (SILENT, AGAIN)

    on_its_page = await sent.office.text(f"/members/{sent.scenario.units[place]}")
    assert [key for key, mark in MARKS.items() if mark in on_its_page] == (
        [] if state == REPLIED else [state]
    )
    assert (await member.api.get("/v1/inbox/counts"))["unanswered"] == owes_reply
    assert ("Reply by" in await member.text("/inbox")) == owes_reply
    assert ("Return the reply form" in await member.text("/")) == owes_reply


async def issue_with_a_file(suite: Suite, scenario: Scenario) -> Sent:
    secretary = scenario.with_role(Role.SECRETARY)
    body = a_circular(reply_slip=SLIP, audience={"kind": "members", "members": scenario.units})
    draft = await secretary.post("/v1/circulars", body, 201)
    await secretary.post(f"{path_of(draft)}/documents?title=a.pdf", content=b"%PDF-1.7", expect=201)
    await secretary.act(draft, "issue")
    return await Sent.read(suite, scenario, draft["id"])


async def reply_or_only_acknowledge(sent: Sent) -> None:
    """One member attends, the office enters that another declines, and the system of a third only acknowledges."""
    attending = {"q0": "参加", "q1": "-356.8125", "rows-0-q2": "王敏", "rows-0-q3": "经理"}
    refused = await sent.member(0).submit(
        f"/inbox/{sent.notice_id}", {**attending, "rows-0-q4": "2500000000"}
    )
    assert HtmlForm(refused).invalid == {"rows-0-q4"}
    assert "Enter a whole number from 0 to" in text_of(refused)

    await sent.member(0).complete(f"/inbox/{sent.notice_id}", {**attending, "rows-0-q4": "480"})
    await sent.office.complete(f"{sent.record}/replies/{sent.scenario.units[1]}", {"q0": "不参加"})
    await sent.scenario.unit(2).post(f"/v1/inbox/{sent.notice_id}/acknowledgement")
    assert "经费 (参加) -356.8125" in await sent.office.text(page_of(sent.circular))


async def correct_a_typo_and_a_unit(original: Sent) -> Sent:
    office = original.office
    await office.complete(f"{page_of(original.circular)}/correction")
    draft_id = (await office.api.get(path_of(original.circular)))["correction_id"]
    path = f"/circulars/{draft_id}"
    for page in (path, f"{path}/change"):
        assert "Whole number" in await office.text(page), page

    asked = await office.complete(
        f"{path}/change", {"repeated-1-text": "职务", "repeated-2-text": "房费（万元）"}
    )
    assert "The earlier question “职物”" in asked
    assert HtmlForm(await office.submit(f"{path}/rewordings", {})).invalid == {"r0", "r1"}
    await office.complete(f"{path}/rewordings", {"r0": "0", "r1": "again"})

    for page in (path, f"{path}/issue"):
        text = await office.text(page)
        assert "must answer again: 1." in text
        assert "Asked again: “房费（万元）”." in text
    await office.complete(f"{path}/issue")
    return await Sent.read(original.suite, original.scenario, draft_id)


async def assert_original_has_its_replies_and_misses_none(original: Sent) -> None:
    for query in ("", "?status=unanswered"):
        text = await original.office.text(f"{original.record}/replies{query}")
        assert "王敏 · 经理 · 480" in text
        assert "Not replied" not in text


async def answer_again_and_confirm(sent: Sent) -> None:
    for visitor, path in (
        (sent.member(0), f"/inbox/{sent.notice_id}"),
        (sent.office, f"{sent.record}/replies/{sent.scenario.units[0]}"),
    ):
        assert "房费（万元） To complete" in await visitor.text(path), path
    for place in (1, 2):  # a reply that still counts, and a first one
        assert "To complete" not in await sent.member(place).text(f"/inbox/{sent.notice_id}/reply")

    page = await sent.member(0).complete(f"/inbox/{sent.notice_id}", {"rows-0-q4": "1"})
    assert "王敏 · 经理 · 1" in page
    await sent.member(1).complete(f"/inbox/{sent.notice_id}/acknowledgement")


async def withdraw_with_its_file(sent: Sent) -> None:
    office, page = sent.office, page_of(sent.circular)
    (file,) = (await office.api.get(f"{path_of(sent.circular)}/documents"))["items"]

    waiting = await office.complete(
        f"{page}/blocking", {"reasons": "误发。", "document_ids": file["id"]}
    )
    assert "Cancel the request" in waiting

    (request,) = await office.api.list_all("/v1/notifications-pending-acts")
    await sent.scenario.with_role(Role.REGISTRAR).approve(request)
    assert not (await office.api.get(f"{path_of(sent.circular)}/documents"))["items"]


async def assert_withdrawn_everywhere(sent: Sent) -> None:
    office, member, page = sent.office, sent.member(2), page_of(sent.circular)
    of_office = (
        "/",
        "/circulars",
        page,
        "/notices",
        sent.record,
        "/search?q=用户信息",
        f"/members/{sent.scenario.units[2]}",
    )
    places = [(office, path) for path in of_office] + [(member, "/inbox"), (member, "/circulars")]

    for visitor, path in places:
        text = await visitor.text(path)
        assert "Withdrawn" in text, path
        assert [
            words for words in (" replied", "Due ", "Reply by", "Partly") if words in text
        ] == [], path
    assert "replies were erased" in await office.text(f"{sent.record}/replies")
    assert (await member.api.get("/v1/inbox/counts"))["unanswered"] == 0


async def test_all_places_agree_after_replies_a_correction_and_a_withdrawal(suite: Suite) -> None:
    async with association(suite, 3) as scenario:
        original = await issue_with_a_file(suite, scenario)
        await assert_everywhere(original, SILENT, SILENT, SILENT)

        await reply_or_only_acknowledge(original)
        await assert_everywhere(original, REPLIED, REPLIED, SILENT)

        correction = await correct_a_typo_and_a_unit(original)
        await assert_everywhere(correction, AGAIN, UNCONFIRMED, SILENT)
        await assert_original_has_its_replies_and_misses_none(original)

        await answer_again_and_confirm(correction)
        await assert_everywhere(correction, REPLIED, REPLIED, SILENT)

        await withdraw_with_its_file(correction)
        await assert_withdrawn_everywhere(correction)
