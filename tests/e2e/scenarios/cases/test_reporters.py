"""Reports from customers, from the authority and by post: follow-up questions and the final answer (Art. 22)."""

import re
from typing import Any

import pytest

from deploy.demo.association import CONDUCT, finding
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient, page_of, text_of
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

C = 2
NAME, STREET = "王芳", "东城区示例街1号"
TO_PRINT = "Print and post a letter"
PDF = ("合同.pdf", b"%PDF-1.7")


def complaint(scenario: Scenario) -> dict[str, Any]:
    alleged = [{**CONDUCT, "citation": "第十三条"}]
    return {"respondent": scenario.units[C], "text": "请调查。", "allegations": alleged}


async def open_case(scenario: Scenario, report: dict[str, Any]) -> dict[str, Any]:
    officer = scenario.officer(3)
    opened = await scenario.do(officer, report, "opening", text="立案。", allegations=[CONDUCT])
    case: dict[str, Any] = await officer.get(f"/v1/violation-cases/{opened['case_id']}")
    return case


async def post_letter(officer: PortalClient, page: str) -> str:
    """Open the report's only unsent letter, mark it as posted, and return its text."""
    assert TO_PRINT in await officer.text("/")
    letter = re.findall(rf"{page}/letters/\d+", await officer.html(page))[-1]
    words = await officer.text(letter)
    await officer.complete(letter)
    assert TO_PRINT not in await officer.text("/")
    assert "This letter has been posted" in await officer.text(letter)
    return words


def letter_fields(scenario: Scenario) -> dict[str, str]:
    """Return the form fields for a complaint by post against unit C, without the sender's address."""
    fields = {f"allegations-0-{name}": value for name, value in CONDUCT.items()}
    return fields | {"respondent": scenario.units[C], "text": "请调查。", "sender_name": NAME}


async def enter_complaint_by_post(scenario: Scenario, officer: PortalClient) -> tuple[str, str]:
    """Enter the complaint, correct its address to ``STREET``, and post the receipt.

    Return the complaint's page and the text of the receipt.
    """
    form = await officer.open_form("/reports/new?by_post=yes")
    entered = await officer.send(
        form, letter_fields(scenario) | {"sender_postal_address": "示例路9号"}
    )
    page = entered.headers["location"].removeprefix("/en")

    await officer.complete(f"{page}/sender", {"postal_address": f"北京市\n{STREET}"})
    return page, await post_letter(officer, page)


async def open_a_case_on_a_letter(
    scenario: Scenario, officer: PortalClient
) -> tuple[str, dict[str, Any]]:
    """Return the complaint's page and the case, whose investigator is officer 1."""
    page, _ = await enter_complaint_by_post(scenario, officer)
    case = await open_case(scenario, await officer.api.get(f"/v1{page}"))
    await scenario.assign(1, case, "investigator")
    return page, case


async def publish_a_breach(scenario: Scenario, case: dict[str, Any]) -> None:
    await scenario.do(scenario.officer(1), case, "service", text="请陈述意见。")
    await scenario.do(scenario.unit(C), case, "response", text="不属实。", complete=True)
    findings: dict[str, Any] = {"findings": [finding(1)], "intended": "circular"}
    await scenario.do(scenario.officer(1), case, "findings", text="查毕。", **findings)
    await scenario.do(scenario.unit(C), case, "response", text="不属实。", complete=True)
    await scenario.assign(2, case, "decider")
    await scenario.do(scenario.officer(2), case, "decision", text="通报。", measure="circular")
    await scenario.do(scenario.officer(2), case, "publication", text={"zh": "通报。"})


async def publish_an_annulment(scenario: Scenario, case: dict[str, Any]) -> None:
    await scenario.do(
        scenario.unit(C), case, "reconsideration-request", text="复议。", complete=True
    )
    await scenario.assign(4, case, "reviewer")
    await scenario.do(
        scenario.officer(4), case, "reconsideration", text="撤销。", outcome="annulled"
    )
    await scenario.do(scenario.officer(4), case, "publication", text={"zh": "撤销。"})


@pytest.fixture
def officer(suite: Suite) -> PortalClient:
    return PortalClient(suite, "front desk", Role.CASE_OFFICER)


