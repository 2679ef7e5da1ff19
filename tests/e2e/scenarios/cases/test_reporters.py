"""Customers, the authority and those who write letters are asked and get an answer, like members (Art. 22)."""

import re
from typing import Any

import pytest

from deploy.demo.association import CONDUCT, finding
from shared.kernel.actor import Role
from tests.support.association import Story, association
from tests.support.reader import Reader, page_of
from tests.support.topologies import Suite

pytestmark = pytest.mark.asyncio(loop_scope="module")

C = 2
NAME, STREET = "王芳", "东城区示例街1号"
TO_PRINT = "Print and post a letter"


def complaint(story: Story) -> dict[str, Any]:
    alleged = [{**CONDUCT, "citation": "第十三条"}]
    return {"respondent": story.units[C], "text": "请调查。", "allegations": alleged}


async def case_of(story: Story, report: dict[str, Any]) -> dict[str, Any]:
    officer = story.officer(3)
    opened = await story.do(officer, report, "opening", text="立案。", allegations=[CONDUCT])
    case: dict[str, Any] = await officer.get(f"/v1/violation-cases/{opened['case_id']}")
    return case


async def posted(officer: Reader, page: str) -> str:
    """Find the one letter that waits from the home page, print it and post it. Returns its words."""
    assert TO_PRINT in await officer.text("/")
    letter = re.findall(rf"{page}/letters/\d+", await officer.html(page))[-1]
    words = await officer.text(letter)
    await officer.done(letter, f"POST {letter[1:]}/posting")
    assert TO_PRINT not in await officer.text("/")
    assert "This letter was posted" in await officer.text(letter)
    return words


async def test_a_customer_complains_by_letter_and_gets_an_answer_by_letter(suite: Suite) -> None:
    async with association(suite) as story:
        officer = Reader(suite, "front desk", Role.CASE_OFFICER)
        assert "sender.name" in await officer.html("/reports?do=new&by_post=yes")
        form = {f"allegations.0.{name}": value for name, value in CONDUCT.items()}
        form |= {"respondent": story.units[C], "text": "请调查。", "sender.name": NAME}
        unfinished = await officer.send("/reports?do=new", "POST reports", **form)
        assert (unfinished.status_code, NAME in unfinished.text) == (422, True)
        form["sender.postal_address"] = "示例路9号"
        entered = await officer.send("/reports?do=new", "POST reports", **form)
        page = entered.headers["location"].removeprefix("/en")
        act, report = f"POST {page[1:]}", await officer.api.get(f"/v1{page}")
        await officer.done(page, f"{act}/sender", name=NAME, postal_address=f"北京市\n{STREET}")
        receipt = await posted(officer, page)
        assert all(words in receipt for words in (NAME, STREET, "We decide by"))
        assert page in await officer.html("/")  # nobody has decided

        asked = f"{NAME}女士，是哪一天？"
        await officer.upload(page, f"{act}/question", b"%PDF-1.7", "documents", text=asked)
        assert re.search(rf"{asked} ?Enclosed: documents", await posted(officer, page))
        await officer.done(page, f"{act}/response", text="来电：六月三日。")
        assert TO_PRINT not in await officer.text("/")

        case = await case_of(story, report)
        await story.take(1, case, "investigator")
        for secret in (NAME, STREET):
            refused = await story.do(story.officer(1), case, "service", 422, text=f"据{secret}称。")
            assert refused["code"] == "names_secret_unit"
        await story.do(story.officer(1), case, "service", text="请陈述意见。")
        await story.do(story.unit(C), case, "response", text="不属实。", complete=True)
        found: dict[str, Any] = {"findings": [finding(1)], "intended": "circular"}
        await story.do(story.officer(1), case, "findings", text="查毕。", **found)
        await story.do(story.unit(C), case, "response", text="不属实。", complete=True)
        await story.take(2, case, "decider")
        await story.do(story.officer(2), case, "decision", text="通报。", measure="circular")
        await story.do(story.officer(2), case, "publication", text={"zh": "通报。"})
        answer = await posted(officer, page)
        assert "broke the convention. The provisions that it broke: Art" in answer
        assert "circular" not in answer

        await story.do(story.unit(C), case, "reconsideration-request", text="复议。", complete=True)
        await story.take(4, case, "reviewer")
        await story.do(story.officer(4), case, "reconsideration", text="撤销。", outcome="annulled")
        await story.do(story.officer(4), case, "publication", text={"zh": "撤销。"})
        again = await posted(officer, page)
        assert "replaces our earlier answer" in again
        assert "found no breach" in again
        respondent = Reader.of_unit(suite, story.units[C])
        assert STREET not in await respondent.html(page_of(case))
        assert (await respondent.api.ask("GET", f"/v1{page}/letters")).status_code == 404


@pytest.mark.parametrize("roles", [(), (Role.AUTHORITY,)])
async def test_a_person_is_asked_and_learns_that_a_settled_case_clears_nobody(
    suite: Suite, roles: tuple[Role, ...]
) -> None:
    async with association(suite) as story:
        person = Reader(suite, f"wang{len(roles)}@home.example", *roles)
        report = await person.api.post("/v1/reports", complaint(story), expect=201)
        page, officer = page_of(report), story.officer(1)
        await story.do(officer, report, "question", text="有合同吗？")
        assert "Answer a question" in await person.text("/")
        sent = await person.upload(
            page, f"POST {page[1:]}/response", b"%PDF-1.7", "documents", text="有。"
        )
        assert sent.status_code == 303
        assert "Answer a question" not in await person.text("/")
        assert len((await story.docket(officer, report))[-1]["documents"]) == 1

        case = await case_of(story, report)
        second = await story.report(0, C)
        screener = Reader(suite, "screener", Role.CASE_OFFICER)
        assert "A case about this unit is open" in await screener.text(page_of(second))
        await story.take(1, case, "investigator")
        await story.do(officer, case, "service", text="请陈述意见。")
        await story.do(story.officer(2), case, "discontinuance", text="已和解。")
        await story.do(story.officer(2), case, "publication", text={"zh": "已和解。"})
        answer = await person.text(page)
        assert "has not said whether the member broke" in answer
        assert ("Read the result" in answer) == bool(roles)
        assert "not cleared" in await Reader.of_unit(suite, story.units[0]).text("/case-results")
        counts = (await officer.get("/v1/case-results/statistics"))["without_breach"]
        figures = (await story.holder(Role.SECRETARY).get("/v1/cases-figures"))["figures"]
        (ended,) = (one["count"] for one in counts if one["verdict"] == "discontinued")
        assert {one["name"]: one["count"] for one in figures}["results_discontinued"] == ended
