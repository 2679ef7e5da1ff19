"""Circulars, their replies and the inbox, on the pages."""

from datetime import timedelta

import pytest

from deploy.demo.caller import path_of
from deploy.demo.member_list import invented_member_list
from services.portal.views.circulars import (
    addressees,
    circulars,
    drafting,
    inbox,
    notices,
)
from shared.kernel.actor import Role
from tests.e2e.pages.coverage import covering
from tests.support.eventually import eventually
from tests.support.postgres import raw_connection

pytestmark = pytest.mark.asyncio(loop_scope="module")

ROUTERS = [
    drafting.router,
    circulars.router,
    notices.router,
    addressees.router,
    inbox.router,
]
NEED_A_MAIL_SERVER = dict.fromkeys(
    ["/circulars/{id}/test-email", "/notices/{id}/email/{member_id}"],
    "is refused without a mail server",
)
MEETING = {
    "title_zh": "关于召开会员大会的通知",
    "body_zh": (
        "各成员单位：\n经理事会研究，定于5月20日召开会员大会。现将有关事项通知如下：\n一、时间和地点\n"
        "5月20日9:00—12:00，云川会议中心三楼。\n二、有关要求\n请按时反馈参会回执。联系人：林晓。"
    ),
    "category": "Meeting",
}
SELF_CHECK = {
    "title_zh": "关于开展用户信息保护自查的通知",
    "body_zh": "各理事单位：\n请于月底前对照公约开展自查。",
    "category": "Policy",
}


async def test_circulars_from_the_draft_to_the_replies(
    browser, suite, office, postgres, screenshots
):
    await enter_contacts(office)
    async with covering(browser, suite, ROUTERS, screenshots, NEED_A_MAIL_SERVER) as they:
        meeting = await write_an_invitation(they)
        await reply(they, meeting)
        await follow_up(they, meeting)
        await ask_for_emails_without_a_mail_server(they, meeting)
        check = await ask_the_council_to_confirm(they)
        await enter_a_confirmation(they, check)
        await correct_and_withdraw(they, office, meeting, check)
        await use_the_inbox(they)
        await correct_the_slip(they, meeting)
        await copy_and_send_to_the_wrong_members(they, office, check)
        await send_while_the_register_is_delayed(they, office, postgres)


async def ask_for_emails_without_a_mail_server(they, meeting):
    await they.become("secretary")
    await they.open(meeting)
    await they.follow("See the delivery record")
    await they.refused("Send the e-mail again", {}, "no mail server")
    await they.open("/circulars/new")
    await they.do("Save and preview", SELF_CHECK | {"title_zh": "关于试发邮件的通知"})
    await they.refused("Send me a test", {}, "no mail server")


async def correct_the_slip(they, meeting):
    await they.become("secretary")
    await they.open(meeting)
    await they.do("Send a correction", {"mistake": "回执栏目有误。"})
    reworded = {"repeated-1-text": "现任职务", "repeated-2-choices": "数据/算法\n网络安全\n出海"}
    await they.do("Edit the draft", reworded)
    await they.keep_snapshot("to decide")
    await they.do("Save and preview", {"r0": "Same meaning", "r1": "Different meaning"})
    await they.sees("must answer again: 1")
    await they.keep_snapshot("reworded")
    await they.do("Send now")
    await they.sees("1 member must answer again")
    await they.keep_snapshot("corrected")

    correction = they.path
    await they.become("member-a")
    await they.open(correction)
    await they.keep_snapshot("to answer again")
    await they.do("Send the reply", {"rows-1-q4": "网络安全"})
    await they.sees("胡斌 · 法务总监 · 网络安全")


async def send_while_the_register_is_delayed(they, office, postgres):
    await they.become("secretary")
    await they.open("/circulars/new")
    await they.do("Save and preview", SELF_CHECK)
    async with (
        raw_connection(postgres.server.url("notifications", "notifications")) as db,
        db.transaction(),
    ):
        await db.execute("SELECT FROM roster_state FOR UPDATE")  # holds back the register's changes
        members = {
            "content": invented_member_list(1, seed=89),
            "headers": {"Content-Type": "text/csv"},
        }
        registrar = office.with_role(Role.REGISTRAR)
        job = await registrar.post("/v1/imports", expect=202, **members)

        async def is_done():
            return (await registrar.get(path_of(job)))["status"] == "done"

        await eventually(is_done)
        await they.refused("Send now", {}, "The circular has not been sent")
        they.keep_response("delayed")
        await they.do("Send anyway")
    await they.open("/inbox")
    await they.sees("Some members did not get")
    await they.follow("Some members did not get")
    await they.click(they.page.document.xpath("//main//a[contains(@href, '/supplement')]")[0])
    await they.do("Create the draft")
    await they.do("Send now")
    await they.sees("To 1 member")


