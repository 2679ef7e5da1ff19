"""An association of another industry imports its own short convention in the portal.

Afterwards, no page cites an article of the reference convention.
"""

import re
from collections.abc import AsyncIterator
from html import unescape

import pytest
import pytest_asyncio
from markupsafe import Markup

from services.portal.pages import ALL_PAGES
from services.portal.words import acts, names
from shared.kernel.actor import Role
from tests.support.portal_client import PortalClient, main_of, page_of
from tests.support.postgres import TestPostgres
from tests.support.scenario import Scenario, association
from tests.support.topologies import Suite, embedded

pytestmark = pytest.mark.asyncio(loop_scope="module")

PAGE, IMPORT = "/convention?do=imports", "POST convention/imports"
TEXT = """Rule 1 Members shall:
(a) weigh all loads:
(i) before the trip;
(ii) after the trip;
(b) rest.
Rule 2 A party answers a dispute within twenty days.
Rule 3 Three quarters of the members amend this code."""
CITED = re.compile(r"(?:Art\.|Article) ?\d+|第[一二三四五六七八九十\d]+条")


def fields_in(html: str) -> dict[str, str]:
    """Return the form fields that a browser would submit, except the buttons."""
    found = dict(re.findall(r'<input(?![^>]*checkbox)[^>]*name="(.*?)"[^>]*value="(.*?)"', html))
    found |= dict(re.findall(r'<textarea[^>]*name="(.*?)".*?>(.*?)</textarea>', html, re.S))
    for name, options in re.findall(r'<select[^>]*name="(.*?)"(.*?)</select>', html, re.S):
        chosen = re.findall(r'value="([^"]*)" selected', options)
        found[name] = (chosen or re.findall(r'value="([^"]*)"', options))[0]
    return {name: unescape(value) for name, value in found.items()}


def row_of(form: dict[str, str], key: str) -> str:
    return next(name for name, value in form.items() if value == key).removesuffix("key")


async def check_import(
    secretary: PortalClient, text: str, form: dict[str, str] | None = None
) -> str:
    sent = {"act": IMPORT, "title.en": "Hauliers' Code", **(form or {}), "text": text}
    return main_of(await secretary.submit_form(PAGE, more="check", **sent))


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def suite(postgres: TestPostgres) -> AsyncIterator[Suite]:
    """A suite with an imported convention whose text states two rules."""
    async with embedded(postgres) as suite:
        secretary = PortalClient(suite, "s", Role.SECRETARY)
        form = fields_in(await check_import(secretary, TEXT))
        term, majority = row_of(form, "dispute.answer_term"), row_of(form, "amendment.adoption")
        form |= {f"{term}value.days": "20", f"{term}article": "2", f"{majority}article": "3"}
        form |= {f"{majority}value.numerator": "3", f"{majority}value.denominator": "4"}
        assert "Done: Import" in await secretary.submit_and_get_message(PAGE, **form)
        yield suite


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def scenario(suite: Suite) -> AsyncIterator[Scenario]:
    async with association(suite, 2) as scenario:
        yield scenario


@pytest.fixture
def secretary(suite: Suite) -> PortalClient:
    return PortalClient(suite, "s", Role.SECRETARY)


async def test_rules_set_in_the_import_form_are_tied_to_their_articles(
    secretary: PortalClient,
) -> None:
    rules = await secretary.text("/rulebook")
    assert "Response to a dispute: 20 days Rule 2 · stated in the convention" in rules
    assert "at least 3/4 of the members Rule 3 · stated in the convention" in rules
    assert "at least 1/10 of the members changed by a ballot" in rules
    again = await check_import(secretary, TEXT)
    assert "dispute.answer_term" not in Markup(again).striptags()
    form = fields_in(again)
    assert form[f"{row_of(form, 'dispute.answer_term')}article"] == "2"


async def test_form_input_is_preserved_after_a_warning_or_a_validation_error(
    secretary: PortalClient,
) -> None:
    form = fields_in(await check_import(secretary, TEXT))
    days = f"{row_of(form, 'ballot.voting_term')}value.days"
    doubted = await check_import(secretary, f"{form['text']}\n? + Who knows.", form | {days: "0"})
    assert "Who knows.</q>" in doubted
    assert "remove the question mark" in doubted
    assert "Import now" not in doubted
    form = fields_in(doubted)
    form = fields_in(await check_import(secretary, form["text"].replace("? ", ""), form))
    refused = await secretary.submit_form(PAGE, **form)
    assert refused.status_code == 422
    assert "The rule cannot have this value</strong>" in refused.text
    assert {**fields_in(main_of(refused)), "key": ""} == {**form, "key": ""}
    assert (form[days], form["text"][-10:]) == ("0", "Who knows.")


async def test_a_nested_item_is_numbered_and_can_be_amended(secretary: PortalClient) -> None:
    assert "(ii) after the trip; Propose a change (b) rest." in await secretary.text("/convention")
    link = "/proposals?do=new&provision=art_1_1_2"
    assert link in unescape(await secretary.html("/convention", "zh"))
    page = await secretary.html(link)
    assert "Change Rule 1 (a) (ii)</legend>" in page
    words = {"changes.0.texts.en": "at the depot;", "title.en": "Depot", "reasons.en": "Scales."}
    sent = await secretary.submit_form("/proposals?do=new", **fields_in(page) | words)
    assert sent.status_code == 303, main_of(sent)
    assert "depot" in await secretary.text(sent.headers["location"].removeprefix("/en"))


@pytest.mark.usefixtures("scenario")
async def test_the_approver_sees_the_imported_text_and_its_differences(
    suite: Suite, secretary: PortalClient
) -> None:
    second = PortalClient(suite, "r", Role.REGISTRAR)
    form = fields_in(await check_import(secretary, TEXT.replace("rest.", "sleep.")))
    waiting = (await secretary.submit_form(PAGE, **form)).headers["location"].removeprefix("/en")
    page = await second.text(waiting)
    assert "Rule 1 (b) rest. sleep." in page
    assert "(i) before the trip;" in page
    assert "Response to a dispute: 20 days" in page
    await secretary.api.post(f"/v1{waiting}/retraction", expect=200)


async def test_no_page_cites_an_article_of_the_reference_convention(
    suite: Suite, scenario: Scenario
) -> None:
    one, other = scenario.units
    unit = PortalClient.of_unit(suite, one)
    officer = PortalClient(suite, "o", Role.SECRETARY, Role.REGISTRAR, Role.CASE_OFFICER)
    body = {"parties": [other], "text": "The load was too heavy."}
    dispute = await scenario.unit(0).post("/v1/disputes", body, expect=201)
    paths = [page.path for page in ALL_PAGES if "{" not in page.path] + [page_of(dispute)]
    for reader, language in ((officer, "zh"), (unit, "en")):
        for path in paths:
            page = await reader.get_page(path, language)
            assert page.status_code < 500, path
            assert CITED.findall(Markup(main_of(page)).striptags()) == [], path
    assert "· Rule 2" in await PortalClient.of_unit(suite, other).text("/agenda")
    assert CITED.findall(str([acts(), names()])) == []
