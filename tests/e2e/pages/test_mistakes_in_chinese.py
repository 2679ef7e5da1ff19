"""A defence that comes by post, and a wrong list that was imported, in Chromium on the Chinese pages."""

from datetime import timedelta

import pytest

from deploy.demo.association import CONDUCT, NO_CONFLICT
from deploy.demo.member_list import invented_member_list
from shared.kernel.actor import Role
from tests.support.amendments.office import a_draft
from tests.support.cases.violation_case import ANY_VERSION, DECISION, FINDINGS, STATEMENT
from tests.support.eventually import eventually
from tests.support.pages.portal_client import page_of
from tests.support.pages.visitor import Visitor, visiting

pytestmark = pytest.mark.asyncio(loop_scope="module")

INVESTIGATOR, DECIDER = 1, 2
DEFENCE = "相关数据均来自公开渠道，我单位未向第三方提供。"


async def go(they, person, path):
    await they.become(person)
    await they.page.goto(f"{they.url}/zh{path}")


async def text_on(they):
    return await they.page.inner_text("main")


async def open_ballot(suite, office):
    secretary = office.with_role(Role.SECRETARY)
    proposal = await secretary.post("/v1/proposals", a_draft(), expect=201)
    await suite.advance(16)

    async def is_open():
        return (await secretary.get(f"/v1/proposals/{proposal['id']}"))["status"] == "open"

    await eventually(is_open)
    return proposal


async def count_members(office):
    return (await office.public().get("/v1/register"))["members_count"]


async def import_eight_after_a_preview_that_adds_none(they, office, before):
    """Return the path of the import."""
    await go(they, "registrar", "/imports")
    await they.page.get_by_label("此前已加入").check()
    await they.attach("先检查名单", "意向单位.csv", "text/csv", invented_member_list(8, seed=94))
    await they.sees("导入8家成员单位")
    assert await count_members(office) == before

    await they.do("导入8家成员单位")
    await they.sees("撤销误录入的记录")
    assert await count_members(office) == before + 8
    return they.page.url.partition("/zh")[2]


async def assert_the_annulment_form_warns_of_the_open_ballot(they, imported):
    await go(they, "registrar", imported)
    await they.follow("撤销误录入的记录")
    await they.sees("当前有表决正在进行")


async def assert_an_approved_annulment_leaves_no_former_members(they, office, imported, before):
    await go(they, "registrar", imported)
    await they.do("撤销误录入的记录", {"reason": "误将意向单位名单导入。"})
    await go(they, "registrar-2", they.page.url.partition("/zh")[2])
    await they.sees("撤销误录入的8家单位")
    await they.do("审批通过")

    assert await count_members(office) == before
    assert (await office.public().get("/v1/members?status=ceased"))["total"] == 0


async def assert_the_ballot_reports_the_annulled_entries(they, ballot):
    async def ballot_counts_annulments():
        await go(they, "secretary", f"/proposals/{ballot['id']}")
        return "有8家单位的记录因误录入被撤销" in await text_on(they)

    await eventually(ballot_counts_annulments)


async def assert_an_entry_is_shown_as_annulled_and_can_be_restored(they, office, before):
    await go(they, "registrar", "/endings")
    await they.follow_first(".row")
    ending = they.page.url.partition("/zh")[2]
    await they.follow_first(".details")
    assert "误录入" in await text_on(they)
    assert "退出" not in await text_on(they)

    await they.follow("恢复成员资格")
    await they.do("恢复成员资格", {"evidence": "入会批复"})
    await go(they, "registrar-2", ending)
    await they.do("同意恢复成员资格")
    assert await count_members(office) == before + 1


@pytest.mark.soak
async def test_a_wrong_list_is_annulled_and_one_entry_restored(browser, suite, office):
    before = await count_members(office)
    async with visiting(browser, suite, Visitor) as they:
        imported = await import_eight_after_a_preview_that_adds_none(they, office, before)
        ballot = await open_ballot(suite, office)

        await assert_the_annulment_form_warns_of_the_open_ballot(they, imported)
        await assert_an_approved_annulment_leaves_no_former_members(they, office, imported, before)
        await assert_the_ballot_reports_the_annulled_entries(they, ballot)
        await assert_an_entry_is_shown_as_annulled_and_can_be_restored(they, office, before)


async def act(office, officer, case, action, body):
    path = f"/v1/violation-cases/{case['id']}/{action}"
    return await office.officer(officer).post(path, body, headers=ANY_VERSION)


async def case_with_an_overdue_response(suite, office, respondent):
    opening = {**STATEMENT, "respondent": office.units[respondent], "allegations": [CONDUCT]}
    case = await office.officer(5).post("/v1/violation-cases", opening, expect=201)
    await act(office, INVESTIGATOR, case, "assignment", {"capacity": "investigator", **NO_CONFLICT})
    await act(office, INVESTIGATOR, case, "service", STATEMENT)
    await office.open_papers(case)
    await suite.advance(20)  # the response is due after 15 days
    return case


async def decide(suite, office, case):
    """Return the page of the printed decision."""
    await act(office, INVESTIGATOR, case, "findings", FINDINGS)
    await office.open_papers(case)
    await suite.advance(20)  # the deadline for the hearing passes
    await act(office, DECIDER, case, "assignment", {"capacity": "decider", **NO_CONFLICT})
    decided = await act(office, DECIDER, case, "decision", DECISION)
    return f"{page_of(case)}/letters/{decided['version']}"


@pytest.mark.soak
async def test_the_printed_decision_gives_the_offices_address(browser, suite, office):
    address = {"name_zh": "云川市互联网行业协会", "office_address": "云川市文华路1号"}
    await office.with_role(Role.SECRETARY).put("/v1/association", address)
    case = await case_with_an_overdue_response(suite, office, respondent=1)

    decision = await decide(suite, office, case)

    async with visiting(browser, suite, Visitor) as they:
        await go(they, "case_officer", decision)
        printed = await text_on(they)
    assert "云川市文华路1号" in printed


@pytest.mark.soak
async def test_a_posted_defence_that_is_recorded_late_is_quoted_as_timely_in_the_decision(
    browser, suite, office, screenshots
):
    case = await case_with_an_overdue_response(suite, office, respondent=0)

    async with visiting(browser, suite, Visitor) as they:
        day = await they.today() - timedelta(days=10)  # before the deadline
        await go(they, "case_officer", page_of(case))
        letter = {"received_on": str(day), "text": DEFENCE, "documents": "答辩书.pdf"}
        await they.do("登记来函（答辩或陈述申辩）", letter)
        await they.sees("来函已在期限内收到，事后补登。")

        await go(they, "case_officer", await decide(suite, office, case))
        printed = await text_on(they)
        if screenshots:
            await they.page.pdf(path=screenshots / "decision.pdf")

    assert f"{day.month}月{day.day}日收到，未超过期限）中陈述：“{DEFENCE}”" in printed
