"""The convention of another industry needs no code changes: its headings, rules and sectors are imported with its
text.
"""

from datetime import datetime, timedelta

import pytest

from tests.support.amendments.convention import HOLIDAYS_OFF
from tests.support.amendments.convention_changes import CONVENTION, IMPORTS
from tests.support.amendments.office import AmendmentsOffice, Json, a_draft
from tests.support.amendments.published_texts import CHINESE_PAGE, ENGLISH_PAGE
from tests.support.suite import status_and_code

pytestmark = pytest.mark.slow

TEXT = """货运行业自律公约
第一节 货运单位应当按时交货。
1. 不得超载；
2. 不得疲劳驾驶。
第二节 四分之一以上单位可以提议修改。
第三节 五分之三以上（不含本数）单位同意的，予以修改。
"""
HEADINGS = {"chapter": "第{一}编", "article": "第{一}节", "item": "{1}.", "annex": "附录{一}"}
RULES = [
    {
        "key": "amendment.initiative",
        "value": {"numerator": 1, "denominator": 4},
        "article": "2",
    },
    {
        "key": "amendment.adoption",
        "value": {"numerator": 3, "denominator": 5, "inclusive": False},
        "article": "3",
    },
    {"key": "ballot.notice_term", "value": {"months": 0, "days": 90}, "article": "3"},
]
SECTORS = [
    {"key": "road", "name_zh": "公路运输", "name_en": "Road"},
    {"key": "rail", "name_zh": "铁路运输", "name_en": "Rail"},
]
FREIGHT_IMPORT = {
    "text": TEXT,
    "title": {"zh": "货运行业自律公约"},
    "headings": {"zh": HEADINGS},
    "rule_changes": [*RULES, HOLIDAYS_OFF],
    "sectors": SECTORS,
    "in_force_on": "2020-01-01",
}
ENGLISH_IMPORT = {
    "text": ENGLISH_PAGE,
    "title": {"en": "Code of Conduct"},
    "in_force_on": "2020-01-01",
}
ENGLISH_ADOPTION_RULE = {
    "key": "amendment.adoption",
    "value": {"numerator": 2, "denominator": 3},
    "article": "3",
}


async def test_an_imported_convention_keeps_its_own_headings(empty: AmendmentsOffice) -> None:
    imported = await empty.secretary.post(IMPORTS, FREIGHT_IMPORT, expect=201)

    assert (imported["chapters"], imported["articles"], imported["items"]) == (0, 3, 2)
    provisions = (await empty.public.get(CONVENTION))["provisions"]
    assert [p["label"]["zh"] for p in provisions] == ["第一节", "1.", "2.", "第二节", "第三节"]


async def test_imported_sectors_are_published_to_the_other_services(
    empty: AmendmentsOffice,
) -> None:
    await empty.secretary.post(IMPORTS, FREIGHT_IMPORT, expect=201)

    (announced,) = await empty.announced("amendments.rulebook.in_force.v1")
    assert [sector["key"] for sector in announced["sectors"]] == ["road", "rail"]


async def propose_as_one_of_20_members(office: AmendmentsOffice) -> Json:
    await office.secretary.post(IMPORTS, FREIGHT_IMPORT, expect=201)
    proposer, *_ = await office.members(20)
    return await office.propose(office.as_member(proposer), a_draft("art_1_2"))


async def call_a_ballot_of_20_members(office: AmendmentsOffice) -> Json:
    proposal = await propose_as_one_of_20_members(office)
    for unit in office.current_members()[1:5]:
        path = f"/v1/proposals/{proposal['id']}/supports"
        await office.as_member(unit).request("PUT", path, expect=200)
    return await office.read(proposal)


async def test_a_proposal_needs_the_imported_quarter_of_the_members(
    empty: AmendmentsOffice,
) -> None:
    proposal = await propose_as_one_of_20_members(empty)

    assert proposal["needed"] == {
        "needed": 5,
        "of": 20,
        "ratio": {"numerator": 1, "denominator": 4, "inclusive": True, "of": "members"},
        "basis": {"rule": "amendment.initiative", "article": "2", "rulebook_version": 2},
    }


async def test_a_ballot_is_called_with_the_imported_notice_period(empty: AmendmentsOffice) -> None:
    called = await call_a_ballot_of_20_members(empty)

    notice = datetime.fromisoformat(called["due_at"]) - datetime.fromisoformat(called["created_at"])
    assert timedelta(days=90) < notice <= timedelta(days=91)


async def test_exactly_three_fifths_miss_an_imported_majority_of_more_than_three_fifths(
    empty: AmendmentsOffice,
) -> None:
    ballot = await empty.open(await call_a_ballot_of_20_members(empty))

    await empty.votes(ballot, empty.current_members()[:12])

    assert ballot["needed"]["needed"] == 13
    assert (await empty.count(ballot))["status"] == "rejected"


