"""No response to a signed-in user may enter a shared cache. ``tests/e2e/pages/coverage.py`` checks the pages."""

import pytest

from tests.support.checks.caching import is_private
from tests.support.requests.registry import READS, REQUESTS
from tests.support.requests.world import Who, World

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]


async def test_a_response_is_private_unless_the_public_gets_the_same(world: World) -> None:
    for operation in sorted(READS):
        read = await REQUESTS[operation](world)
        if read.method != "GET":
            continue
        headers = {**read.headers, **world.headers(read.by, read.own)}
        if not any(name.lower() == "authorization" for name in headers):
            headers |= world.headers(Who.REGISTRAR)
        signed_in = await world.http.get(read.path, headers=headers)
        if not is_private(signed_in):
            public = await world.http.get(read.path, headers=read.headers)
            assert public.content == signed_in.content, operation
