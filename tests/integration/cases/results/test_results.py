"""Searching published case results (Art. 22)."""

import pytest

from deploy.demo.association import finding
from tests.support.a_case import Case
from tests.support.case_office import CaseOffice

pytestmark = pytest.mark.slow

LONG = "经查，该单位未经许可使用其他单位的数据，违反第十三条。" * 20


@pytest.fixture
async def found(office: CaseOffice) -> CaseOffice:
    """An office with two published results: 1 (a circular, with a summary) and 2 (no breach)."""
    circular, clear = await Case.opened(office), await Case.opened(office)
    await circular.decide("circular")
    short = {"zh": "抓取数据须经许可。", "en": "Scraping needs a permission."}
    await circular.publish(LONG, summary=short)
    await clear.decide(None, finding(1, breach=False))
    await clear.publish(LONG)
    return office


@pytest.mark.parametrize(
    ("query", "numbers"),
    [
        ("", [2, 1]),
        ("provision=art_13", [2, 1]),
        ("provision=art_1", []),
        ("measure=circular", [1]),
        ("measure=none", [2]),
        ("measure=cancellation", []),
        ("q=permission+%E6%8A%93%E5%8F%96", [1]),
        ("q=permission+nothing", []),
        ("year=2001", []),
    ],
)
async def test_results_are_found_by_provision_measure_year_and_words(
    found: CaseOffice, query: str, numbers: list[int]
) -> None:
    results = (await found.officer().get(f"/v1/case-results?{query}"))["items"]
    assert [result["number"] for result in results] == numbers


async def test_a_result_is_found_by_its_year_and_by_the_name_of_the_unit(found: CaseOffice) -> None:
    officer = found.officer()
    (clear, circular) = (await officer.get("/v1/case-results"))["items"]
    year = circular["published_at"][:4]
    assert len((await officer.get(f"/v1/case-results?year={year}"))["items"]) == 2
    case = (await officer.get(f"/v1/violation-cases?unit={circular['member_id']}"))["items"][0]
    (respondent,) = (p for p in case["participants"] if p["capacity"] == "respondent")
    by_name = await officer.get("/v1/case-results", params={"q": respondent["legal_name_zh"]})
    assert [result["number"] for result in by_name["items"]] == [circular["number"]]
    assert clear["member_id"] is None


async def test_a_summary_reads_well_without_the_file(found: CaseOffice) -> None:
    clear, circular = (await found.officer().get("/v1/case-results"))["items"]
    assert (circular["summary_zh"], circular["summary_en"]) == (
        "抓取数据须经许可。",
        "Scraping needs a permission.",
    )
    assert clear["summary_zh"].endswith("。")
    assert 100 < len(clear["summary_zh"]) <= 200
    assert clear["summary_en"] is None
