"""The home page of each role, deadlines, search and the menu, on the pages."""

import pytest

from services.portal.views import home
from shared.kernel.actor import Role
from tests.e2e.pages.coverage import covering

pytestmark = pytest.mark.asyncio(loop_scope="module")

HOMES = {
    "public": "6 members",
    "applicant": "Apply to join",
    "member-a": "Return the reply form",
    "secretary": "0 of 6 replied",
    "registrar": "Applications",
    "ballot_officer": "Voting is open",
    "case_officer": "Handle the case",
    "mediator": "Disputes",
    "authority": "Published results",
    "operator": "System status",
}
EXEMPT = {
    "/calendar/{secret}.ics": "for calendar apps; see test_calendars.py",
    "/download": "the end of a sign-in; see test_sign_in_mishaps.py",
    "/cases-agenda": "a redirect; see test_redirects.py",
    "/notifications-agenda": "a redirect; see test_redirects.py",
    "operator /agenda/calendar": "an operator has no deadlines",
    "guest /agenda/calendar": "a person without an application or complaint has no deadlines",
}


async def prepare(office):
    await office.amend("art_5")
    secretary = office.with_role(Role.SECRETARY)
    change = {"kind": "replace", "id": "art_8", "texts": {"zh": "信息泄露须在72小时内告知用户。"}}
    words = {"title": {"zh": "信息泄露须在72小时内告知用户"}, "reasons": {"zh": "保护用户。"}}
    await secretary.post("/v1/proposals", {"base_version": 2, "changes": [change], **words}, 201)
    await office.advance_days(16)
    draft = {
        "category": "self_discipline",
        "title": {"zh": "关于召开2027年会员大会的通知"},
        "body": {"zh": "各成员单位：\n定于5月20日召开会员大会。"},
        "audience": {"kind": "all"},
        "reply_slip": "是否参加：参加 / 不参加",
    }
    await secretary.act(await secretary.post("/v1/circulars", draft, 201), "issue")
    await office.unit(1).post(
        "/v1/petitions", {"title": "建议举办合规培训", "text": "请安排。"}, 201
    )
    await office.dispute(1, 0)
    await office.case(2)


async def assert_the_home_page_shows_the_roles_work(they, text):
    await they.open("/")
    await they.sees(text)


async def assert_the_agenda_offers_a_calendar(they):
    await they.open("/agenda")
    await they.do("Show deadlines in your calendar")
    await they.sees(".ics")


async def assert_search_finds_a_circular_and_an_article(they):
    await they.become("member-a")
    await they.open("/search?q=会员大会")
    await they.sees("关于召开2027年会员大会的通知")
    await they.keep_snapshot("results")

    await they.open("/search?q=8")
    await they.sees("Article 8")


async def test_each_role_finds_its_work_through_the_home_page_agenda_and_search(
    browser, suite, office, screenshots
):
    await prepare(office)

    async with covering(browser, suite, home.ROUTERS, screenshots, EXEMPT) as they:
        for person, text in HOMES.items():
            await they.become(person)
            await assert_the_home_page_shows_the_roles_work(they, text)
            if person not in ("public", "operator", "applicant"):  # they have no deadlines
                await assert_the_agenda_offers_a_calendar(they)
            await they.open("/menu")

        await assert_search_finds_a_circular_and_an_article(they)

        await they.become("public")
        await they.open("/signed-out")