async def test_a_complaint_by_post_needs_a_postal_address(
    suite: Suite, officer: PortalClient
) -> None:
    async with association(suite, 3) as scenario:
        form = await officer.open_form("/reports/new?by_post=yes")

        unfinished = await officer.send(form, letter_fields(scenario))
        assert unfinished.status_code == 422
        assert NAME in unfinished.text
        assert HtmlForm(unfinished).invalid == {"sender_postal_address"}

        entered = await officer.send(HtmlForm(unfinished), {"sender_postal_address": "示例路9号"})
        await post_letter(officer, entered.headers["location"].removeprefix("/en"))


async def test_the_receipt_of_a_complaint_is_posted_to_the_corrected_address(
    suite: Suite, officer: PortalClient
) -> None:
    async with association(suite, 3) as scenario:
        page, receipt = await enter_complaint_by_post(scenario, officer)

        assert all(words in receipt for words in (NAME, STREET, "We will decide by"))
        assert page in await officer.html("/"), "the complaint itself remains a task"


async def test_a_question_to_the_sender_is_posted_with_its_enclosure(
    suite: Suite, officer: PortalClient
) -> None:
    async with association(suite, 3) as scenario:
        page, _ = await enter_complaint_by_post(scenario, officer)
        asked = f"{NAME}女士，是哪一天？"

        await officer.complete(f"{page}/question", {"text": asked, "documents": PDF})
        assert re.search(rf"{asked}.*Enclosed: 合同.pdf", await post_letter(officer, page))

        await officer.complete(f"{page}/response", {"text": "来电：六月三日。"})
        assert TO_PRINT not in await officer.text("/"), "recording the reply creates no letter"


async def test_served_allegations_cannot_name_the_sender_of_a_letter(
    suite: Suite, officer: PortalClient
) -> None:
    async with association(suite, 3) as scenario:
        _, case = await open_a_case_on_a_letter(scenario, officer)

        for secret in (NAME, STREET):
            refused = await scenario.do(
                scenario.officer(1), case, "service", 422, text=f"据{secret}称。"
            )
            assert refused["code"] == "names_secret_unit"


async def test_a_customer_complains_by_letter_and_gets_an_answer_by_letter(
    suite: Suite, officer: PortalClient
) -> None:
    async with association(suite, 3) as scenario:
        page, case = await open_a_case_on_a_letter(scenario, officer)

        await publish_a_breach(scenario, case)

        answer = await post_letter(officer, page)
        assert "broke the convention. It broke Art" in answer
        assert "circular" not in answer, "a customer is not told the sanction"


async def test_an_annulment_leads_to_a_letter_that_replaces_the_first_answer(
    suite: Suite, officer: PortalClient
) -> None:
    async with association(suite, 3) as scenario:
        page, case = await open_a_case_on_a_letter(scenario, officer)
        await publish_a_breach(scenario, case)
        await post_letter(officer, page)

        await publish_an_annulment(scenario, case)

        again = await post_letter(officer, page)
        assert "replaces our earlier one" in again
        assert "found no breach" in again


async def test_the_respondent_cannot_read_a_complaint_by_post_even_after_the_case_ends(
    suite: Suite, officer: PortalClient
) -> None:
    async with association(suite, 3) as scenario:
        page, case = await open_a_case_on_a_letter(scenario, officer)
        for publish in (publish_a_breach, publish_an_annulment):
            await publish(scenario, case)
            await post_letter(officer, page)
        respondent = PortalClient.of_unit(suite, scenario.units[C])

        assert STREET not in await respondent.html(page_of(case))
        for secret in (page, f"{page}/letters/1", f"{page}/sender", f"{page}/response"):
            assert (await respondent.get_page(secret)).status_code == 404
        assert page not in await respondent.html("/reports")
        assert (await respondent.api.request("GET", f"/v1{page}/letters")).status_code == 404


@pytest.mark.parametrize("roles", [(), (Role.AUTHORITY,)])
async def test_a_question_is_a_task_for_the_reporter_until_answered(
    suite: Suite, roles: tuple[Role, ...]
) -> None:
    async with association(suite, 3) as scenario:
        person = PortalClient(suite, f"li{len(roles)}@home.example", *roles)
        report = await person.api.post("/v1/reports", complaint(scenario), expect=201)
        page, officer = page_of(report), scenario.officer(1)

        await scenario.do(officer, report, "question", text="有合同吗？")
        assert "Answer the association’s question" in await person.text("/")
        assert "有合同吗？" in await person.text(f"{page}/response")

        await person.complete(f"{page}/response", {"text": "有。", "documents": PDF})
        assert "Answer the association’s question" not in await person.text("/")
        assert len((await scenario.docket(officer, report))[-1]["documents"]) == 1


