"""One member's defence is recorded in another's case, in Chromium on the Chinese pages."""

import pytest

from deploy.demo.association import CONDUCT, Association
from deploy.demo.postal_member import revoke_demo_account
from services.portal.sign_in import ACTING_FOR_COOKIE
from shared.kernel.actor import Role
from tests.support.cases.letters import DEFENCE, REASON
from tests.support.cases.violation_case import DECISION, FINDINGS, STATEMENT, Case
from tests.support.eventually import eventually
from tests.support.pages.documents import read_word
from tests.support.pages.visitor import Visitor, visiting
from tests.support.scenario import scenario_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

READERS = ("case_officer", "member-b")
INVESTIGATOR, DECIDER, REVIEWER = 1, 2, 3


async def read(they, person, path):
    await they.become(person)
    await they.page.goto(f"{they.url}/zh{path}")
    return await they.page.inner_text("main")


async def read_decision(they, path, screenshots):
    """Return the text of a decision, which is the same for the office and the member."""
    copies = set()
    for person in READERS:
        await read(they, person, path)
        copies.add(await they.page.inner_text(".paper"))
    if screenshots:
        file = screenshots / f"letter-in-error-{path.rpartition('/')[2]}.pdf"
        await they.page.pdf(path=file, prefer_css_page_size=True)
    (text,) = copies
    return text


async def keep_picture(they, screenshots, name):
    if screenshots:
        await they.page.screenshot(path=screenshots / f"letter-in-error-{name}.png", full_page=True)


async def serve_a_case_on_member_b(they, office):
    """Return the case and the member's Chinese name."""
    await they.become("member-b")
    cookies = {cookie["name"]: cookie["value"] for cookie in await they.page.context.cookies()}
    member = await office.public().get(f"/v1/members/{cookies[ACTING_FOR_COOKIE]}")
    opening = {**STATEMENT, "respondent": member["id"], "allegations": [CONDUCT]}
    opened = await office.officer(5).post("/v1/violation-cases", opening, expect=201)
    case = Case(office, f"/v1/violation-cases/{opened['id']}")
    await case.serve()
    return case, member["legal_name_zh"]


async def record_the_wrong_defence(they, path, name):
    await read(they, "case_officer", f"{path}/incoming-letter")
    letter = {
        "received_on": str(await they.today()),
        "text": DEFENCE,
        "documents": "答辩书.pdf",
    }
    await they.do(f"登记{name}的来函", letter)


async def open_papers(case):
    found = await case.office.officer(5).get(case.path)
    await Association.open_papers(case.office, found)  # member B is not among the office's own


async def decide(suite, case):
    """Let the member's deadlines pass, and return the number of the decision."""
    await open_papers(case)
    await suite.advance(20)  # the deadline for the response
    await case.as_officer(INVESTIGATOR, "findings", FINDINGS)
    await open_papers(case)
    await suite.advance(20)  # the deadline for the hearing
    await case.assign(DECIDER, "decider")
    return (await case.as_officer(DECIDER, "decision", DECISION))["version"]


async def assert_the_decision_stands_but_no_longer_quotes_the_letter(they, decision, screenshots):
    printed = await read_decision(they, decision, screenshots)
    assert "标记为误登记，此处不再引用" in printed
    assert "内部通报" in printed
    assert DEFENCE not in printed

    await they.become("case_officer")
    word = await they.page.request.get(f"{they.url}/zh{decision}.docx")
    assert DEFENCE not in read_word(await word.body()).source


async def assert_a_new_ruling_says_that_it_ignores_the_letter(they, case, path, screenshots):
    await they.do("提起重审", {"text": "原决定引用了误登记的来函。"})
    await case.assign(REVIEWER, "reviewer")
    reviewed = await case.as_officer(
        REVIEWER, "reconsideration", {**STATEMENT, "outcome": "confirmed"}
    )

    printed = await read_decision(they, f"{path}/letters/{reviewed['version']}", screenshots)
    assert "标记为误登记，不作为本决定的依据" in printed


