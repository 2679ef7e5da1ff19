"""A representative loses access to the secret URL of a draft proposal after their mandate ends."""

import pytest

from deploy.demo.caller import path_of
from tests.support.deployment.topologies import Suite
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.requests.world import a_mandate
from tests.support.scenario import association
from tests.support.scenarios.proposals import create_draft

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]


async def test_draft_url_is_hidden_from_a_former_representative_and_can_be_replaced(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        unit = scenario.units[0]
        chief, agent = PortalClient.of_unit(suite, unit), PortalClient(suite, "agent", member=unit)
        mandate = await chief.api.post(
            f"/v1/members/{unit}/representatives", a_mandate("agent"), 201
        )
        await scenario.advance_days(1)
        draft = await create_draft(agent, "art_9", "新的条文。")
        await chief.api.post(f"{path_of(mandate)}/removal")
        await scenario.advance_days(1)
        data = (await PortalClient(suite, "agent").download("/en/my-data.json")).decode()
        assert '"draft"' in data
        assert draft["id"] not in data

        page = page_of(draft)
        assert (await PortalClient(suite).get(f"/en{page}")).headers["cache-control"] == "no-cache"
        assert "Replace the link" in await chief.text(page)
        sent = await chief.submit(f"{page}/new-address")
        await scenario.public().get(path_of(draft), expect=404)
        new = await scenario.public().get(sent.headers["location"].replace("/en/", "/v1/"))
        assert (new["changes"], new["title"]) == (draft["changes"], draft["title"])
        assert [one["id"] for one in await chief.api.list_all("/v1/proposal-drafts")] == [new["id"]]
