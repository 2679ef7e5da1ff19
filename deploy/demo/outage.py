"""The last part of the demo on separate services: one service is down, and the others keep working."""

import asyncio
from collections import Counter
from typing import Protocol

from rich.console import Console

from deploy.demo.association import Association
from deploy.demo.caller import Caller, UnexpectedResponse

DISPUTES = 6
PATIENCE_SECONDS = 60


class ProcessControl(Protocol):
    """Stops and starts the processes of a service."""

    async def stop(self, service: str) -> None: ...

    async def start(self, service: str) -> None: ...


async def work_without_notifications(
    people: Association, public: Caller, processes: ProcessControl, console: Console
) -> None:
    """File disputes while the notifications service is down. Each other party must get exactly one notice afterwards.

    ``people`` needs two members. Raises ``UnexpectedResponse``.
    """

    def print_step(line: str) -> None:
        console.print(f"[green]✓[/] {line}")

    await processes.stop("notifications")
    await people.unit(1).request("GET", "/v1/inbox", expect=502)
    states = (await public.get("/readyz", expect=503))["services"]
    down = [name for name, roles in states.items() if "unavailable" in roles.values()]
    if down != ["notifications"]:
        raise UnexpectedResponse(f"only notifications was stopped, but /readyz says {states}")
    print_step(
        "The notifications service was stopped. The inboxes do not answer, and /readyz names it"
    )

    links = [(await people.dispute(0, 1))["url"] for _ in range(DISPUTES)]
    member_count = (await public.get("/v1/register"))["members_count"]
    print_step(
        f"The other services kept working: {DISPUTES} disputes were filed, and the register lists {member_count} members"
    )

    async def received() -> Counter[str]:
        inbox = await people.unit(1).list_all("/v1/inbox")
        return Counter(notice["link"] for notice in inbox if notice["link"] in links)

    await processes.start("notifications")
    deadline = asyncio.get_running_loop().time() + PATIENCE_SECONDS
    while len(await received()) < DISPUTES and asyncio.get_running_loop().time() < deadline:  # noqa: ASYNC110 - polls the API
        await asyncio.sleep(0.2)

    await people.advance_days(1)  # waits until every event has been handled
    if (notice_counts := await received()) != Counter(links):
        raise UnexpectedResponse(
            f"expected one notice for each of {DISPUTES} disputes: {notice_counts}"
        )
    print_step(
        f"The service was started again and caught up: each of the {DISPUTES} notices arrived exactly once"
    )