async def enter_contacts(office):
    registrar, any_version = office.with_role(Role.REGISTRAR), {"If-Match": "*"}
    for place, (unit, person) in enumerate(zip(office.units, "王李张刘陈杨", strict=True)):
        path = f"/v1/members/{unit}"
        extras = {"contact_person": f"{person}经理", "function": "理事", "others": []}
        extras |= {"postal_address": f"云川市示例路{place + 1}号", "remark": None}
        await registrar.request("PUT", f"{path}/extras", extras, headers=any_version, expect=200)
        phone = {"contact_phone": f"1380000000{place}"}
        await registrar.request("PATCH", path, phone, headers=any_version, expect=200)


async def write_an_invitation(they):
    await they.become("secretary")
    await they.open("/circulars")
    await they.follow("New circular")
    await they.press("Save and preview", {**MEETING, "response": "Answer my own"})
    first = {"questions-0-text": "是否参加", "questions-0-answer": "Choose one"}
    await they.press("Add a question", {**first, "questions-0-choices": "参加\n不参加"})
    await they.press("Add a column", {"questions-1-text": "盖章件", "questions-1-answer": "File"})
    await they.press("Add a column", {"repeated-0-text": "姓名"})
    await they.press("Add a column", {"repeated-1-text": "职务"})
    forums = {"repeated-2-text": "分论坛", "repeated-2-answer": "Choose several"}
    forums["repeated-2-choices"] = "数据/算法\n安全\n出海"
    await they.do("Save and preview", {**forums, "files": "会议议程.pdf"})
    await they.do("Attach files", {"files": "旧议程.pdf"})
    await they.click(they.page.links("Remove")[-1])
    await they.do("Remove the attachment")
    await they.follow("Edit the draft")
    await they.keep_snapshot("builder")
    await they.do("Save and preview", {"acknowledge_by": str(await they.today() + timedelta(14))})
    await they.keep_snapshot("draft")
    await they.do("Schedule", {"issue_at": f"{await they.today() + timedelta(2)}T09:00"})
    await they.keep_snapshot("scheduled")
    await they.do("Cancel the schedule")
    await they.do("Send now")
    await they.sees("0 of 6 replied")
    return they.path


async def reply(they, meeting):
    await they.become("member-a")
    await they.open("/inbox?outstanding=true")
    await they.follow(MEETING["title_zh"])
    await they.keep_snapshot("to reply")
    await they.press("Add a row", {"q0": "参加", "q1": "回执.pdf", "rows-0-q2": "王敏"})
    people = {"rows-0-q3": "总经理", "rows-1-q2": "胡斌", "rows-1-q3": "法务总监"}
    await they.press("Add a row", {"rows-0-q4": "数据", "rows-1-q4": "安全"})
    await they.do("Send the reply", {**people, "rows-0-q4": "出海"})
    await they.sees("数据/算法; 出海")
    await they.sees("胡斌 · 法务总监")
    await they.keep_snapshot("replied")
    await they.become("member-b")
    await they.open("/circulars")
    await they.open(meeting)
    await they.keep_snapshot("to reply")
    await they.do("Send the reply", {"q0": "参加", "rows-0-q2": "李强", "rows-0-q3": "副总经理"})


async def follow_up(they, meeting):
    await they.become("secretary")
    await they.open(meeting)
    await they.do("Remind 4 members")
    await they.follow("Not replied")
    await they.sees("经理")
    await they.keep_snapshot("not replied")
    await they.do("Enter a reply", {"q0": "不参加"})
    await they.follow("Replied")
    await they.keep_snapshot("filled")
    replies = they.path
    await they.follow("Print all replies")
    await they.sees("胡斌")
    await they.open(f"{replies}?q=no such name")
    await they.sees("No recipient has that name")
    await they.press("Search", {"q": "0001"})
    await they.sees("胡斌")
    await they.keep_snapshot("searched")
    await they.open(meeting)
    await they.sees("3 of 6 replied")
    await they.keep_snapshot("sent")
    await they.follow("See the delivery record")
    await they.keep_snapshot("filled")


