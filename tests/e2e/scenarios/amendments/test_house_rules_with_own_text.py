"""House rules can be changed with any convention text. If there is no text yet, the page links to the import."""

import pytest

from shared.kernel.actor import Role
from tests.support.deployment.topologies import embedded
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient
from tests.support.postgres import TestPostgres
from tests.support.scenario import summary_import_body
from tests.support.scenarios.house_rules import change_rule

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def assert_no_rule_can_be_changed_before_an_import(secretary: PortalClient) -> None:
    page = await secretary.html("/rulebook?rule=holidays.CN")
    assert 'href="/en/convention/imports"' in page
    assert "<form" not in page
    assert "once the convention is in force" in await secretary.text("/interpretations/new")


async def import_a_text_of_two_articles(secretary: PortalClient) -> None:
    """The text lacks the article that the reference convention cites for ``dispute.answer_term``."""
    text = {"text": "第一章 总则\n第一条 甲。\n第二条 乙。", "title_zh": "公约"}
    checked = HtmlForm(await secretary.submit("/convention/imports", text))
    await secretary.follow(
        await secretary.send(
            checked, {"press": "import", "division": "reference", "in_force_on": "2020-01-01"}
        )
    )


async def assert_the_secretary_chooses_the_article(
    secretary: PortalClient, approver: PortalClient
) -> None:
    refused = await change_rule(secretary, "dispute.answer_term", days=20)
    assert refused.status_code == 422
    assert HtmlForm(refused).invalid == {"provision_id"}

    sent = await secretary.send(HtmlForm(refused), {"provision_id": "art_2"})
    request = sent.headers["location"].removeprefix("/en")
    await approver.complete(f"{request}/agreement")

    (issued,) = (await secretary.api.get("/v1/interpretations"))["items"]
    assert issued["provision_id"] == "art_2"


async def test_changing_a_house_rule_requires_a_convention_but_not_the_cited_article(
    postgres: TestPostgres,
) -> None:
    async with embedded(postgres) as suite:
        secretary = PortalClient(suite, "s", Role.SECRETARY)
        await assert_no_rule_can_be_changed_before_an_import(secretary)

        await import_a_text_of_two_articles(secretary)

        assert "once the convention is in force" not in await secretary.text("/rulebook")
        await assert_the_secretary_chooses_the_article(
            secretary, PortalClient(suite, "r", Role.REGISTRAR)
        )


async def test_the_task_about_holidays_ends_if_they_are_kept_off(postgres: TestPostgres) -> None:
    task = "Decide whether weekends and holidays postpone deadlines"
    async with embedded(postgres) as suite:
        secretary = PortalClient(suite, "s", Role.SECRETARY)
        body = await summary_import_body(secretary.api)
        await secretary.api.post("/v1/convention/imports", body, expect=201)
        assert task in await secretary.text("/")
        assert 'href="/en/days-off/opt-out"' in await secretary.html("/days-off")

        await secretary.complete("/days-off/opt-out", {})

        assert task not in await secretary.text("/")
