"""A list of recipients that the form fills in keeps members with the same name apart."""

from typing import Any

import pytest
import pytest_asyncio

from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.pages.portal_client import PortalClient, main_of, page_of
from tests.support.requests.world import a_circular
from tests.support.scenario import association

pytestmark = pytest.mark.asyncio(loop_scope="module")

TEXT = {"title_zh": "开会通知", "body_zh": "请出席。", "category": "policy"}


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def namesakes(suite: Suite) -> list[dict[str, Any]]:
    async with association(suite, 2) as scenario:
        registrar = scenario.with_role(Role.REGISTRAR)
        for unit in scenario.units:
            name = {"legal_name_zh": "同名网络有限公司", "name_confirmed": True}
            await registrar.request(
                "PATCH", f"/v1/members/{unit}", name, headers={"If-Match": "*"}, expect=200
            )
        return [await registrar.get(f"/v1/members/{unit}") for unit in scenario.units]


@pytest.fixture
def secretary(suite: Suite) -> PortalClient:
    return PortalClient(suite, "secretary", Role.SECRETARY)


async def recipients_saved_at(secretary: PortalClient, path: str) -> list[str]:
    sent = await secretary.submit(path, TEXT)
    assert sent.status_code == 303, main_of(sent)
    draft = await secretary.api.get(sent.headers["location"].replace("/en/", "/v1/"))
    return list(draft["audience"]["members"])


async def test_a_search_writes_only_to_the_namesake_that_it_found(
    secretary: PortalClient, namesakes: list[dict[str, Any]]
) -> None:
    found = namesakes[1]
    path = f"/circulars/new?audience.kind=found&q={found['identifier']}"

    assert await recipients_saved_at(secretary, path) == [found["id"]]


async def test_editing_a_draft_keeps_both_namesakes(
    secretary: PortalClient, namesakes: list[dict[str, Any]]
) -> None:
    both = [member["id"] for member in namesakes]
    content = a_circular(audience={"kind": "members", "members": both})
    draft = await secretary.api.post("/v1/circulars", content, 201)

    assert sorted(await recipients_saved_at(secretary, f"{page_of(draft)}/change")) == sorted(both)
