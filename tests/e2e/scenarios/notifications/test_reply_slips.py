"""Members fill in the reply slip of a circular, and the secretary reads a table."""

from dataclasses import dataclass
from io import BytesIO
from typing import Any

import pytest
from openpyxl import load_workbook

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.portal_client import PortalClient, main_of, page_of
from tests.support.scenario import Scenario, association
from tests.support.topologies import Suite
from tests.support.world import a_circular

pytestmark = pytest.mark.asyncio(loop_scope="module")

SLIP = "是否参加：参加/不参加\n大人/小孩：数字\n盖章件：文件\n每人\n姓名\n手机"
ATTENDING = [{"是否参加": "参加", "大人/小孩": 2, "姓名": "=甲", "手机": "0138"}, {"姓名": "乙"}]
NOT_ATTENDING = [{"是否参加": "不参加"}]
PDF = b"%PDF-1.7"


@dataclass
class Slip:
    """An issued circular with a reply slip, and the id of its notice."""

    scenario: Scenario
    circular: dict[str, Any]
    id: str

    @classmethod
    async def issued(cls, scenario: Scenario, draft: dict[str, Any] | None = None) -> "Slip":
        secretary = scenario.with_role(Role.SECRETARY)
        named = a_circular(reply_slip=SLIP, audience={"kind": "members", "members": scenario.units})
        draft = draft or await secretary.post("/v1/circulars", named, 201)
        circular = await secretary.act(draft, "issue")
        (notice,) = (await secretary.get(f"/v1/notices?about_id={circular['id']}"))["items"]
        return cls(scenario, circular, notice["id"])

    async def reply(self, place: int, answers: Any, expect: int = 200) -> Any:
        path, unit = f"/v1/inbox/{self.id}/reply", self.scenario.unit(place)
        return (await unit.request("PUT", path, {"answers": answers}, expect=expect)).json()

    async def reply_with_file(self, place: int) -> str:
        """Submit a reply with an attached file and return the file's path."""
        path = f"/v1/inbox/{self.id}/reply/files?title=a.pdf"
        file = await self.scenario.unit(place).post(path, content=PDF, expect=201)
        await self.reply(place, [{"是否参加": "参加", "盖章件": file["id"]}])
        return f"/v1/inbox/reply-files/{file['id']}"

    async def table(self) -> list[dict[str, Any]]:
        path = f"/v1/notices/{self.id}/replies"
        found = await self.scenario.with_role(Role.SECRETARY).list_all(path)
        return sorted(found, key=lambda one: self.scenario.units.index(one["member_id"]))


