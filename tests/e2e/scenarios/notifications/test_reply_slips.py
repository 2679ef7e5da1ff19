"""Members fill in the reply slip of a circular, and the secretary reads a table."""

from dataclasses import dataclass
from io import BytesIO
from typing import Any
from zipfile import ZipFile

import httpx
import pytest
from openpyxl import load_workbook
from openpyxl.cell.cell import TYPE_FORMULA

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient, main_of, page_of, text_of
from tests.support.requests.world import a_circular
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

SLIP = "是否参加：参加/不参加\n大人/小孩：数字\n盖章件：文件\n每人\n姓名\n手机"
ATTENDING = [{"是否参加": "参加", "大人/小孩": 2, "姓名": "=甲", "手机": "0138"}, {"姓名": "乙"}]
NOT_ATTENDING = [{"是否参加": "不参加"}]
COLUMNS = ("姓名", "职务", "手机", "部门", "住宿", "备注")
PEOPLE = [{text: f"{text}{row}" for text in COLUMNS} for row in range(170)]
PDF = b"%PDF-1.7"
DAYS_PAST_DEADLINE = 40
NO_EXTRAS = {"postal_address": None, "function": None, "remark": None, "others": []}


@dataclass
class Slip:
    """An issued circular with a reply slip, and the id of its notice."""

    scenario: Scenario
    circular: dict[str, Any]
    id: str

    @classmethod
    async def issued(cls, scenario: Scenario, draft: dict[str, Any] | None = None) -> Slip:
        secretary = scenario.with_role(Role.SECRETARY)
        named = a_circular(reply_slip=SLIP, audience={"kind": "members", "members": scenario.units})
        draft = draft or await secretary.post("/v1/circulars", named, 201)
        circular = await secretary.act(draft, "issue")
        (notice,) = (await secretary.get(f"/v1/notices?about_id={circular['id']}"))["items"]
        return cls(scenario, circular, notice["id"])

    async def reply(self, place: int, answers: Any, expect: int = 200) -> Any:
        path, unit = f"/v1/inbox/{self.id}/reply", self.scenario.unit(place)
        return (await unit.request("PUT", path, {"answers": answers}, expect=expect)).json()

    async def reply_with_file(self, place: int, title: str = "a.pdf") -> str:
        """Submit a reply with an attached file and return the file's path."""
        path = f"/v1/inbox/{self.id}/reply/files?title={title}"
        file = await self.scenario.unit(place).post(path, content=PDF, expect=201)
        await self.reply(place, [{"是否参加": "参加", "盖章件": file["id"]}])
        return f"/v1/inbox/reply-files/{file['id']}"

    async def table(self) -> list[dict[str, Any]]:
        path = f"/v1/notices/{self.id}/replies"
        found = await self.scenario.with_role(Role.SECRETARY).list_all(path)
        return sorted(found, key=lambda one: self.scenario.units.index(one["member_id"]))


