"""The register, a member's own page, terminations and bulletins, on the pages."""

from datetime import timedelta
from random import Random

import pytest

from deploy.demo.member_list import invented_identifier
from services.portal.views import members
from tests.e2e.pages.coverage import CoveringVisitor, covering
from tests.e2e.pages.window import File
from tests.support.scenario import Scenario

pytestmark = pytest.mark.asyncio(loop_scope="module")

NOTICE = {"evidence": "云市监注销〔2027〕12号"}
EXEMPT = {
    "/members/{id}/representatives/{representative_id}": "a redirect; see test_redirects.py",
}


@pytest.mark.timeout(900)
async def test_members_and_registrars_keep_the_register(browser, suite, office, screenshots):
    listed = (await office.public().get("/v1/members"))["items"]
    a, b, c, d, *_ = (f"/members/{member['id']}" for member in listed)
    async with covering(browser, suite, members.ROUTERS, screenshots, EXEMPT) as they:
        await keep_own_details(they, a)
        await schedule_and_cancel(they, a, "registrar")
        await schedule_and_cancel(they, a, "member-a")
        await share_the_work(they, office, a)
        await hand_over(they, b)
        await keep_the_register(they, a, listed[1]["identifier"])
        await correct_a_name(they, b)
        await dismiss_a_departure(they, b, listed[1]["identifier"])
        await record_and_cancel_terminations(they, c, listed[0]["legal_name_zh"])
        await contest_a_dissolution(they, c)
        await leave(they, d)
        await restore_a_membership(they, c)
        await read_as_others(they, a, listed[3]["identifier"])
        await read_the_correction(they, listed[1]["legal_name_zh"])


async def open_in_chinese(they: CoveringVisitor, path: str) -> None:
    await they.page.goto(f"{they.url}/zh{path}")


async def correct_a_name(they: CoveringVisitor, member: str) -> None:
    await they.become("registrar")
    await they.open(member)
    await they.do(
        "Edit details", {"legal_name_zh": "云川星河科技有限公司", "is_name_correction": True}
    )
    await they.sees("Name corrected")
    await they.keep_snapshot("name corrected")


async def schedule_and_cancel(they: CoveringVisitor, member: str, who: str) -> None:
    await they.become(who)
    await they.open(member)
    day = await they.today() + timedelta(days=15)
    await they.do("Edit details", {"contact_email": "future@unit.example", "valid_from": str(day)})
    await they.sees("future@unit.example")
    await they.keep_snapshot("scheduled")

    await they.open(f"{member}/change")
    await they.sees("The other scheduled changes stay")
    await they.keep_snapshot("scheduled")

    await they.do("Cancel the change")
    await they.sees("Registered details")
    assert "future@unit.example" not in they.page.text()


async def dismiss_a_departure(they: CoveringVisitor, member: str, identifier: str) -> None:
    file = File("名单.csv", "text/csv", f"信用代码,状态\n{identifier},已退会".encode())
    await they.open("/imports")
    await they.do("Check the list first", {"has_changes": "Changes to", "file": file})
    await they.sees("The list says that 1 member has left")
    await they.do("Save the changes and add the tasks")

    await they.open(member)
    await they.sees("says that this member has left")
    await they.keep_snapshot("listed as left")
    await they.do("It is still a member")
    assert "says that this member has left" not in they.page.text()


async def read_the_correction(they: CoveringVisitor, misspelled: str) -> None:
    await they.become("public")
    await they.open("/bulletins")
    bulletin = (await they.suite.http.get("/v1/bulletins/1")).json()
    await they.sees(f"{bulletin['renamed_count'] - 1} renamed")
    await they.sees("Names corrected: 1")

    await open_in_chinese(they, "/bulletins/1")
    await they.sees("名称更正")
    await they.sees(f"原误登记为：{misspelled}")