async def test_a_second_report_points_to_the_open_case(suite: Suite) -> None:
    async with association(suite, 3) as scenario:
        screener = PortalClient(suite, "screener", Role.CASE_OFFICER)
        first = await scenario.person().post("/v1/reports", complaint(scenario), expect=201)
        await open_case(scenario, first)

        second = await scenario.report(0, C)

        assert "A case about this member is already open" in await screener.text(page_of(second))


async def publish_a_discontinuance(scenario: Scenario, case: dict[str, Any]) -> None:
    await scenario.assign(1, case, "investigator")
    await scenario.do(scenario.officer(1), case, "service", text="请陈述意见。")
    await scenario.do(scenario.officer(2), case, "discontinuance", text="已和解。")
    await scenario.do(scenario.officer(2), case, "publication", text={"zh": "已和解。"})


async def test_only_internal_statistics_count_discontinued_cases(suite: Suite) -> None:
    async with association(suite, 3) as scenario:
        screener = PortalClient(suite, "screener", Role.CASE_OFFICER)

        await publish_a_discontinuance(scenario, await scenario.case(C))

        assert "Ended without a decision" in await screener.text("/statistics")
        assert "Ended without a decision" not in await PortalClient(suite).text("/statistics")
        counts = (await scenario.officer(1).get("/v1/case-results/statistics"))["without_breach"]
        figures = (await scenario.with_role(Role.SECRETARY).get("/v1/cases-figures"))["figures"]
        (ended,) = (row["count"] for row in counts if row["verdict"] == "discontinued")
        assert {figure["name"]: figure["count"] for figure in figures}[
            "results_discontinued"
        ] == ended


@pytest.mark.parametrize("roles", [(), (Role.AUTHORITY,)])
async def test_reporter_and_members_are_told_that_a_discontinued_case_clears_no_member(
    suite: Suite, roles: tuple[Role, ...]
) -> None:
    async with association(suite) as scenario:
        person = PortalClient(suite, f"wang{len(roles)}@home.example", *roles)
        member = PortalClient.of_unit(suite, scenario.units[0])
        report = await person.api.post("/v1/reports", complaint(scenario), expect=201)

        await publish_a_discontinuance(scenario, await open_case(scenario, report))

        answer = await person.text(page_of(report))
        assert "has not said whether the member broke" in answer
        # The authority may read results, and a customer may not.
        assert ("Read the result" in answer) == bool(roles)
        assert "not cleared" in await member.text("/case-results")


async def test_an_employee_is_warned_before_complaining_in_the_name_of_the_accused(
    suite: Suite,
) -> None:
    async with association(suite) as scenario:
        employee = PortalClient.of_unit(suite, scenario.units[C])
        incident = {"allegations-0-facts": "多扣了费。", "allegations-0-from_on": "2026-01-05"}
        warned = await employee.submit(
            f"/reports/new?respondent={scenario.units[C]}", {"text": "请查。", **incident}
        )
        assert (warned.status_code, HtmlForm(warned).invalid) == (422, {"is_self_report"})
        assert await employee.api.list_all("/v1/reports") == []
        sent = await employee.send(HtmlForm(warned), {"is_self_report": True})
        assert "within 15 days of receipt" in text_of(await employee.follow(sent))


async def test_a_representative_without_the_permission_is_told_to_complain_in_person(
    suite: Suite,
) -> None:
    async with association(suite) as scenario:
        mandate = {"kind": "entrusted", "name": "李敏", "subject": {"sub": "dev:voter"}}
        path = f"/v1/members/{scenario.units[0]}/representatives"
        await scenario.unit(0).post(path, {**mandate, "scopes": ["vote"]}, expect=201)
        voter = PortalClient(suite, "dev:voter", member=scenario.units[0])
        refused = await voter.get_page("/reports/new")
        assert refused.status_code == 403
        assert "switch to acting for yourself" in text_of(refused)


async def test_the_authority_sees_only_that_the_association_is_late_with_a_complaint(
    suite: Suite,
) -> None:
    async with association(suite) as scenario:
        report = await scenario.report(0, C)
        await scenario.advance_days(25)
        authority = PortalClient(suite, "inspector", Role.AUTHORITY)

        async def is_listed() -> bool:
            return page_of(report) in await authority.html("/reports")

        await eventually(is_listed)
        page = await authority.html(page_of(report))
        assert "The association missed its deadline" in page
        assert not [unit for unit in scenario.units if unit in page]
