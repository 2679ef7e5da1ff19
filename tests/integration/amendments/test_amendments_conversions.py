"""The conversions of what releases up to 0.7.0 stored in the amendments service."""

import json

import pytest

from deploy.service_definitions import services
from services.amendments.convention.domain.provision import ConventionText
from services.amendments.text_import.domain.text import read_published_text
from shared.db.base import ValueJson
from tests.support.conversions import database_of_0_7_0

TEXT_COLUMN = ValueJson(ConventionText)
VERSION = """
INSERT INTO versions (number, text, rulebook_version, source, changed) VALUES (1, $1, 1, 'import', '{}')
"""


@pytest.fixture
async def old(postgres):
    (amendments,) = (service for service in services() if service.name == "amendments")
    return await database_of_0_7_0(postgres, amendments)


def imported_text():
    return read_published_text("第一条 为规范行业行为，制定本公约。", {"zh": "公约"}, {}).text


async def upgraded(old, stored):
    """Store a text as version 1, and return its JSON after the upgrade."""
    await old.execute(VERSION, json.dumps(stored))
    await old.upgrade()
    ((text,),) = await old.rows("SELECT text FROM versions")
    return json.loads(text)


async def test_the_convention_keeps_its_ids(old):
    await old.execute("""
        INSERT INTO convention (id, rulebook_id, revision, is_applied) VALUES ('cnv_1', 'rbk_1', 7, true)
    """)

    await old.upgrade()

    kept = await old.rows("SELECT id, rulebook_id, is_applied FROM convention")
    assert kept == [("cnv_1", "rbk_1", True)]


async def test_a_text_without_a_pattern_for_sections_equals_the_same_text_imported_again(old):
    """Otherwise that import would count as a change, and papers issued before it would get a note."""
    stored = TEXT_COLUMN.json_of(imported_text())
    for patterns in stored["headings"].values():
        del patterns["section"]

    assert TEXT_COLUMN.value_of(await upgraded(old, stored)) == imported_text()


async def test_a_text_with_its_own_pattern_for_sections_stays_as_it_is(old):
    stored = TEXT_COLUMN.json_of(imported_text())
    stored["headings"]["zh"]["section"] = "第{1}部分"

    assert json.dumps(await upgraded(old, stored)) == json.dumps(stored)
