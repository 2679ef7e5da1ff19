"""Factories of valid requests for the operations of the public transparency log."""

from collections.abc import Awaitable, Callable, Mapping

from tests.support.eventually import eventually
from tests.support.requests.world import Request, Who, World


def _file(path: str) -> Callable[[World], Awaitable[Request]]:
    """Return a request factory for the log resource at ``path``. The factory waits until the log has its first
    checkpoint.
    """

    async def read(world: World) -> Request:
        public = world.as_(Who.PUBLIC)

        async def is_signed() -> bool:
            return (await public.request("GET", "/v1/log")).is_success

        await eventually(is_signed)
        return Request("GET", f"/v1/log{path}", Who.PUBLIC)

    return read


async def _proof(world: World) -> Request:
    """Build the request for the inclusion proof of the first change to the member register, once it is in the log."""
    public, path = world.as_(Who.PUBLIC), "/v1/log/proof?name=register/1"

    async def is_proved() -> bool:
        return (await public.request("GET", path)).is_success

    await world.create_member_with_representatives()
    await eventually(is_proved)
    return Request("GET", path, Who.PUBLIC)


async def _original(world: World) -> Request:
    return Request("GET", f"{await world.notice()}/original", Who.FULL)


LOG_REQUESTS: Mapping[tuple[str, str], Callable[[World], Awaitable[Request]]] = {
    ("notifications", "read_log"): _file(""),
    ("notifications", "read_checkpoint"): _file("/1/checkpoint"),
    ("notifications", "read_tile"): _file("/1/tile/0/000.p/1"),
    ("notifications", "read_proof"): _proof,
    ("notifications", "read_original"): _original,
}
