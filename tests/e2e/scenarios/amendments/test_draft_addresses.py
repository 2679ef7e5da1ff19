"""A representative loses access to the secret URL of a draft proposal after their mandate ends."""

from typing import Any

import pytest

from deploy.demo.caller import path_of
from tests.support.deployment.topologies import Suite
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.requests.world import a_mandate
from tests.support.scenario import Scenario, association
from tests.support.scenarios.proposals import create_draft

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]


async def draft_of_a_former_representative(suite: Suite, scenario: Scenario, sub: str) -> Any:
    """Let ``sub`` write a draft for the first member, end their mandate, and return the draft."""
    unit = scenario.units[0]
    chief, agent = scenario.unit(0), PortalClient(suite, sub, member=unit)
    mandate = await chief.post(f"/v1/members/{unit}/representatives", a_mandate(sub), 201)
    await scenario.advance_days(1)
    draft = await create_draft(agent, "art_9", "新的条文。")
    await chief.post(f"{path_of(mandate)}/removal")
    await scenario.advance_days(1)
    return draft


async def test_a_former_representatives_data_export_omits_the_secret_id_of_a_draft(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        draft = await draft_of_a_former_representative(suite, scenario, "agent")

        data = (await PortalClient(suite, "agent").download("/en/my-data.json")).decode()

        assert '"draft"' in data
        assert draft["id"] not in data


async def test_a_drafts_page_is_not_cached(suite: Suite) -> None:
    """A cached page would stay readable after its link is replaced."""
    async with association(suite, 1) as scenario:
        author = PortalClient.of_unit(suite, scenario.units[0])
        page = page_of(await create_draft(author, "art_9", "新的条文。"))

        assert (await PortalClient(suite).get(f"/en{page}")).headers["cache-control"] == "no-cache"


async def test_replacing_a_drafts_link_revokes_the_old_url_and_retains_the_draft(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        chief = PortalClient.of_unit(suite, scenario.units[0])
        draft = await draft_of_a_former_representative(suite, scenario, "leaver")
        page = page_of(draft)
        assert "Replace the link" in await chief.text(page)

        sent = await chief.submit(f"{page}/new-address")

        await scenario.public().get(path_of(draft), expect=404)
        new = await scenario.public().get(sent.headers["location"].replace("/en/", "/v1/"))
        assert (new["changes"], new["title"]) == (draft["changes"], draft["title"])
        assert [one["id"] for one in await chief.api.list_all("/v1/proposal-drafts")] == [new["id"]]
