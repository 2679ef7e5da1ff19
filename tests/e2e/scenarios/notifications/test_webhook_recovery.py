"""A member's webhook receiver gets all missed events, in order, after an outage."""

import asyncio
import html
import os
import re
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import pytest

from deploy.demo.caller import Caller, path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.notifications.endpoint_owners import webhook_body
from tests.support.notifications.example_receivers import example_command, running_example
from tests.support.notifications.webhook_receiver import (
    Receiver,
    Reply,
    echo_challenge,
    running_receiver,
)
from tests.support.ports import free_port
from tests.support.scenario import Scenario, association
from tests.support.sign_in.credentials import create_client_credentials

pytestmark = pytest.mark.asyncio(loop_scope="module")

SECRET = "whsec_" + "A" * 43 + "="
PROPOSAL = {
    "base_version": 1,
    "changes": [{"kind": "replace", "id": "art_5", "texts": {"zh": "新的条文。"}}],
    "title": {"zh": "修改第五条"},
    "reasons": {"zh": "更为清楚。"},
}


async def issue_circulars(scenario: Scenario, count: int) -> None:
    """Issue circulars to the first unit."""
    secretary = scenario.with_role(Role.SECRETARY)
    for number in range(count):
        circular = {
            "category": "policy",
            "title": {"zh": f"通知{number}"},
            "body": {"zh": "请阅知。"},
            "audience": {"kind": "members", "members": [scenario.units[0]]},
        }
        await secretary.act(await secretary.post("/v1/circulars", circular, expect=201), "issue")


async def events_of(unit: Caller, type_: str, count: int) -> list[Any]:
    """Wait until the unit has ``count`` events of this type, and return all its events."""

    async def complete() -> list[Any]:
        items = (await unit.get("/v1/events?limit=200"))["items"]
        return items if sum(type_ in item["body"]["type"] for item in items) >= count else []

    return await eventually(complete)


@asynccontextmanager
async def forwarding(command: str, folder: Path, **variables: str) -> AsyncIterator[list[str]]:
    """Run a command from the documentation for the duration of the block, and yield the list of its output lines."""
    path = f"{Path(sys.executable).parent}:{os.environ['PATH']}"  # noqa: TID251 - for curl
    process = await asyncio.create_subprocess_exec(
        *("bash", "-c", f"exec {command}"),
        cwd=folder,
        env={"PATH": path, **variables},
        stdout=asyncio.subprocess.PIPE,
    )
    lines: list[str] = []

    async def read() -> None:
        assert process.stdout is not None
        async for line in process.stdout:
            lines.append(line.decode())  # noqa: PERF401 - the test reads them meanwhile

    reader = asyncio.create_task(read())
    try:
        yield lines
    finally:
        process.kill()
        await process.wait()
        await reader


async def until_printed(lines: list[str], words: str) -> None:
    async def is_printed() -> bool:
        return any(words in line for line in lines)

    await eventually(is_printed)


@pytest.mark.soak
async def test_forwarding_catches_up_after_a_weekend(suite: Suite, tmp_path: Path) -> None:
    """Uses the forwarding command and the receiver from ``/docs/webhooks``. Both are stopped, and the receiver restarts
    last.
    """
    page = (await suite.http.get("/docs/webhooks")).text
    port = free_port()
    (command,) = re.findall(r"<code>(gongyue webhooks listen .*?)</code>", page, re.DOTALL)
    command = html.unescape(command).replace("3000", str(port))
    url = str(suite.http.base_url).rstrip("/")
    receiver = example_command("receiver.py")

    async with association(suite, 1) as scenario:
        unit = scenario.unit(0)
        client_id, client_secret = await create_client_credentials(url, scenario.units[0])
        shell = {"URL": url, "CLIENT_ID": client_id, "CLIENT_SECRET": client_secret}

        await issue_circulars(scenario, 1)
        friday = await events_of(unit, "circular.issued", 1)
        assert friday[0]["body"]["type"] == "membership.member.acceded.v1", (
            "the history starts with joining"
        )
        async with (
            running_example(receiver, port, SECRET) as before,
            forwarding(command, tmp_path, WEBHOOK_SECRET=SECRET, **shell) as printed,
        ):
            await until_printed(printed, friday[-1]["id"])

        await issue_circulars(scenario, 3)
        await scenario.advance_days(3)
        await issue_circulars(scenario, 1)
        monday = await events_of(unit, "circular.issued", 5)

        async with forwarding(command, tmp_path, WEBHOOK_SECRET=SECRET, **shell) as printed:
            await until_printed(printed, "does not answer")
            async with running_example(receiver, port, SECRET) as after:
                await until_printed(printed, monday[-1]["id"])

        expected = [f"{event['body']['type']} {event['body']['data']['url']}\n" for event in monday]
        # The event that was in flight when they stopped may be delivered twice.
        once = [*dict.fromkeys(expected)]
        assert [*dict.fromkeys(before + after)][: len(once)] == once
        assert expected[0] not in after, "forwarding resumes, and does not start over"


