"""Publishes one case result, and measures the time, CPU time and memory until every member has it."""

import asyncio
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass

import psutil

from deploy.demo.association import CONDUCT
from deploy.demo.caller import Caller
from shared.contracts.cases import ResultPublished
from tests.bench.cpu import cpu_seconds
from tests.bench.goal import size
from tests.bench.main_job.arrivals import Arrivals, find_arrivals
from tests.bench.main_job.installation import LOCAL, Installation, MailLink, running_installation
from tests.bench.main_job.members import Member
from tests.bench.servers import Servers
from tests.support.cases import stages
from tests.support.eventually import eventually
from tests.support.suite import token

POSTGRESQL = "PostgreSQL"
SERVERS = {"postgres": POSTGRESQL, "beam.smp": "RabbitMQ"}
"""The servers whose CPU time counts, by the name of their processes."""

SETTLING_SECONDS = 2
POLL_SECONDS = 0.5
TIMEOUT_SECONDS = size(900, 60)


@dataclass(frozen=True, slots=True, kw_only=True)
class Publication:
    """The measurements of one run. Times are Unix times. CPU time and memory are by process or server."""

    members: Sequence[Member]
    requested_at: float
    in_inboxes_at: float
    arrivals: Arrivals
    cpu_seconds: Mapping[str, float]
    peak_bytes: Mapping[str, int]

    def cpu_ms_per_member(self, *names: str) -> float:
        """The CPU time of the named processes and servers, by default of all."""
        seconds = sum(self.cpu_seconds[name] for name in names or self.cpu_seconds)
        return seconds * 1000 / len(self.members)


async def publish_result(
    servers: Servers, members: Sequence[Member], link: MailLink = LOCAL
) -> Publication:
    """Start a new installation, and publish a sanction against the first member to all members."""
    async with running_installation(servers, members, link) as installation:
        case = await _decide_case(installation)
        decider = installation.case_officer("decider")
        await asyncio.sleep(SETTLING_SECONDS)  # for the notices to the respondent

        before = _cpu_so_far(installation)
        requested_at = time.time()
        await stages.do(decider, case, "publication", stages.RESULT)
        notice_id = await _wait_for_notice(installation)
        in_inboxes_at = time.time()
        await _wait_until_sent(installation, notice_id)
        after = _cpu_so_far(installation)

        return Publication(
            members=members,
            requested_at=requested_at,
            in_inboxes_at=in_inboxes_at,
            arrivals=await find_arrivals(installation, notice_id),
            cpu_seconds={name: after[name] - before[name] for name in sorted(after)},
            peak_bytes={
                name: process.peak_memory for name, process in installation.processes.items()
            },
        )


async def _decide_case(installation: Installation) -> stages.Matter:
    member = installation.members[0]
    respondent = Caller(installation.cases_api, token(member.representative), member.id)
    clerk = installation.case_officer("clerk")
    investigator = installation.case_officer("investigator")
    decider = installation.case_officer("decider")

    opening = {"respondent": member.id, "allegations": [CONDUCT], **stages.STATEMENT}
    case = await clerk.post("/v1/violation-cases", opening, expect=201)

    await stages.assign_case(investigator, case, "investigator")
    await stages.do(investigator, case, "service", stages.STATEMENT)
    await stages.do(respondent, case, "response", stages.COMPLETE_RESPONSE)
    await stages.do(investigator, case, "findings", stages.FINDINGS)
    await stages.do(respondent, case, "response", stages.COMPLETE_RESPONSE)

    await stages.assign_case(decider, case, "decider")
    return await stages.do(decider, case, "decision", stages.DECISION)


async def _wait_for_notice(installation: Installation) -> str:
    """Wait for the result's notice, and return its id. It is stored once, so all inboxes get it at the same time."""
    return await eventually(
        lambda: installation.observer.fetchval(
            "SELECT id FROM notices WHERE kind = $1 AND audience = 'all'", ResultPublished.type
        )
    )


_IS_SENDING = """
    SELECT NOT message.is_expanded
        OR EXISTS (SELECT FROM letters WHERE notice_id = message.notice_id AND due_at IS NOT NULL)
        OR EXISTS (SELECT FROM webhook_deliveries WHERE message_id = message.id AND status = 'pending')
    FROM webhook_messages AS message WHERE message.notice_id = $1
"""


async def _wait_until_sent(installation: Installation, notice_id: str) -> None:
    """Wait until the worker has recorded every delivery. After a timeout, the counts show what is missing."""
    with suppress(TimeoutError):
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while await installation.observer.fetchval(_IS_SENDING, notice_id):  # noqa: ASYNC110 - polls the database
                await asyncio.sleep(POLL_SECONDS)


def _cpu_so_far(installation: Installation) -> Mapping[str, float]:
    """Return the CPU seconds of each service process and server.

    The benchmark's own process, the PostgreSQL process that answers its polls, and the receivers are left out.
    """
    seconds: Counter[str] = Counter()
    for process in psutil.Process().children(recursive=True):
        with suppress(psutil.Error):
            name = _name_of(process, installation)
            if name and process.pid != installation.observer.get_server_pid():
                seconds[name] += cpu_seconds(process)
    return seconds


def _name_of(process: psutil.Process, installation: Installation) -> str | None:
    command = " ".join(process.cmdline())
    for name, service in installation.processes.items():
        if f"--port {service.port} " in command:
            return name
    return SERVERS.get(process.name())