async def test_an_article_that_states_an_imported_rule_cannot_be_amended_without_the_rule(
    empty: AmendmentsOffice,
) -> None:
    await empty.secretary.post(IMPORTS, FREIGHT_IMPORT, expect=201)

    refused = await empty.secretary.request("POST", "/v1/proposals", a_draft("art_3"))

    assert (status_and_code(refused)[0], refused.json()["keys"]) == (422, ["amendment.adoption"])


async def import_english_code(office: AmendmentsOffice) -> Json:
    body = {**ENGLISH_IMPORT, "rule_changes": [ENGLISH_ADOPTION_RULE]}
    imported: Json = await office.secretary.post(IMPORTS, body, expect=201)
    return imported


async def propose_in_english(office: AmendmentsOffice) -> Json:
    replaced = {"kind": "replace", "id": "art_4", "texts": {"en": "In force at once."}}
    draft = {"base_version": 1, "changes": [replaced], "title": {"en": "Force"}}
    return await office.propose(draft={**draft, "reasons": {"en": "Clearer."}})


async def test_dry_run_lists_the_detected_heading_formats(empty: AmendmentsOffice) -> None:
    checked = await empty.secretary.post(f"{IMPORTS}?dry_run=true", ENGLISH_IMPORT, expect=201)

    forms = {heading["kind"]: heading["form"] for heading in checked["headings"]}
    assert forms == {"chapter": "Part {One}", "article": "Section {1}", "item": "({a})"}


async def test_a_rule_that_cites_a_missing_article_is_listed_until_it_cites_an_existing_one(
    empty: AmendmentsOffice,
) -> None:
    """By default the majority cites Art. 27. The English code has four articles, and states it in the third."""
    checked = await empty.secretary.post(f"{IMPORTS}?dry_run=true", ENGLISH_IMPORT, expect=201)
    imported = await import_english_code(empty)

    without = {rule["key"]: rule["article"] for rule in checked["rules_without_article"]}
    assert without["amendment.adoption"] == "27"
    assert "amendment.adoption" not in {r["key"] for r in imported["rules_without_article"]}


async def test_an_english_convention_is_binding_in_english(empty: AmendmentsOffice) -> None:
    await import_english_code(empty)

    text = await empty.public.get(CONVENTION)
    markdown = await empty.public.request("GET", CONVENTION, headers={"Accept": "text/markdown"})

    assert (text["binding"], text["titles"]) == ("en", {"zh": None, "en": "Code of Conduct"})
    assert markdown.headers["content-language"] == "en"
    assert "**Section 4** Force" in markdown.text
    assert "translation" not in markdown.text


async def test_a_proposal_to_amend_an_english_convention_needs_no_chinese_text(
    empty: AmendmentsOffice,
) -> None:
    await import_english_code(empty)

    proposal = await propose_in_english(empty)

    (change,) = (await empty.secretary.get(f"/v1/proposals/{proposal['id']}/redline"))["provisions"]
    assert (change["id"], change["zh"]) == ("art_4", [])


async def test_dry_run_predicts_that_a_convention_with_a_proposal_cannot_be_imported_again(
    empty: AmendmentsOffice,
) -> None:
    await import_english_code(empty)
    await propose_in_english(empty)

    busy = await empty.secretary.post(f"{IMPORTS}?dry_run=true", ENGLISH_IMPORT, expect=201)

    assert busy["can_be_imported"] is False
    await empty.secretary.post(IMPORTS, ENGLISH_IMPORT, expect=409)


async def test_an_article_can_be_inserted_into_a_section(empty: AmendmentsOffice) -> None:
    body = {"text": CHINESE_PAGE, "title": {"zh": "货运行业自律公约"}}
    imported = await empty.secretary.post(IMPORTS, {**body, "valid_on": "2020-01-01"}, expect=201)
    assert (imported["chapters"], imported["sections"], imported["articles"]) == (2, 3, 3)
    texts = {"zh": "成员应当培训驾驶员。"}
    new = {"kind": "insert", "id": "art_2-1", "texts": texts}
    draft = {"base_version": 1, "title": {"zh": "培训"}, "reasons": {"zh": "安全。"}}
    await empty.secretary.post("/v1/proposals", {**draft, "changes": [new]}, expect=201)
    wrong = {**new, "parent": "ch_1_1"}
    await empty.secretary.post("/v1/proposals", {**draft, "changes": [wrong]}, expect=422)
    exported = await empty.public.request(
        "GET", CONVENTION, headers={"Accept": "application/akn+xml"}
    )
    assert '<section eId="chp_1__sec_2">' in exported.text
