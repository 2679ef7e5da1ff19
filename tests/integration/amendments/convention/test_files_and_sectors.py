"""Reading the text from a file, and changing the sectors after the import."""

import asyncio
import threading
from datetime import timedelta

import pytest

from shared.isolation import PARSERS
from tests.support.amendments.convention import convention_import_body
from tests.support.data import DATA

EXTRACTIONS, SECTORS = "/v1/convention/extractions", "/v1/sectors"
ROAD = {"key": "road", "name_zh": "公路运输", "name_en": "Road"}
PARSER_SLOTS = 18
"""Two parsers run, and 16 wait."""


@pytest.mark.slow
async def test_the_text_of_a_file_can_be_imported_and_a_damaged_file_is_explained(empty):
    file = (DATA / "conventions" / "chromium.pdf").read_bytes()
    found = await empty.secretary.post(EXTRACTIONS, content=file, expect=200)
    assert [warning["code"] for warning in found["warnings"]] == ["pdf_paragraphs"]
    body = {"text": found["text"], "title": {"zh": found["title"]}, "in_force_on": "2020-01-01"}
    imported = await empty.secretary.post("/v1/convention/imports", body, expect=201)
    assert (imported["chapters"], imported["articles"], imported["items"]) == (3, 8, 3)
    for cut in (file[:9000], b"PK\x03\x04"):
        refused = await empty.secretary.post(EXTRACTIONS, content=cut, expect=422)
        assert (refused["code"], refused["reason"]) == ("text_file_unreadable", "damaged")


async def assert_no_transaction_is_open(empty):
    assert not await empty.scalar(
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
        " AND state = 'idle in transaction'"
    )


async def test_files_wait_for_a_parser_without_a_transaction_or_are_refused_as_busy(empty):
    """Two uploads compete for the last slot in the parser queue."""
    release = threading.Event()
    slow = [asyncio.create_task(PARSERS.run(release.wait)) for _ in range(PARSER_SLOTS - 1)]
    await asyncio.sleep(0)

    uploads = [
        asyncio.create_task(empty.secretary.request("POST", EXTRACTIONS, content=b"text"))
        for _ in range(2)
    ]

    try:
        (refused,), (waiting,) = await asyncio.wait(uploads, return_when=asyncio.FIRST_COMPLETED)
        assert refused.result().status_code == 503
        assert refused.result().json()["reason"] == "busy"
        await assert_no_transaction_is_open(empty)
    finally:
        release.set()

    # The waiting upload reaches a parser, which does not know its format.
    assert (await waiting).json()["reason"] == "other_format"
    await asyncio.gather(*slow)


async def test_sectors_need_a_text(empty):
    refused = await empty.secretary.request("PUT", SECTORS, {"items": [ROAD]}, expect=409)
    assert refused.json()["code"] == "convention_not_imported"


async def test_a_sector_cannot_be_listed_twice(office):
    repeated = {"items": [ROAD, ROAD | {"key": "other"}]}

    refused = await office.secretary.request("PUT", SECTORS, repeated, expect=422)

    assert refused.json()["code"] == "sector_repeated"


async def test_a_repeated_import_without_sectors_keeps_those_of_the_association(empty):
    own = convention_import_body(sectors=[ROAD])
    await empty.secretary.post("/v1/convention/imports", own, expect=201)

    await empty.secretary.post("/v1/convention/imports", convention_import_body(), expect=201)

    assert (await empty.public.get("/v1/rulebook"))["sectors"] == [ROAD]


async def schedule_a_shorter_answer_period(office, day):
    """Schedule a rulebook that shortens the period for answering a dispute from 30 to 20 days."""
    rule = {"key": "dispute.answer_term", "value": {"months": 0, "days": 20}}
    words = {"text": {"zh": "二十日。"}, "reasons": {"zh": "从速。"}, "provision_id": "art_21"}
    change = {**words, "rule_changes": [rule], "effective_on": str(day)}
    pending_approval = await office.secretary.post("/v1/interpretations", change, expect=409)
    await office.second_secretary.approve(pending_approval)


async def sectors_and_answer_days(office):
    rulebook = await office.public.get("/v1/rulebook")
    (term,) = (entry for entry in rulebook["entries"] if entry["key"] == "dispute.answer_term")
    return rulebook["sectors"], term["value"]["days"]


async def test_new_sectors_apply_at_once_and_outlast_a_scheduled_rulebook(office):
    later = office.register.today + timedelta(days=20)
    await schedule_a_shorter_answer_period(office, later)

    for _ in range(2):  # Repeating the request is harmless.
        await office.secretary.request("PUT", SECTORS, {"items": [ROAD]}, expect=200)

    assert await sectors_and_answer_days(office) == ([ROAD], 30)
    await office.at(later + timedelta(days=2))
    assert await sectors_and_answer_days(office) == ([ROAD], 20)
