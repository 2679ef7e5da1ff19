"""Waits for notices to arrive in an inbox."""

from typing import Any

from deploy.demo.caller import Caller, path_of
from tests.support.eventually import eventually


async def wait_for_notices(reader: Caller, kind: str, count: int, about: str = "") -> list[str]:
    """Wait for ``count`` notices of a kind, and return their English titles and bodies, oldest first."""

    async def found() -> list[Any]:
        notices = await reader.list_all("/v1/inbox")
        return [n for n in notices if n["kind"].startswith(kind) and about in n["title"]["en"]]

    async def are_there() -> bool:
        return len(await found()) >= count

    await eventually(are_there)
    whole = [await reader.get(path_of(notice)) for notice in reversed(await found())]
    return [f"{notice['title']['en']}\n{notice['body']['en']}" for notice in whole]
