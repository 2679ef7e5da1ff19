"""Runs the demo (``gongyue demo``) or loads the example data (``gongyue up --demo``) on an embedded installation."""

from collections.abc import Awaitable, Callable
from pathlib import Path

import httpx
from rich.console import Console

from deploy.demo.caller import Caller
from deploy.demo.example import Example
from deploy.demo.example_members import example_members
from deploy.demo.scenario import Demo
from deploy.demo.systems import MembersSystems
from deploy.trial.separate import Processes
from deploy.trial.suite import AUTHORITY_KEY, EmbeddedSuite
from deploy.trial.try_links import TRY_LINKS
from shared.kernel.actor import TOKEN_ROLES, Role

NO_EXAMPLE = (
    "This folder has data of its own, which stay as they are. "
    "For a new example: gongyue up --demo --data ANOTHER_FOLDER"
)


async def play(
    suite: EmbeddedSuite,
    systems: MembersSystems,
    console: Console,
    keys: Path,
    *,
    member_list: bytes | None,
    messy: bytes | None = None,
    convention: bytes | None = None,
    processes: Processes | None = None,
) -> None:
    """Run the whole demo against a running embedded installation.

    ``systems`` receives the members' webhooks, and ``keys`` is the installation's key directory. ``messy`` is a member
    list with errors, which is only validated. With ``processes``, the demo ends with an outage.
    """
    async with suite.client() as http:
        demo = Demo(
            http=http,
            issuer=suite.issuer,
            advance=_clock_advancer(suite, http),
            systems=systems,
            console=console,
            member_list=member_list,
            messy=messy,
            convention=convention,
            authority_key=keys / AUTHORITY_KEY,
        )
        await demo.play()
        if processes:
            await demo.survive_an_outage(processes)


async def fill_example(
    suite: EmbeddedSuite, console: Console, convention: bytes | None = None
) -> dict[str, str]:
    """Load the example association into a running installation that has no members, and return ``suite.example``."""
    async with suite.client() as http:
        async with MembersSystems() as systems:
            example = Example(
                http=http,
                issuer=suite.issuer,
                advance=_clock_advancer(suite, http),
                systems=systems,
                console=console,
                member_list=example_members(),
                convention=convention,
            )
            await example.create_history()
        suite.example.update(await example.create_open_tasks())
    return suite.example


def _clock_advancer(
    suite: EmbeddedSuite, http: httpx.AsyncClient
) -> Callable[[int], Awaitable[None]]:
    operator = Caller(http, suite.issuer.token(sub="dev:operator", roles=[Role.OPERATOR]))

    async def advance(days: int) -> None:
        await operator.post("/v1/test-clock", {"days": days})

    return advance


async def getting_started_text(suite: EmbeddedSuite) -> str:
    """Return the text that ``gongyue up --demo`` prints: example links and commands to get access tokens."""
    async with suite.client() as http:
        members = (await Caller(http).get("/v1/members?limit=1"))["items"]

    try_links = [
        f"Try this: {suite.url}/en/try/{name}   试一试：{suite.url}/zh/try/{name}"
        for name in TRY_LINKS
        if name in suite.example
    ]
    lines = [
        *(try_links or [NO_EXAMPLE]),
        "The bar at the top of the pages lets you be a member, an officer or the public.",
        "",
        "The command gongyue is in .venv/bin. In a second terminal, first run: . .venv/bin/activate",
        "Access tokens for the API, for the header Authorization: Bearer …",
        *(
            f"gongyue token --sub dev:{member['id']}   # {member['legal_name_en']}"
            for member in members
        ),
        *(f"gongyue token --role {role}" for role in sorted(TOKEN_ROLES)),
    ]
    return "\n".join(lines)