async def test_a_members_system_is_notified_of_a_reply_slip(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        system = scenario.unit(0)

        slip = await Slip.issued(scenario)

        assert slip.id in (await system.request("GET", "/v1/events", expect=200)).text


async def test_a_notice_states_the_kind_of_each_question(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        slip = await Slip.issued(scenario)

        notice = await scenario.unit(0).post(f"/v1/inbox/{slip.id}/acknowledgement")

        kinds = [question["kind"] for question in notice["questions"]]
        assert kinds[:4] == ["choice", "number", "file", "text"]


async def test_acknowledging_leaves_the_reply_due(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        slip, system = await Slip.issued(scenario), scenario.unit(0)
        member = PortalClient.of_unit(suite, scenario.units[0])

        notice = await system.post(f"/v1/inbox/{slip.id}/acknowledgement")

        assert not (await system.get("/v1/inbox?unacknowledged=true"))["items"]
        assert notice["allowed_actions"] == ["reply"]
        assert notice["reply"] is None
        assert (await system.get("/v1/notifications-agenda"))["items"]
        assert f"/inbox/{slip.id}" in await member.html("/")
        assert "Reply by" in await member.text("/inbox")


async def test_a_reminder_reaches_a_unit_that_acknowledged_but_not_one_that_replied(
    suite: Suite,
) -> None:
    async with association(suite, 2) as scenario:
        slip = await Slip.issued(scenario)
        await scenario.unit(0).post(f"/v1/inbox/{slip.id}/acknowledgement")
        await slip.reply(1, NOT_ATTENDING)

        await scenario.with_role(Role.SECRETARY).act(slip.circular, "reminder")

        await eventually(lambda: scenario.inbox(0, "notifications.circular.acknowledgement_due"))
        assert not await scenario.inbox(1, "notifications.circular.acknowledgement_due")


async def test_a_reply_is_no_longer_due_once_it_is_saved(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        slip, system = await Slip.issued(scenario), scenario.unit(0)
        member = PortalClient.of_unit(suite, scenario.units[0])
        await system.post(f"/v1/inbox/{slip.id}/acknowledgement")

        assert (await slip.reply(0, ATTENDING))["reply"]["answers"] == ATTENDING

        assert not (await system.get("/v1/notifications-agenda"))["items"]
        assert "Reply by" not in await member.text("/inbox")


async def test_after_the_deadline_a_member_can_send_a_first_reply_but_not_change_one(
    suite: Suite,
) -> None:
    async with association(suite, 2) as scenario:
        slip = await Slip.issued(scenario)
        await slip.reply(0, NOT_ATTENDING)
        assert (await slip.reply(0, ATTENDING))["status"] == "acknowledged"

        await scenario.advance_days(DAYS_PAST_DEADLINE)

        assert (await slip.reply(0, NOT_ATTENDING, 409))["code"] == "reply_fixed"
        assert (await slip.reply(1, NOT_ATTENDING))["allowed_actions"] == []


async def change_to_not_attending_after_the_deadline(office: PortalClient, slip: Slip) -> None:
    """The first member replies that it attends. After the deadline, the secretary enters that it does not."""
    await slip.reply(0, ATTENDING)
    await slip.scenario.advance_days(DAYS_PAST_DEADLINE)

    cleared = dict.fromkeys(("q1", "rows-0-q3", "rows-0-q4", "rows-1-q3"), "")
    path = f"/notices/{slip.id}/replies/{slip.scenario.units[0]}"
    await office.complete(path, {"q0": "不参加", **cleared})


async def test_the_secretarys_form_shows_the_members_reply(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        slip, office = await Slip.issued(scenario), PortalClient(suite, "li", Role.SECRETARY)
        path = f"/notices/{slip.id}/replies/{scenario.units[0]}"

        await slip.reply(0, ATTENDING)  # with the name “=甲”

        assert "=甲" in await office.html(path)


async def test_the_secretary_can_change_one_members_reply_after_the_deadline(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        slip, office = await Slip.issued(scenario), PortalClient(suite, "li", Role.SECRETARY)
        await slip.reply(1, NOT_ATTENDING)

        await change_to_not_attending_after_the_deadline(office, slip)

        changed, untouched = (row["reply"]["answers"] for row in await slip.table())
        assert changed == untouched == NOT_ATTENDING


async def test_a_member_reads_that_the_secretary_has_changed_its_reply(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        slip, office = await Slip.issued(scenario), PortalClient(suite, "li", Role.SECRETARY)

        await change_to_not_attending_after_the_deadline(office, slip)

        seen = await PortalClient.of_unit(suite, scenario.units[0]).text(f"/inbox/{slip.id}")
        assert "The office entered your reply" in seen
        assert "To change it, contact the secretariat." in seen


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


async def slip_with_a_former_member(scenario: Scenario) -> Slip:
    """Of three members, the first replies, the second replies and leaves, and the third does not reply."""
    slip = await Slip.issued(scenario)
    await slip.reply(0, ATTENDING)
    await slip.reply_with_file(1)
    await scenario.unit(1).post(f"/v1/members/{scenario.units[1]}/withdrawal", {})

    async def has_left() -> bool:
        return bool((await slip.table())[1]["has_left"])

    await eventually(has_left)
    return slip


async def test_a_former_member_is_not_asked_to_reply(suite: Suite) -> None:
    async with association(suite, 3) as scenario:
        await slip_with_a_former_member(scenario)

        assert "Reply by" not in await PortalClient.of_unit(suite, scenario.units[1]).text("/inbox")


async def test_reply_totals_include_former_members(suite: Suite) -> None:
    async with association(suite, 3) as scenario:
        slip = await slip_with_a_former_member(scenario)
        office, page = PortalClient(suite, "li", Role.SECRETARY), f"/notices/{slip.id}/replies"
        assert page in await office.html(page_of(slip.circular))

        text = await office.text(page, "zh")

        assert all(part in text for part in ("参加 2 不参加 0", "已退出", "未反馈 1"))


async def test_the_workbook_lists_each_person_and_marks_former_and_silent_members(
    suite: Suite,
) -> None:
    async with association(suite, 3) as scenario:
        slip = await slip_with_a_former_member(scenario)
        office, page = PortalClient(suite, "li", Role.SECRETARY), f"/notices/{slip.id}/replies"

        sheet = load_workbook(BytesIO(await office.download(f"/zh{page}.xlsx"))).worksheets[0]

        (former,) = (row[0] for row in sheet.values if row[7] == "已不是成员")
        assert {(*row[1:6], row[7] or None) for row in sheet.values} == {
            ("是否参加", "大人/小孩", "盖章件", "姓名", "手机", "状态"),
            ("参加", 2, None, "=甲", "0138", None),
            ("参加", None, None, "乙", None, None),
            ("参加", None, f"{former}_盖章件_a.pdf", None, None, "已不是成员"),
            (None, None, None, None, None, "未填写"),
        }
        assert (sheet["A1"].value, sheet["G1"].value) == ("单位", "填写时间")


async def test_an_answer_that_starts_with_an_equals_sign_is_not_exported_as_a_formula(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        slip, office = await Slip.issued(scenario), PortalClient(suite, "li", Role.SECRETARY)
        await slip.reply(0, ATTENDING)  # with the name “=甲”

        export = await office.download(f"/zh/notices/{slip.id}/replies.xlsx")

        sheet = load_workbook(BytesIO(export)).worksheets[0]
        assert TYPE_FORMULA not in {cell.data_type for row in sheet.rows for cell in row}


async def test_totals_are_separate_for_attending_and_non_attending_units(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        slip = await Slip.issued(scenario)
        await slip.reply(0, ATTENDING)
        await slip.reply(1, [{**NOT_ATTENDING[0], "大人/小孩": 5, "姓名": "丙"}])
        text = await PortalClient(suite, "li", Role.SECRETARY).text(
            f"/notices/{slip.id}/replies", "zh"
        )
        totals = "参加 1 不参加 1", "小孩（参加） 2", "人数（参加） 2", "小孩（不参加） 5"
        for message in totals:
            assert message in text


async def send_a_word_for_a_number(member: PortalClient, slip: Slip) -> httpx.Response:
    """Submit a reply with a file and a name, and with 两个 as the answer to ``q1``, which asks for a number."""
    typed = {"q0": "参加", "q1": "两个", "q2": ("盖章件.pdf", PDF), "rows-0-q3": "<乙>"}
    return await member.submit(f"/inbox/{slip.id}", typed)


async def test_the_reply_form_marks_an_answer_that_is_no_number(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        slip, member = await Slip.issued(scenario), PortalClient.of_unit(suite, scenario.units[0])

        refused = await send_a_word_for_a_number(member, slip)

        assert refused.status_code == 422
        assert HtmlForm(refused).invalid == {"q1"}
        assert "大人/小孩: Enter a whole number" in text_of(refused)


async def test_invalid_form_retains_typed_values_and_uploads(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        slip, member = await Slip.issued(scenario), PortalClient.of_unit(suite, scenario.units[0])
        refused = await send_a_word_for_a_number(member, slip)
        assert "&lt;乙&gt;" in main_of(refused)

        # The API, not the form, refuses the right-to-left override in the phone number.
        by_api = await member.send(HtmlForm(refused), {"q1": "-1", "rows-0-q4": "1\u202e3"})
        assert HtmlForm(by_api).invalid >= {"rows-0-q4"}

        await member.follow(await member.send(HtmlForm(by_api), {"q1": "0", "rows-0-q4": ""}))
        (unit,) = await slip.table()
        assert [file["title"] for file in unit["reply"]["files"]] == ["盖章件.pdf"]


async def test_the_reply_form_shows_a_saved_zero(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        slip, member = await Slip.issued(scenario), PortalClient.of_unit(suite, scenario.units[0])

        await member.complete(f"/inbox/{slip.id}", {"q0": "参加", "q1": "0"})

        assert (await member.open_form(f"/inbox/{slip.id}/reply")).values["q1"] == ["0"]


async def test_a_new_upload_replaces_the_file_of_a_reply(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        slip = await Slip.issued(scenario)
        member = PortalClient.of_unit(suite, scenario.units[0])
        await member.complete(f"/inbox/{slip.id}", {"q0": "参加", "q2": ("盖章件.pdf", PDF)})

        await member.complete(f"/inbox/{slip.id}/reply", {"q2": ("新.pdf", PDF)})

        (unit,) = await slip.table()
        assert [file["title"] for file in unit["reply"]["files"]] == ["新.pdf"]


async def test_a_member_replies_on_the_page_of_the_circular(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        slip, member = await Slip.issued(scenario), PortalClient.of_unit(suite, scenario.units[0])
        assert "You replied on" in await member.complete(page_of(slip.circular), {"q0": "不参加"})
        assert (await slip.table())[0]["reply"]["answers"] == NOT_ATTENDING
        assert f"/inbox/{slip.id}/reply" in await member.html(page_of(slip.circular))


async def form_for_170_people(member: PortalClient, slip: Slip) -> tuple[HtmlForm, dict[str, str]]:
    """Save the first 160 of ``PEOPLE``. Return the form with ten more rows, and the fields that fill those."""
    await slip.reply(0, [{"是否参加": "参加", **PEOPLE[0]}, *PEOPLE[1:160]])
    form = HtmlForm(await member.submit(f"/inbox/{slip.id}/reply", {"add": "10"}))
    return form, {
        f"rows-{row}-q{number}": PEOPLE[row][text]
        for row in range(160, 170)
        for number, text in enumerate(COLUMNS, 1)
    }


async def test_a_refused_reply_form_with_over_1000_fields_loses_no_answer(suite: Suite) -> None:
    """Starlette accepts at most 1,000 fields by default."""
    async with association(suite, 1) as scenario:
        questions = "\n".join(("是否参加：参加/不参加", "每人", *COLUMNS))
        slip = await slip_with_questions(scenario, questions)
        member = PortalClient.of_unit(suite, scenario.units[0])
        form, typed = await form_for_170_people(member, slip)

        refused = await member.send(form, {**typed, "q0": ""})  # a required answer
        assert refused.status_code == 422
        assert HtmlForm(refused).invalid == {"q0"}

        await member.follow(await member.send(HtmlForm(refused), {"q0": "参加"}))
        saved = (await member.api.get(f"/v1/inbox/{slip.id}"))["reply"]["answers"]
        assert saved == [{"是否参加": "参加", **PEOPLE[0]}, *PEOPLE[1:]]


async def test_the_archive_of_reply_files_is_offered_only_once_there_is_a_file(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        slip, office = await Slip.issued(scenario), PortalClient(suite, "li", Role.SECRETARY)
        page, archive = f"/notices/{slip.id}/replies", f"/notices/{slip.id}/reply-files.zip"
        assert archive not in await office.html(page)

        await slip.reply_with_file(0)

        assert f'href="/zh{archive}"' in await office.html(page, "zh")


async def test_all_reply_files_download_at_once_named_after_their_members(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        slip, office = await Slip.issued(scenario), PortalClient(suite, "li", Role.SECRETARY)
        for place in range(2):
            await slip.reply_with_file(place, "回执.pdf")

        download = await office.get(f"/zh/notices/{slip.id}/reply-files.zip")

        assert download.headers["content-disposition"].endswith(".zip")
        with ZipFile(BytesIO(download.content)) as files:
            assert {name: files.read(name) for name in files.namelist()} == {
                f"{row['legal_name_zh']}_盖章件_回执.pdf": PDF for row in await slip.table()
            }


async def test_a_member_cannot_download_all_reply_files(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        slip = await Slip.issued(scenario)
        await slip.reply_with_file(0)
        archive = f"/notices/{slip.id}/reply-files.zip"

        refused = await PortalClient.of_unit(suite, scenario.units[0]).get_page(archive)

        assert refused.status_code == 404


async def test_members_that_have_not_replied_are_listed_with_their_phone(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        slip = await Slip.issued(scenario)
        office = PortalClient(suite, "li", Role.SECRETARY)
        registrar = scenario.with_role(Role.REGISTRAR)
        star = {"If-Match": "*"}
        for place, unit in enumerate(scenario.units):
            path = f"/v1/members/{unit}"
            phone = {"contact_phone": f"010-555010{place}"}
            person = {**NO_EXTRAS, "contact_person": f"王{place}"}
            await registrar.request("PATCH", path, phone, headers=star, expect=200)
            await registrar.request("PUT", f"{path}/extras", person, headers=star, expect=200)

        await slip.reply(0, NOT_ATTENDING)

        for page in (page_of(slip.circular), f"/notices/{slip.id}", f"/notices/{slip.id}/replies"):
            text = await office.text(f"{page}?status=unanswered")
            assert "王1 010-5550101" in text
            assert "010-5550100" not in text

        export = await office.download(f"/zh/notices/{slip.id}/outstanding.xlsx")
        _headings, (_name, *contact) = load_workbook(BytesIO(export)).active.values
        assert contact == ["王1", "010-5550101"]


async def test_draft_retains_its_reply_slip_until_it_is_explicitly_cleared(suite: Suite) -> None:
    office = PortalClient(suite, "li", Role.SECRETARY)
    draft = await office.api.post("/v1/circulars", a_circular(reply_slip=SLIP), 201)
    path, star = f"{path_of(draft)}/draft", {"If-Match": "*"}
    await office.api.request("PUT", path, a_circular(), headers=star, expect=200)
    assert "盖章件 File upload" in await office.text(page_of(draft))
    await office.complete(f"{page_of(draft)}/change", {"response": "none"})
    assert (await office.api.get(path_of(draft)))["reply_slip"] is None


async def assert_no_reply_is_readable(scenario: Scenario, *slips: Slip) -> None:
    secretary = scenario.with_role(Role.SECRETARY)
    for slip in slips:
        for reader, path in (
            (scenario.unit(0), f"/v1/inbox/{slip.id}"),
            (secretary, path_of(slip.circular)),
            (secretary, f"/v1/notices/{slip.id}/replies"),
        ):
            assert "是否参加" not in (await reader.request("GET", path, expect=200)).text


async def issue_a_correction(old: Slip) -> Slip:
    secretary = old.scenario.with_role(Role.SECRETARY)
    draft = await secretary.act(old.circular, "correction", expect=201)
    return await Slip.issued(old.scenario, draft)


async def test_a_reply_is_carried_to_a_correction_and_is_outstanding_until_confirmed(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        old = await Slip.issued(scenario)
        file = await old.reply_with_file(0)

        new = await issue_a_correction(old)
        (unit,) = await new.table()
        assert unit["reply"]["files"][0]["id"] in file
        assert unit["is_outstanding"]

        await scenario.unit(0).post(f"/v1/inbox/{new.id}/acknowledgement")
        assert not (await new.table())[0]["is_outstanding"]


async def test_a_corrected_circular_accepts_no_reply(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        old = await Slip.issued(scenario)
        await old.reply_with_file(0)

        await issue_a_correction(old)

        assert (await old.reply(0, NOT_ATTENDING, 409))["code"] == "reply_to_corrected"


async def test_pages_say_that_a_reply_is_carried_to_a_correction_and_needs_confirming(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        old, office = await Slip.issued(scenario), PortalClient(suite, "li", Role.SECRETARY)
        member = PortalClient.of_unit(suite, scenario.units[0])
        await old.reply_with_file(0)

        new = await issue_a_correction(old)

        assert "Confirm it, or change it" in await member.text(page_of(new.circular))
        sent = await office.text(page_of(new.circular))
        assert "Not confirmed since the correction" in sent
        assert "1 member has replied, but not confirmed the correction" in sent
        assert "Correction To 1 member" in sent
        assert "These are the earlier replies" in await office.text(f"/notices/{old.id}/replies")


async def test_blocking_a_correction_erases_the_reply_slip_with_its_replies_and_files(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        secretary = scenario.with_role(Role.SECRETARY)
        office = PortalClient(suite, "li", Role.SECRETARY)
        old = await Slip.issued(scenario)
        file = await old.reply_with_file(0)
        new = await issue_a_correction(old)
        await scenario.unit(0).post(f"/v1/inbox/{new.id}/acknowledgement")

        pending = await secretary.act(new.circular, "blocking", {"reasons": "误发。"}, 202)
        await scenario.with_role(Role.REGISTRAR).approve(pending)

        await assert_no_reply_is_readable(scenario, old, new)
        await secretary.get(file, 404)
        assert "replies were erased" in await office.text(f"/notices/{new.id}/replies")
        assert (await new.reply(0, NOT_ATTENDING, 409))["code"] == "no_reply_asked"


async def slip_with_questions(scenario: Scenario, questions: str) -> Slip:
    audience = {"kind": "members", "members": scenario.units}
    body = a_circular(reply_slip=questions, audience=audience)
    draft = await scenario.with_role(Role.SECRETARY).post("/v1/circulars", body, 201)
    return await Slip.issued(scenario, draft)


async def test_an_answer_with_a_right_to_left_override_is_refused(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        slip = await slip_with_questions(scenario, "手机")

        refused = await slip.reply(0, [{"手机": "1\u202e3"}], expect=422)

        assert [error["code"] for error in refused["errors"]] == ["character_out_of_range"]


async def replies_as_csv(slip: Slip) -> str:
    secretary, path = slip.scenario.with_role(Role.SECRETARY), f"/v1/notices/{slip.id}/replies"
    return (await secretary.request("GET", path, headers={"Accept": "text/csv"})).text


async def test_the_csv_export_omits_pasted_invisible_characters(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        slip = await slip_with_questions(scenario, "手机\n姓名")

        await slip.reply(0, [{"手机": "\u202a13800000001\u202c", "姓名": "王\uffff敏"}])

        assert ",13800000001 王敏," in await replies_as_csv(slip)


async def test_the_csv_export_has_answers_to_questions_named_like_fields_of_the_api(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        slip = await slip_with_questions(scenario, "手机\ncontact\nversion：数字")

        await slip.reply(0, [{"手机": "13800000001", "contact": "王敏", "version": 2}])

        assert ",13800000001 王敏 2," in await replies_as_csv(slip)