async def keep_own_details(they: CoveringVisitor, member: str) -> None:
    await they.become("member-a")
    await they.open(member)
    details = {"contact_person": "王芳", "postal_address": "云川市高新区创业路18号"}
    await they.refused("Edit details", {**details, "contact_phone": "找王芳"}, "Contact phone")
    await they.do("Save", {"contact_phone": "0000-7654321", "legal_name_en": "Yunchuan Star Ltd."})
    await they.sees("0000-7654321")
    await they.do("Get a certificate of membership")
    await they.sees("This is to certify that Yunchuan Star Ltd.")
    await they.follow("/verify/")
    await they.sees("The association issued this certificate.")
    await they.sees("has not checked it yet")
    await they.open(member)
    await they.do("Get a no-violation certificate")
    await they.keep_snapshot("unchecked name")
    clearance = they.path
    await they.become("registrar")
    await they.open("/")
    await they.sees("Check a member’s new name")
    await they.follow("Yunchuan Star Ltd.")
    await they.do("Save", {"decision": "No"})
    await they.become("member-a")
    await they.open(clearance)
    await they.sees("The association has rejected this name.")


async def share_the_work(they: CoveringVisitor, office: Scenario, member: str) -> None:
    await office.dispute(1, 0)
    await open_in_chinese(they, f"{member}/invitations")
    await they.do("生成邀请码", {"name": "何静", "scopes": "通知"})
    they.keep_response("invitation code")
    await they.open(member)
    await they.do("Invite a colleague", {"name": "刘洋", "scopes": "Circulars"})
    await they.follow("I have saved the code")
    await they.do("Cancel the invitation 刘洋")
    last_day = str(await they.today() + timedelta(days=300))
    for fields in (
        {"name": "OA系统", "account": "oa", "kind": "Receive circulars"},
        {"name": "陈晨", "account": "chen@unit.example", "scopes": "Cases"},
        {"name": "杨帆", "account": "yang@unit.example", "kind": "Every", "valid_until": last_day},
    ):
        await they.do("Add a representative by account", fields)
    await they.follow("Edit the authorization 杨帆")
    await they.keep_snapshot("prefilled")
    await they.do("Save", {"kind": "Certain", "scopes": "Proposals"})
    await they.sees("The authorization has been changed.")
    await they.do("Set what the system can read", {"reads": "Also"})
    await they.follow("Remove the representative 陈晨")
    await they.sees("knows their secrets. OA系统")
    await they.do("Remove the representative")
    await they.sees("The representative has been removed.")
    await they.keep_snapshot("filled")
    await they.follow("Membership record")
    await they.sees("In consultation")
    await they.keep_snapshot("filled")
    await they.open(member)
    await they.follow("Remove the representative OA系统")
    await they.keep_snapshot("system")
    await they.do("Disconnect the system")
    await they.sees("The system has been disconnected.")


async def hand_over(they: CoveringVisitor, member: str) -> None:
    await they.become("member-b")
    await they.open(member)
    colleague = {"name": "周敏", "account": "zhou@unit.example", "scopes": "Proposals"}
    await they.do("Add a representative by account", colleague)
    await they.do("Invite a colleague", {"name": "赵新", "kind": "Take over"})
    code = they.page.document.xpath("string(//main//code)")
    await they.become("zhao@unit.example")
    await they.open("/claims/new")
    await they.do("Use the code", {"code": code})
    await they.open(member)
    await they.keep_snapshot("taken over")
    await they.follow("Review what you have taken over")
    await they.sees("Who else acts for your organization")
    await they.do("Remove the representative 周敏")
    await they.do("Keep the rest")
    await they.sees("The handover is complete.")


async def keep_the_register(they: CoveringVisitor, member: str, taken: str) -> None:
    await they.become("registrar")
    await they.open(member)
    await they.follow("Edit the office’s notes")
    await they.press("Add a column", {"function": "常务理事", "remark": "2027年会费已缴。"})
    await they.do("Save", {"others-0-column": "传真", "others-0-text": "0000-7654322"})
    await they.follow("Edit the office’s notes")
    await they.keep_snapshot("filled")
    await they.open(member)
    await they.do(
        "Record a returned letter", {"post_returned": True, "legal_representative": "孙婷"}
    )
    await they.sees("still has that access")
    await they.keep_snapshot("new legal representative")
    await they.follow("Same person")
    await they.do("It is the same person")
    await they.sees("The legal representative keeps access.")
    await they.do("Edit details", {"legal_representative": "周航"})
    await they.open("/")
    await they.sees("Check a change of the legal representative")
    await they.open(member)
    await they.follow("Another person")
    await they.sees("This code is for 周航.")
    await they.open(member)
    await they.do("Revoke the authorization 杨帆", {"evidence": "来函〔2027〕6号"})
    await they.do("Do not revoke")
    await they.sees("The revocation has been dropped.")
    await they.do("Revoke the authorization 杨帆", {"evidence": "来函〔2027〕8号"})
    swap = {"identifier": taken, "identifiers_exchanged": True, "evidence": "营业执照"}
    await they.do("Correct the credit code", swap)
    await they.sees("Swaps its code with")
    await they.do("Discard the correction")
    right = {"identifier": invented_identifier(Random(99)), "evidence": "营业执照"}
    await they.do("Correct the credit code", right)
    await open_in_chinese(they, f"{member}/claim-code")
    await they.do("签发启用码", {"reasons": "原法定代表人已离职。"})
    they.keep_response("access code")

    await they.become("registrar-2")
    await they.open(member)
    await they.keep_snapshot("awaiting approval")
    await they.do("Approve the correction")
    await they.do("Approve the revocation")
    await they.sees("The authorization has been revoked.")
    await they.do("Get a certificate of membership")
    await they.open("/members?lacks=reachability")
    await they.sees("A letter was returned")
    await they.keep_snapshot("unreachable")