async def test_unit_is_notified_of_a_reply_slip_and_reminded_until_it_replies(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        slip, system = await Slip.issued(scenario), scenario.unit(0)
        await slip.reply(1, NOT_ATTENDING)
        assert slip.id in (await system.request("GET", "/v1/events", expect=200)).text
        notice = await system.post(f"/v1/inbox/{slip.id}/acknowledgement")
        assert [q["kind"] for q in notice["questions"]][:4] == ["choice", "number", "file", "text"]
        assert (notice["allowed_actions"], notice["reply"]) == (["reply"], None)
        assert not (await system.get("/v1/inbox?unacknowledged=true"))["items"]
        assert (await system.get("/v1/notifications-agenda"))["items"]
        member = PortalClient.of_unit(suite, scenario.units[0])
        assert "Fill in the reply slip" in await member.text("/")
        assert "reply by" in await member.text("/inbox")
        await scenario.with_role(Role.SECRETARY).act(slip.circular, "reminder")

        async def is_reminded() -> bool:
            return bool(await scenario.inbox(0, "notifications.circular.acknowledgement_due"))

        await eventually(is_reminded)
        assert not await scenario.inbox(1, "notifications.circular.acknowledgement_due")
        assert (await slip.reply(0, ATTENDING))["reply"]["answers"] == ATTENDING
        assert not (await system.get("/v1/notifications-agenda"))["items"]
        assert "reply by" not in await member.text("/inbox")


async def test_only_the_secretary_can_change_a_reply_after_the_deadline(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        slip = await Slip.issued(scenario)
        await slip.reply(0, NOT_ATTENDING)
        assert (await slip.reply(0, ATTENDING))["status"] == "acknowledged"
        await scenario.advance_days(40)
        assert (await slip.reply(0, NOT_ATTENDING, 409))["code"] == "reply_fixed"
        assert (await slip.reply(1, NOT_ATTENDING))["allowed_actions"] == []
        office, page = PortalClient(suite, "li", Role.SECRETARY), f"/notices/{slip.id}/replies"
        act = f"PUT {page[1:]}/{scenario.units[0]}"
        assert "=甲" in await office.html(f"{page}?do={act}")
        await office.submit_and_get_message(page, act, **{"answers.0.是否参加": "不参加"})
        assert [one["reply"]["answers"] for one in await slip.table()] == [
            NOT_ATTENDING,
            NOT_ATTENDING,
        ]
        seen = await PortalClient.of_unit(suite, scenario.units[0]).text(f"/inbox/{slip.id}")
        assert "The office entered your reply" in seen


async def test_only_the_unit_and_the_secretary_read_a_file(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        slip, secretary = await Slip.issued(scenario), scenario.with_role(Role.SECRETARY)
        first, file = await slip.reply_with_file(0), await slip.reply_with_file(0)
        await secretary.get(first, 404)
        for reader in (secretary, scenario.unit(0)):
            assert (await reader.request("GET", file, expect=200)).content == PDF
        await scenario.unit(1).get(file, 404)
        refused = await slip.reply(
            1, [{**NOT_ATTENDING[0], "盖章件": file.rpartition("/")[2]}], 422
        )
        assert refused["errors"][0]["code"] == "not_a_file"


async def test_reply_totals_and_workbook_include_former_members(suite: Suite) -> None:
    async with association(suite, 3) as scenario:
        slip, office = await Slip.issued(scenario), PortalClient(suite, "li", Role.SECRETARY)
        await slip.reply(0, ATTENDING)
        await slip.reply_with_file(1)
        await scenario.unit(1).post(f"/v1/members/{scenario.units[1]}/withdrawal", {})

        async def has_left() -> bool:
            return bool((await slip.table())[1]["has_left"])

        await eventually(has_left)
        assert "reply by" not in await PortalClient.of_unit(suite, scenario.units[1]).text("/inbox")
        page = f"/notices/{slip.id}/replies"
        assert page in await office.html(page_of(slip.circular))
        text = await office.text(page, "zh")
        assert all(
            part in text for part in ("参加 2 · 不参加 0", "已不是成员", "尚缺哪些单位（1）")
        )
        sheet = load_workbook(BytesIO(await office.download(f"/zh{page}.xlsx"))).worksheets[0]
        assert {(*row[1:6], row[7] or None) for row in sheet.values} == {
            ("是否参加", "大人/小孩", "盖章件", "姓名", "手机", "状态"),
            ("参加", 2, None, "=甲", "0138", None),
            ("参加", None, None, "乙", None, None),
            ("参加", None, "a.pdf", None, None, "已不是成员"),
            (None, None, None, None, None, "未填写"),
        }
        assert "f" not in {cell.data_type for row in sheet.rows for cell in row}


async def test_totals_are_separate_for_attending_and_non_attending_units(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        slip = await Slip.issued(scenario)
        await slip.reply(0, ATTENDING)
        await slip.reply(1, [{**NOT_ATTENDING[0], "大人/小孩": 5, "姓名": "丙"}])
        text = await PortalClient(suite, "li", Role.SECRETARY).text(
            f"/notices/{slip.id}/replies", "zh"
        )
        for message in ("参加 1 · 不参加 1", "小孩 (参加)2", "姓名 (参加)2", "小孩 (不参加)5"):
            assert message in text


async def test_invalid_form_retains_typed_values_and_uploads(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        slip, member = await Slip.issued(scenario), PortalClient.of_unit(suite, scenario.units[0])
        page, act = f"/inbox/{slip.id}", f"PUT inbox/{slip.id}/reply"
        typed = {
            "answers.0.是否参加": "参加",
            "answers.0.大人/小孩": "两个",
            "answers.1.姓名": "<乙>",
        }
        html = main_of(await member.upload(page, act, PDF, "answers.0.盖章件", **typed))
        assert '大人/小孩</label><strong class="mistake">Enter a whole number' in html
        assert "&lt;乙&gt;" in html
        document_id = "doc_" + html.partition('value="doc_')[2].partition('"')[0]
        typed |= {
            "answers.0.大人/小孩": "0",
            "answers.0.盖章件": document_id,
            "file:answers.0.盖章件": "",
        }
        await member.submit_and_get_message(page, act, **typed)
        (unit,) = await slip.table()
        assert [file["title"] for file in unit["reply"]["files"]] == ["answers.0.盖章件"]
        assert 'value="0"' in await member.html(page)


async def test_draft_retains_its_reply_slip_until_it_is_explicitly_cleared(suite: Suite) -> None:
    office = PortalClient(suite, "li", Role.SECRETARY)
    draft = await office.api.post("/v1/circulars", a_circular(reply_slip=SLIP), 201)
    path, star = f"{path_of(draft)}/draft", {"If-Match": "*"}
    await office.api.request("PUT", path, a_circular(), headers=star, expect=200)
    assert 'name="answers.0.盖章件"' in await office.html(page_of(draft))
    form = {"category": "policy", "title.zh": "题", "body.zh": "文", "audience.kind": "all"}
    await office.submit_and_get_message(
        page_of(draft), f"PUT {path[4:]}", etag="*", reply_slip="", **form
    )
    assert (await office.api.get(path_of(draft)))["reply_slip"] is None


async def test_replies_move_to_a_correction_and_are_erased_with_its_text(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        old, secretary = await Slip.issued(scenario), scenario.with_role(Role.SECRETARY)
        file = await old.reply_with_file(0)
        new = await Slip.issued(
            scenario, await secretary.act(old.circular, "correction", expect=201)
        )
        (unit,) = await new.table()
        assert unit["is_outstanding"]
        assert unit["reply"]["files"][0]["id"] in file
        assert (await old.reply(0, NOT_ATTENDING, 409))["code"] == "reply_to_corrected"
        await scenario.unit(0).post(f"/v1/inbox/{new.id}/acknowledgement")
        assert not (await new.table())[0]["is_outstanding"]

        pending = await secretary.act(new.circular, "blocking", {"reasons": "误发。"}, 202)
        await scenario.with_role(Role.REGISTRAR).approve(pending)
        for slip in (old, new):
            for reader, path in (
                (scenario.unit(0), f"/v1/inbox/{slip.id}"),
                (secretary, path_of(slip.circular)),
                (secretary, f"/v1/notices/{slip.id}/replies"),
            ):
                assert "是否参加" not in (await reader.request("GET", path, expect=200)).text
        await secretary.get(file, 404)
        assert (await new.reply(0, NOT_ATTENDING, 409))["code"] == "no_reply_asked"


async def test_pasted_text_is_sanitized_and_every_answer_is_exported(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        secretary, audience = (
            scenario.with_role(Role.SECRETARY),
            {"kind": "members", "members": scenario.units},
        )
        body = a_circular(reply_slip="手机\ncontact\nversion：数字", audience=audience)
        slip = await Slip.issued(scenario, await secretary.post("/v1/circulars", body, 201))
        refused = await slip.reply(0, [{"手机": "1\u202e3"}], expect=422)
        assert [error["code"] for error in refused["errors"]] == ["character_out_of_range"]
        await slip.reply(
            0, [{"手机": "\u202a13800000001\u202c", "contact": "王\uffff敏", "version": 2}]
        )
        table = await secretary.request(
            "GET", f"/v1/notices/{slip.id}/replies", headers={"Accept": "text/csv"}
        )
        assert ",13800000001 王敏 2," in table.text
