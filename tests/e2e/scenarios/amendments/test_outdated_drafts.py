"""Drafts, copies and open editors that outlive an amendment never reverse it."""

from datetime import date, timedelta
from random import Random
from typing import Any

import httpx
import pytest
import pytest_asyncio

from shared.kernel.actor import Role
from tests.support.amendments.paragraphs import Paragraphs, articles_of, random_words
from tests.support.deployment.topologies import Suite
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient, page_of, text_of
from tests.support.scenario import Scenario, association
from tests.support.scenarios.proposals import (
    NEW_DRAFT_PAGE,
    NOTICE_DAYS,
    TITLE_AND_REASONS,
    VOTING_DAYS,
    create_draft,
    read_saved,
)

pytestmark = pytest.mark.asyncio(loop_scope="module")

BOX = "changes-0-texts"


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def scenario(suite: Suite) -> Scenario:
    async with association(suite, 1) as made:
        return made


@pytest.fixture
def author(suite: Suite, scenario: Scenario) -> PortalClient:
    return PortalClient(suite, "she", Role.SECRETARY)


def replacing(texts: dict[str, str]) -> list[dict[str, Any]]:
    return [{"kind": "replace", "id": id, "texts": {"zh": zh}} for id, zh in texts.items()]


async def propose(scenario: Scenario, changes: list[Any], **parts: Any) -> str:
    secretary = scenario.with_role(Role.SECRETARY)
    base = (await secretary.get("/v1/convention"))["version"]["version"]
    texts = {"title": {"zh": "修改公约"}, "reasons": {"zh": "更为清楚。"}}
    body = {"base_version": base, "changes": changes, **texts, **parts}
    return (await secretary.post("/v1/proposals", body, expect=201))["id"]


async def amend(scenario: Scenario, changes: list[Any], **parts: Any) -> None:
    path = f"/v1/proposals/{await propose(scenario, changes, **parts)}"
    await scenario.advance_days(NOTICE_DAYS)
    await scenario.unit(0).put(f"{path}/vote", {"choice": "for"})
    await scenario.advance_days(VOTING_DAYS)
    await scenario.as_("another secretary", Role.SECRETARY).post(f"{path}/promulgation", {})


async def start_change(
    scenario: Scenario, author: PortalClient, way: str, article: str, text: str
) -> str | dict[str, Any]:
    """Write a change as a draft, as a withdrawn proposal or in an editor. Return the page or form that resumes it."""
    if way == "draft":
        return f"{page_of(await create_draft(author, article, text))}/change"
    if way == "copy":
        id = await propose(scenario, replacing({article: text}))
        await author.api.post(f"/v1/proposals/{id}/withdrawal")
        return f"{NEW_DRAFT_PAGE}?again={id}"
    form = await author.open_form(f"{NEW_DRAFT_PAGE}?provision={article}")
    return {"form": form, "fields": {**TITLE_AND_REASONS, BOX: text}}


async def resume_and_save(author: PortalClient, started: str | dict[str, Any]) -> httpx.Response:
    if isinstance(started, str):
        return await author.submit(started)
    return await author.send(started["form"], started["fields"])


@pytest.mark.parametrize("seed", [0, *(pytest.param(n, marks=pytest.mark.soak) for n in (1, 2, 3))])
async def test_nothing_that_the_author_did_not_touch_differs_from_the_current_version(
    scenario: Scenario, author: PortalClient, seed: int
) -> None:
    random = Random(seed)
    spots = [(article, index) for article in ("art_5", "art_6") for index in range(3)]
    current: Paragraphs = {spot: random_words(random) for spot in spots}
    await amend(scenario, replacing(articles_of(current)))

    started = []
    for _ in range(2):
        for way in ("draft", "copy", "editor") * 2:
            spot = random.choice(spots)
            own = f"{current[spot]}我"
            text = articles_of(current | {spot: own})[spot[0]]
            started.append((spot, own, await start_change(scenario, author, way, spot[0], text)))
        for spot in (random.choice(spots[:3]), random.choice(spots[3:])):
            current[spot] += "改"
        await amend(scenario, replacing(articles_of(current)))

    assert {own == f"{current[spot]}我" for spot, own, _ in started} == {True, False}
    for spot, own, change in started:
        answer = await resume_and_save(author, change)

        if own == f"{current[spot]}我":
            (saved,) = (await read_saved(author, answer))["changes"]
            assert saved["texts"]["zh"] == articles_of(current | {spot: own})[spot[0]]
        else:
            assert HtmlForm(answer).values[BOX] == [articles_of(current)[spot[0]]]
            assert own in text_of(answer).partition("Your earlier wording")[2]