async def until(unit: Caller, path: str, **fields: Any) -> None:
    """Wait until the resource at ``path`` has these field values."""

    async def is_so() -> bool:
        return fields.items() <= (await unit.get(path)).items()

    await eventually(is_so)


async def until_nothing_is_pending(unit: Caller, endpoint: str) -> None:
    async def is_quiet() -> bool:
        return not (await unit.get(f"{endpoint}/deliveries?status=pending"))["items"]

    await eventually(is_quiet)


async def assert_six_days_of_failures_disable_the_endpoint(
    scenario: Scenario, endpoint: str
) -> None:
    """Issue 23 circulars meanwhile, which is more than one batch of the delivery worker."""
    unit, operator = scenario.unit(0), scenario.with_role(Role.OPERATOR)

    async def is_failing() -> bool:
        seen = await operator.get(endpoint.replace("webhook-endpoints", "receivers"))
        return bool(seen["failing_since"])

    await issue_circulars(scenario, 1)
    await eventually(is_failing)
    (first,) = (await unit.get(f"{endpoint}/deliveries?status=pending"))["items"]
    await until(unit, path_of(first), tried=2)

    await scenario.advance_days(3)
    await until(unit, path_of(first), tried=3)
    await issue_circulars(scenario, 22)
    assert (await unit.get(endpoint))["status"] == "active"

    await scenario.advance_days(3)
    await until(unit, endpoint, status="disabled", disabled_reason="failing")


async def recover(unit: Caller, endpoint: str, receiver: Receiver, since: str) -> None:
    """Resend the webhooks since a delivery or a time. Afterwards, ``receiver.received`` has only those."""
    receiver.received.clear()
    await unit.post(f"{endpoint}/recovery", {"since": since}, expect=202)
    await until(unit, endpoint, is_recovering=False)
    await until_nothing_is_pending(unit, endpoint)


async def subscribe_to_circulars(unit: Caller, receiver: Receiver) -> str:
    """Return the path of a new endpoint once it is active."""
    body = {"target_url": receiver.url("in"), "event_types": ["notifications.circular.*"]}
    endpoint = path_of(await unit.post("/v1/webhook-endpoints", body, expect=201))
    await until(unit, endpoint, status="active")
    return endpoint


async def test_endpoint_disabled_by_an_outage_recovers_missed_events_in_order(suite: Suite) -> None:
    async with association(suite, 1) as scenario, running_receiver(echo_challenge) as receiver:
        unit = scenario.unit(0)
        endpoint = await subscribe_to_circulars(unit, receiver)
        (check,) = (await unit.get(f"{endpoint}/deliveries"))["items"]

        receiver.behave = lambda _: Reply(cut=True)  # drops each connection
        await assert_six_days_of_failures_disable_the_endpoint(scenario, endpoint)
        await issue_circulars(scenario, 1)  # while the endpoint is disabled
        events = await events_of(unit, "circular.issued", 24)
        missed = [e["id"] for e in events if "circular.issued" in e["body"]["type"]]

        receiver.behave = echo_challenge
        await unit.post(f"{endpoint}/enabling")
        await until(unit, endpoint, status="active")
        await until_nothing_is_pending(unit, endpoint)

        await recover(unit, endpoint, receiver, since=check["id"])
        assert [request.webhook_id for request in receiver.received] == missed
        times = [webhook_body(request)["timestamp"] for request in receiver.received]
        assert times == sorted(times)


async def test_recovery_since_a_time_uses_the_events_clock_not_the_system_clock(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario, running_receiver(echo_challenge) as receiver:
        unit = scenario.unit(0)
        endpoint = await subscribe_to_circulars(unit, receiver)
        for _ in range(2):
            await scenario.advance_days(3)  # moves only the events' clock
            await issue_circulars(scenario, 1)
        events = await events_of(unit, "circular.issued", 2)
        _earlier, latest = (e for e in events if "circular.issued" in e["body"]["type"])
        await until_nothing_is_pending(unit, endpoint)

        await recover(unit, endpoint, receiver, since=latest["body"]["timestamp"])

        assert [request.webhook_id for request in receiver.received] == [latest["id"]]


async def test_ballot_opened_event_has_the_same_deadline_as_the_agenda(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        unit = scenario.unit(0)
        proposal = await scenario.with_role(Role.SECRETARY).post(
            "/v1/proposals", PROPOSAL, expect=201
        )
        await scenario.advance_days(20)
        events = await events_of(unit, "proposal.opened", 1)
        (opened,) = (e["body"] for e in events if "proposal.opened" in e["body"]["type"])
        agenda = (await unit.get("/v1/amendments-agenda"))["items"]
        (due,) = (item for item in agenda if proposal["id"] in str(item))
        assert opened["data"]["last_day"] == due["due_on"]