async def record_and_cancel_terminations(they: CoveringVisitor, member: str, other: str) -> None:
    await they.become("registrar")
    for action, fields in (
        ("Record a merger", {**NOTICE, "successor": other}),
        ("Record a written withdrawal", {"evidence": "来函〔2027〕7号"}),
        ("Record a dissolution", NOTICE),
    ):
        await they.open(member)
        await they.do(action, fields)
        await they.sees("A second registrar checks and approves the termination")
        await they.do("Cancel the termination")


async def contest_a_dissolution(they: CoveringVisitor, member: str) -> None:
    await they.do("Record a dissolution", {**NOTICE, "dissolved_on": "2026-01-05"})
    ending = they.path
    await they.become("registrar-2")
    await they.open(ending)
    await they.do("Approve the termination")
    await they.become("member-c")
    await they.open(member)
    await they.keep_snapshot("dissolution")
    await they.follow("View it or object")
    await they.do("Object to the termination", {"reasons": "我单位仍在经营，公告所指为同名单位。"})
    await they.become("registrar-2")
    await they.open(ending)
    await they.keep_snapshot("contested")
    await they.do("Approve the termination", {"reasons": "已向登记机关核实。"})


async def leave(they: CoveringVisitor, member: str) -> None:
    await they.become("member-d")
    await they.open(member)
    later = str(await they.today() + timedelta(days=40))
    for fields in ({"effective_on": later}, {}):
        await they.do("Leave the convention", fields)
        await they.keep_snapshot("leaving" if fields else "left")
        await they.do("Cancel the withdrawal")
    await they.do("Leave the convention")
    await they.do("Get a certificate of past membership")
    await they.keep_snapshot("past")
    await they.suite.advance(35)


async def restore_a_membership(they: CoveringVisitor, member: str) -> None:
    await they.become("registrar")
    await they.open(member)
    await they.do("Get a certificate of past membership")
    await they.open(member)
    await they.follow("Was the termination a mistake?")
    ending = they.path
    await they.do("Restore the membership", {"evidence": "登记机关来电"})
    await they.do("Keep the termination")
    await they.do("Restore the membership", {"evidence": "登记机关更正公告"})
    await they.become("registrar-2")
    await they.open(ending)
    await they.keep_snapshot("reversal")
    await they.do("Approve restoring the membership")
    await they.sees("The membership continues without a break.")
    await they.keep_snapshot("reversed")
    await they.open("/endings")
    await they.keep_snapshot("filled")
    await they.open("/bulletins")
    await they.click(they.links_in("row")[-1])
    await they.keep_snapshot("with changes")
    await they.follow_download("Download as Word")
    await they.do("Publish a correction", {"correction_zh": "本期退出单位应为1家。"})
    await they.keep_snapshot("correction")


async def read_as_others(they: CoveringVisitor, member: str, former: str) -> None:
    await they.become("case_officer")
    await they.open(member)
    await they.do("Get a no-violation certificate")
    await they.become("secretary")
    await they.open("/members")
    await they.press("Search", {"function": "常务理事"})
    await they.sees("1 found")
    await they.click(they.page.document.xpath("//main//tbody//a")[0])
    await they.sees("2027年会费已缴。")
    await they.become("public")
    await they.open("/members")
    await they.press("Search", {"q": former})
    await they.sees("but a former member does")
    await they.keep_snapshot("former")
    await they.open("/bulletins")
