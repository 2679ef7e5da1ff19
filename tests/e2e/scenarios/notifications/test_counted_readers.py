"""For each choice under "Send to", the members that the form counts are those that can read the circular."""

import re
from contextlib import suppress
from typing import Any

import httpx
import pytest
import pytest_asyncio

from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.pages.portal_client import PortalClient
from tests.support.scenario import association

pytestmark = pytest.mark.asyncio(loop_scope="module")

Members = list[dict[str, Any]]


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def members(suite: Suite) -> Members:
    """Five members, of which the second and third are on the council."""
    registrar = PortalClient(suite, "registrar", Role.REGISTRAR)
    async with association(suite, 5) as scenario:
        for unit in scenario.units[1:3]:
            await registrar.complete(f"/members/{unit}/extras", {"function": "理事"})
        return [await registrar.api.get(f"/v1/members/{unit}") for unit in scenario.units]


async def send(secretary: PortalClient, title: str, choice: dict[str, Any]) -> tuple[str, int, str]:
    """Send a circular with a file. Return its id, the count that the confirmation showed, and the file's address."""
    text = {"title_zh": title, "body_zh": "请阅。", "category": "policy"}
    saved = await secretary.submit("/circulars/new", text | choice)
    circular_id = saved.headers["location"].rpartition("/")[2]
    files = f"/circulars/{circular_id}/documents"
    file = await secretary.api.post(f"/v1{files}?title=a.txt", expect=201, content=title.encode())

    confirmation = await secretary.text(f"/circulars/{circular_id}/issue")
    (count,) = re.findall(r"Send to [^(]+\((\d+)\)", confirmation)
    await secretary.complete(f"/circulars/{circular_id}/issue")
    return circular_id, int(count), f"/files{files}/{file['id']}"


async def pages_showing(member: PortalClient, title: str, circular_id: str, file: str) -> set[str]:
    """Return the names of the pages on which the member finds the circular."""
    lists = {"archive": "/circulars", "search": f"/search?q={title}", "inbox": "/inbox"}
    found = set()
    for name, path in lists.items():
        links = re.findall(r"<a [^>]*/(?:cir|ntc)_.*?</a>", await member.html(path), re.DOTALL)
        if any(title in link for link in links):
            found.add(name)

    page = await member.get_page(f"/circulars/{circular_id}")
    if page.status_code != 404:
        found.add("page")
    with suppress(httpx.HTTPStatusError):
        await member.download(file)
        found.add("file")
    return found


@pytest.mark.parametrize("kind", ["all", "sector", "members", "function", "again"])
async def test_the_members_that_the_form_counts_are_those_that_can_read(
    suite: Suite, members: Members, kind: str
) -> None:
    secretary = PortalClient(suite, "secretary", Role.SECRETARY)
    (sector,) = members[0]["sectors"]
    named = {"recipients": members[4]["legal_name_zh"]}
    fields, addressed = {
        "all": ({}, members),
        "sector": ({"sector": sector}, [unit for unit in members if sector in unit["sectors"]]),
        "members": (named, members[4:]),
        "function": ({"functions": "理事"}, members[1:3]),
        "again": ({}, members[4:]),
    }[kind]
    if kind == "again":
        earlier_id, *_ = await send(secretary, "此前的通知", {"audience": "members", **named})
        fields = {"again": earlier_id}
    title = f"内部名单{kind}"

    circular_id, counted, file = await send(secretary, title, {"audience": kind, **fields})

    assert counted == len(addressed)
    assert (addressed == members) == (kind == "all")
    for member in members:
        client = PortalClient.of_unit(suite, member["id"])
        expected = {"archive", "search", "inbox", "page", "file"} if member in addressed else set()
        assert await pages_showing(client, title, circular_id, file) == expected