async def ask_the_council_to_confirm(they):
    await they.open("/circulars/new")
    council = {"audience": "Members with a position", "functions": "理事"}
    await they.do("Save and preview", {**SELF_CHECK, **council, "response": "Confirm receipt"})
    await they.keep_snapshot("to named members")
    await they.do("Send now")
    check = they.path
    await they.do("Write to the same members", {**SELF_CHECK, "title_zh": "理事会会议纪要"})
    await they.do("Discard")
    await they.keep_snapshot("discarded")
    await they.become("member-a")
    await they.open(check)
    await they.keep_snapshot("to confirm")
    await they.do("Confirm receipt")
    await they.sees("Receipt confirmed on")
    await they.become("secretary")
    await they.open(check)
    await they.sees("1 of 6 confirmed receipt")
    await they.keep_snapshot("confirmations")
    return check


async def enter_a_confirmation(they, check):
    await they.follow("Not replied")
    await they.keep_snapshot("not confirmed")
    await they.follow("Enter a confirmation")
    await they.do("Record the confirmation")
    await they.sees("2 of 6 confirmed receipt")
    await they.become("member-b")
    await they.open(check)
    await they.sees("The office entered your confirmation of receipt")
    await they.keep_snapshot("confirmed by the office")
    await they.become("secretary")
    await they.open(check)
    await they.keep_snapshot("entered confirmation")
    await they.do("Remove the confirmation")
    await they.sees("1 of 6 confirmed receipt")


async def copy_and_send_to_the_wrong_members(they, office, check):
    await they.become("secretary")
    await they.open(check)
    await they.follow("Read the correction")
    await they.do("Copy as a new draft")
    await they.keep_snapshot("copied")
    await they.do("Save and preview", {"response": "Return the attendance form"})
    await they.do("Send now")
    original = they.path
    await they.become("member-a")
    await they.open(original)
    await they.do("Send the reply", {"q0": "Attending"})

    await they.become("secretary")
    await they.open(original)
    await they.do("Send a correction", {"mistake": "发送范围有误。"})
    right = await office.public().get(f"/v1/members/{office.units[1]}")
    await they.do("Edit the draft", {"recipients": right["legal_name_zh"]})
    await they.sees("Replies that will no longer count (1)")
    await they.keep_snapshot("dropped reply")
    await they.do("Send now")
    correction = they.path
    await they.become("member-a")
    await they.open(original)
    await they.keep_snapshot("not concerned")

    await they.become("secretary")
    await they.open(original)
    await they.follow("Withdraw the text")
    await they.keep_snapshot("with a correction")
    await they.do(
        "Submit for approval", {"reasons": "发错了单位。", "correction": "Only the recipients"}
    )
    registrar = office.with_role(Role.REGISTRAR)
    await registrar.approve(await registrar.get(f"/v1{they.path}"))
    await they.open(correction)
    await they.sees("对照公约开展自查")


async def correct_and_withdraw(they, office, meeting, check):
    await they.open(check)
    await they.do("Send a correction", {"mistake": "自查期限有误。"})
    await they.do("Edit the draft", {"body_zh": "各理事单位：\n请于下月底前对照公约开展自查。"})
    await they.do("Send now")
    for path, action in (meeting, "Withdraw “会议议程.pdf”"), (check, "Withdraw the text"):
        await they.become("secretary")
        await they.open(path)
        await they.do(action, {"reasons": "误发了内部讨论稿。"})
        request = they.path
        await they.become("registrar")
        await they.open(path)
        await they.sees("Awaiting approval")
        registrar = office.with_role(Role.REGISTRAR)
        await registrar.approve(await registrar.get(f"/v1{request}"))
    await they.become("secretary")
    await they.open(check)
    await they.sees("cannot be recalled")
    await they.keep_snapshot("withdrawn")
    await they.open("/circulars")
    await they.keep_snapshot("filled")


async def open_a_prefetched_message(they):
    """Show a message that the browser has loaded ahead of the click, which leaves it unread."""
    they.page.http.headers["Sec-Purpose"] = "prefetch"
    await they.open("/inbox?unread=true")
    await they.sees("Mark all as read")
    await they.keep_snapshot("filled")
    await they.click(they.links_in("unread")[0])
    await they.keep_snapshot("message")
    del they.page.http.headers["Sec-Purpose"]


async def use_the_inbox(they):
    for person in ("member-c", "secretary"):
        await they.become(person)
        await open_a_prefetched_message(they)
        await they.do("Mark as read")
        await they.open("/inbox/read")
        await they.do("Mark all as read")
    await they.do("E-mail reminder", {"email": "secretary@association.example"})
    await they.follow("E-mail reminder")
    await they.do("Turn off the reminder")
    await they.become("member-c")
    await they.do("Message settings", {"email": "Proposals"})
    await they.follow("Message settings")
    assert they.page.document.xpath("//input[@name='email'][@value='proposal'][@checked]")