@pytest.mark.soak
async def test_a_letter_in_the_wrong_case_is_marked_and_erased(browser, suite, office, screenshots):
    async with visiting(browser, suite, Visitor) as they:
        case, name = await serve_a_case_on_member_b(they, office)
        path = case.path.removeprefix("/v1")
        await record_the_wrong_defence(they, path, name)
        decision = f"{path}/letters/{await decide(suite, case)}"
        assert DEFENCE in await read(they, "member-b", decision)

        await mark_the_letter(they, path, screenshots)
        await assert_the_decision_stands_but_no_longer_quotes_the_letter(
            they, decision, screenshots
        )

        await erase_the_scan(they, path, screenshots)
        await assert_a_new_ruling_says_that_it_ignores_the_letter(they, case, path, screenshots)


async def mark_the_letter(they, path, screenshots):
    await read(they, "case_officer", path)
    await they.do("标记为误登记", {"reason": REASON})

    for person in READERS:
        page = await read(they, person, path)
        await keep_picture(they, screenshots, person)
        assert "来函系误登记" in page
        assert "应由案件专员提起重审" in page
        for secret in (DEFENCE, REASON, "答辩书.pdf"):
            assert (secret in page) == (person == "case_officer")

    async def both_are_told():
        inbox = await read(they, "member-b", "/inbox")
        colleagues = await read(they, "case_officer-2", "/inbox")
        return "被标记为误登记" in inbox and "被标记为误登记" in colleagues

    await eventually(both_are_told)


async def erase_the_scan(they, path, screenshots):
    await read(they, "case_officer", path)
    await they.do("删除“答辩书.pdf”", {"reason": REASON})

    await read(they, "case_officer-2", "/pending-acts")
    await keep_picture(they, screenshots, "approvals")
    await they.follow("删除“答辩书.pdf”")
    await they.do("审批删除申请")

    assert "答辩书.pdf" not in await read(they, "case_officer-2", "/pending-acts")
    assert REASON not in await read(they, "member-b", path)
    await read(they, "case_officer", path)


async def remove_the_first_members_account(suite, office):
    registrars = [
        office.with_role(Role.REGISTRAR),
        scenario_of(suite, office.units[1:]).with_role(Role.REGISTRAR),
    ]
    await revoke_demo_account(office.units[0], *registrars)

    async def has_lost_access():
        return (await office.unit(0).request("GET", "/v1/violation-cases")).is_error

    await eventually(has_lost_access)


async def record_and_mark_a_letter(they, path):
    await read(they, "case_officer", path)
    letter = {"received_on": str(await they.today()), "text": DEFENCE, "documents": "来函.pdf"}
    await they.do("登记来函", letter)
    await they.do("标记为误登记", {"reason": REASON})


async def assert_the_notice_still_awaits_posting_after_a_later_paper(they, suite, case, path):
    await suite.advance(1)
    await case.as_officer(INVESTIGATOR, "service")  # the allegations are served again

    assert "尚未寄出：来函误登记告知书" in await read(they, "case_officer", path)


async def assert_the_notice_invites_an_objection_and_omits_the_reason(they, screenshots):
    await they.follow("来函误登记告知书")
    await keep_picture(they, screenshots, "notice")

    printed = await they.page.inner_text(".paper")
    assert "如确系贵单位所寄，请立即联系协会。" in printed
    assert REASON not in printed


@pytest.mark.soak
async def test_a_member_without_an_account_is_told_of_the_mark_by_post_but_not_of_its_reason(
    browser, suite, office, screenshots
):
    await remove_the_first_members_account(suite, office)
    case = await Case.open(office, respondent=0)
    await case.serve()
    path = case.path.removeprefix("/v1")

    async with visiting(browser, suite, Visitor) as they:
        await record_and_mark_a_letter(they, path)

        await assert_the_notice_still_awaits_posting_after_a_later_paper(they, suite, case, path)
        await assert_the_notice_invites_an_objection_and_omits_the_reason(they, screenshots)
        await they.do("标记为已寄出")
