"""Which responses of the API the gateway and the small server may store."""

import pytest

from deploy.service_definitions import services
from shared.kernel.headers import allows_shared_cache
from tests.support.requests.registry import REQUESTS
from tests.support.requests.world import Who, World

pytestmark = pytest.mark.asyncio(loop_scope="session")

PUBLIC_PARAMETERS = {
    *("member_id", "proposal_id", "interpretation_id", "number", "case_id"),
    *("sha256", "series", "level", "tile"),
}
"""The parameters in the paths of public routes that are not secret. Any other counts as a secret."""

ROUTES = {
    (service.name, route.name): route
    for service in services()
    for router in service.api().routers
    for route in router.routes
    if route.method == "GET" and route.allowed.public
}
SECRET = [key for key, one in ROUTES.items() if one.param_convertors.keys() - PUBLIC_PARAMETERS]


@pytest.mark.parametrize("operation", SECRET, ids=".".join)
async def test_response_for_a_secret_address_is_not_public(world: World, operation) -> None:
    response = await world.send(await REQUESTS[operation](world), by=Who.PUBLIC)

    assert response.status_code == 200
    assert not allows_shared_cache(response.headers["cache-control"])


@pytest.mark.parametrize("path", ["/v1/register", "/v1/members", "/v1/convention"])
async def test_public_resource_is_public_only_without_a_token(world: World, path) -> None:
    callers = (Who.PUBLIC, Who.STRANGER, Who.FULL, Who.REGISTRAR)
    responses = [await world.as_(who).request("GET", path, expect=200) for who in callers]

    is_public = [allows_shared_cache(one.headers["cache-control"]) for one in responses]
    assert is_public == [True, False, False, False]
