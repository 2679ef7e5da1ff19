"""Searching published case results (Art. 22)."""

from datetime import datetime

import pytest
import pytest_asyncio

from deploy.demo.association import finding
from shared.contracts.base import envelope
from shared.contracts.membership_names import NameRejected
from shared.kernel.ids import new_id
from shared.kernel.time_limits import civil_day
from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import Case
from tests.support.messaging.event_pipeline import consume_events
from tests.support.postgres import ZONE

pytestmark = pytest.mark.slow

LONG = "经查，该单位未经许可使用其他单位的数据，违反第十三条。" * 20


@pytest_asyncio.fixture(loop_scope="session")
async def office_with_results(office: CaseOffice) -> CaseOffice:
    """An office with two published results: 1 (a circular, with a summary) and 2 (no breach)."""
    circular, clear = await Case.open(office), await Case.open(office)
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
async def test_results_can_be_filtered_by_provision_measure_year_and_keywords(
    office_with_results: CaseOffice, query: str, numbers: list[int]
) -> None:
    results = (await office_with_results.officer().get(f"/v1/case-results?{query}"))["items"]
    assert [result["number"] for result in results] == numbers


async def test_a_result_is_found_by_its_year_and_by_the_name_of_the_unit(
    office_with_results: CaseOffice,
) -> None:
    officer = office_with_results.officer()
    (clear, circular) = (await officer.get("/v1/case-results"))["items"]
    year = civil_day(datetime.fromisoformat(circular["published_at"]), ZONE).year
    assert len((await officer.get(f"/v1/case-results?year={year}"))["items"]) == 2
    case = (await officer.get(f"/v1/violation-cases?unit={circular['member_id']}"))["items"][0]
    (respondent,) = (p for p in case["participants"] if p["capacity"] == "respondent")
    by_name = await officer.get("/v1/case-results", params={"q": respondent["legal_name_zh"]})
    assert [result["number"] for result in by_name["items"]] == [circular["number"]]
    assert clear["member_id"] is None


@pytest.mark.parametrize(
    ("names", "is_found"),
    [(["冒用", "正名"], False), (["冒用", "正名", "冒用"], True)],
    ids=["replaced", "entered by a registrar after all"],
)
async def test_a_rejected_name_finds_a_result_only_while_the_member_has_it(
    office_with_results: CaseOffice, names: list[str], is_found: bool
) -> None:
    office, officer = office_with_results, office_with_results.officer()
    member_id = (await officer.get("/v1/case-results/1"))["member_id"]
    for name in ("旧名", *names):
        office.register.change_particulars(member_id, "access", name=name)
    await office.sync_roster()
    rejected = office.register.changes[-len(names)].model_dump()["legal_name_zh"]
    assert await officer.list_all("/v1/case-results?q=冒用")

    event = NameRejected(
        name_id=new_id("nam"), member_id=member_id, legal_name_zh=rejected, legal_name_en=None
    )
    sent = envelope(event, id=new_id("evt"), sequence=1, time=office.register.now)
    await consume_events(office.database, office.service.handlers, [sent])

    assert bool(await officer.list_all("/v1/case-results?q=冒用")) == is_found
    assert await officer.list_all("/v1/case-results?q=旧名")


async def test_summary_defaults_to_the_first_sentences_of_the_text(
    office_with_results: CaseOffice,
) -> None:
    clear, circular = (await office_with_results.officer().get("/v1/case-results"))["items"]
    assert (circular["summary_zh"], circular["summary_en"]) == (
        "抓取数据须经许可。",
        "Scraping needs a permission.",
    )
    assert clear["summary_zh"].endswith("。")
    assert 100 < len(clear["summary_zh"]) <= 200
    assert clear["summary_en"] is None
