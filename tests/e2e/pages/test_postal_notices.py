"""What a member without e-mail or an account is told by post, apart from a case's main papers."""

from datetime import timedelta

import pytest
import pytest_asyncio

from deploy.demo.association import CONDUCT
from deploy.demo.caller import if_match
from deploy.demo.postal_member import ADDRESS, POSTAL_MEMBER
from services.portal.views.inspections import letters
from shared.kernel.actor import Role
from tests.e2e.pages.coverage import covering
from tests.e2e.pages.postal_member import go, import_member
from tests.support.eventually import eventually
from tests.support.pages.documents import printed_text, read_word, squeezed
from tests.support.pages.portal_client import page_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

NOT_ONLINE = f"{POSTAL_MEMBER}没有可以在线查看本页的人员"


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def member(suite, office):
    return await import_member(suite, office)


async def served_case(scenario, place):
    case = await scenario.case(place)
    await scenario.assign(1, case, "investigator")
    return await scenario.do(scenario.officer(1), case, "service", text="请说明情况。")


async def record_merger(office, place, successor_id):
    """Enter that a member has merged into another, and return the termination's id."""
    registrar = office.with_role(Role.REGISTRAR)
    path = f"/v1/members/{office.units[place]}"
    merger = {"successor_member_id": successor_id, "evidence": "合并协议"}
    merged = await registrar.post(
        f"{path}/merger", merger, headers=if_match(await registrar.get(path))
    )
    return merged["details"]["announced_endings"][0]["id"]


async def test_one_print_job_has_the_letters_of_an_inspection(browser, suite, member, screenshots):
    async with covering(browser, suite, [letters.router], screenshots) as they:
        await they.become("case_officer")
        await they.open("/inspections")
        request = {
            "title": "专项检查",
            "text": "请自查用户信息的使用情况。",
            "provisions": "Article 8",
        }
        await they.do("Start an inspection", request)
        await they.sees("Some members must still be asked by post")
        await they.keep_snapshot("by post")

        await they.follow("Print their letters")
        printed = printed_text(they.page.source)
        word_file = await they.page.http.get(f"{they.url}/zh{they.path}.docx")

    assert ADDRESS in printed
    assert request["text"] in printed
    assert f"{POSTAL_MEMBER}：" in read_word(word_file.content).lines


async def extend_the_response_deadline(they, member, case):
    """Return the new deadline."""
    until = await they.today() + timedelta(30)
    extension = {"deadline": "violation.response_term", "until": str(until)}
    await member.do(member.officer(1), case, "extension", text="材料较多。", **extension)
    return until


async def test_an_extension_produces_a_letter_with_the_new_deadline(
    browser, suite, member, screenshots
):
    case = await served_case(member, 0)

    async with covering(browser, suite, [], screenshots) as they:
        until = await extend_the_response_deadline(they, member, case)

        await go(they, "case_officer", page_of(case))
        await they.follow("期限变更通知书")
        they.keep_response("deadline")
        assert f"{until.month}月{until.day}日" in printed_text(they.page.source)


async def test_a_discontinuance_produces_a_letter_to_post_with_the_reasons(
    browser, suite, member, screenshots
):
    case = await served_case(member, 0)

    async with covering(browser, suite, [], screenshots) as they:
        await extend_the_response_deadline(they, member, case)  # its letter is still unposted
        await member.do(member.officer(2), case, "discontinuance", text="立案有误。")

        await go(they, "case_officer", page_of(case))
        await they.sees("尚未寄出：案件终止通知书")
        await they.follow("案件终止通知书")
        they.keep_response("discontinuance")
        assert "立案有误。" in printed_text(they.page.source)


async def test_the_registrar_is_warned_that_a_successor_cannot_read_the_merger_online(
    browser, suite, office, member, screenshots
):
    ending_id = await record_merger(office, 1, member.units[0])

    async with covering(browser, suite, [], screenshots) as they:
        await go(they, "registrar", f"/endings/{ending_id}")
        they.keep_response("merger")

        await they.sees(NOT_ONLINE)


async def complete_merger(office, place, successor):
    ending_id = await record_merger(office, place, successor.units[0])
    await successor.with_role(Role.REGISTRAR).post(f"/v1/endings/{ending_id}/confirmation")
    await office.advance_days(11)  # the merger takes effect after ten days for objections


async def test_a_successor_gets_the_allegations_by_post(
    browser, suite, office, member, screenshots
):
    case = await served_case(office, 0)

    async def papers():
        return (await office.officer(1).get(f"{case['url']}/postings"))["papers"]

    await complete_merger(office, 0, member)

    (paper,) = await eventually(papers)
    async with covering(browser, suite, [], screenshots) as they:
        await go(they, "case_officer", f"{page_of(case)}/letters/{paper['number']}")
        they.keep_response("succession")
        printed = printed_text(they.page.source)
    assert f"{ADDRESS}{POSTAL_MEMBER}" in printed
    assert squeezed(CONDUCT["facts"]) in printed