async def test_a_rule_that_stays_keeps_the_value_that_was_adopted_while_the_editor_was_open(
    scenario: Scenario, author: PortalClient
) -> None:
    def within(days: int) -> list[dict[str, Any]]:
        return [{"key": "founding.publication_term", "value": {"days": days}}]

    await amend(scenario, replacing({"art_26": "三十日内公布。\n签署。"}), rule_changes=within(30))
    form = await author.open_form(f"{NEW_DRAFT_PAGE}?provision=art_26")
    await amend(scenario, replacing({"art_26": "二十日内公布。\n签署。"}), rule_changes=within(20))

    typed = {BOX: "三十日内公布。\n签署并盖章。", "rule_changes-0-decision": "stays"}
    saved = await read_saved(author, await author.send(form, TITLE_AND_REASONS | typed))

    assert saved["changes"][0]["texts"]["zh"] == "二十日内公布。\n签署并盖章。"
    assert saved["rule_changes"][0]["value"]["days"] == 20


async def test_a_colleagues_version_is_not_merged_a_second_time(
    scenario: Scenario, author: PortalClient
) -> None:
    await amend(scenario, replacing({"art_8": "期限为二年。\n应当公告。"}))
    draft = await create_draft(author, "art_8", "期限为二年。\n应当及时公告。")
    path = f"{page_of(draft)}/change"
    form = await author.open_form(path)
    await amend(scenario, replacing({"art_8": "期限为五年。\n应当公告。"}))
    await author.complete(path, {BOX: "期限为五年。\n应当立即公告。"})

    shown = await author.send(form)

    assert HtmlForm(shown).values[BOX] == ["期限为五年。\n应当立即公告。"]


async def translate(author: PortalClient, provision: str, text: str) -> None:
    body = {"provision_id": provision, "text": text, "reasons": "更正译文。"}
    await author.api.post("/v1/convention/translations", body, expect=201)


TRANSLATED_CHANGE = {
    BOX: "期限为二年。\n应当及时公告。",
    f"{BOX}_en": "Two days.\nPublish it soon.",
}


@pytest.mark.parametrize(("way", "article"), [("draft", "art_10"), ("copy", "art_11")])
async def test_the_editor_keeps_a_translation_that_was_corrected_since(
    scenario: Scenario, author: PortalClient, way: str, article: str
) -> None:
    await translate(author, article, "Two days.\nPublish it.")
    fields = TITLE_AND_REASONS | TRANSLATED_CHANGE
    draft = await read_saved(
        author, await author.submit(f"{NEW_DRAFT_PAGE}?provision={article}", fields)
    )
    path = f"{page_of(draft)}/change"
    if way == "copy":
        changes = [{"kind": "replace", "id": article, "texts": draft["changes"][0]["texts"]}]
        path = f"{NEW_DRAFT_PAGE}?again={await propose(scenario, changes)}"
    await translate(author, article, "Two years.\nPublish it.")

    saved = await read_saved(author, await author.submit(path))

    assert saved["changes"][0]["texts"]["en"] == "Two years.\nPublish it soon."


async def test_an_open_editor_shows_a_translation_that_was_corrected(author: PortalClient) -> None:
    await translate(author, "art_12", "Two days.\nPublish it.")
    form = await author.open_form(f"{NEW_DRAFT_PAGE}?provision=art_12")
    await translate(author, "art_12", "Two years.\nPublish it.")

    shown = await author.send(form, TITLE_AND_REASONS | TRANSLATED_CHANGE)

    assert HtmlForm(shown).values[f"{BOX}_en"] == ["Two years.\nPublish it."]
    assert "Publish it soon." in text_of(shown).partition("Your earlier translation")[2]


async def test_the_page_says_from_when_an_amendment_applies_that_was_published_late(
    scenario: Scenario, author: PortalClient
) -> None:
    today = date.fromisoformat((await author.api.get("/v1/register"))["as_of"])
    voted = today + timedelta(days=NOTICE_DAYS + VOTING_DAYS)
    id = await propose(scenario, replacing({"art_7": "以后。"}), in_force_on=str(voted))
    await scenario.advance_days(NOTICE_DAYS)
    await scenario.unit(0).put(f"/v1/proposals/{id}/vote", {"choice": "for"})
    await scenario.advance_days(VOTING_DAYS + 3)

    await author.api.post(f"/v1/proposals/{id}/promulgation", {})

    day = voted + timedelta(days=3)
    assert f"it applies from {day.day} {day:%B %Y}" in await author.text(f"/proposals/{id}")
