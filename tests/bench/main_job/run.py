"""Publishing a case result to 1,000 and to 10,000 members, each with an inbox, a webhook and an e-mail address.

Half of the addresses are contact addresses and half belong to representatives, because they have separate queues.
"""

from collections.abc import Iterator

from tests.bench.goal import Figure, Measured, Ratio, size
from tests.bench.main_job.installation import SENDING_WORKER
from tests.bench.main_job.members import new_members
from tests.bench.main_job.publication import Publication, publish_result
from tests.bench.servers import Servers

FEW = size(1_000, 10)
MANY = size(10_000, 20)
MAX_WORKER_MEGABYTES = 250
MEGABYTE = 1_000_000


async def measure(servers: Servers) -> Measured:
    """Measure the smaller size."""
    few = await _publish(servers, FEW)
    return Measured(counts=few.arrivals.counts, figures=list(_figures(few)))


async def measure_both_sizes(servers: Servers) -> Measured:
    """Measure both sizes, and compare their CPU time for each member."""
    few = await _publish(servers, FEW)
    many = await _publish(servers, MANY)

    growth = Ratio(
        what=f"CPU time for each of {MANY:,} members",
        unit="ms",
        ours=[many.cpu_ms_per_member()],
        peer=f"of {FEW:,}",
        peers=[few.cpu_ms_per_member()],
        at_most=1.2,
    )
    memory = Ratio(
        what=f"peak memory of the {SENDING_WORKER}",
        unit="MB",
        ours=[many.peak_bytes[SENDING_WORKER] / MEGABYTE],
        peer="limit",
        peers=[MAX_WORKER_MEGABYTES],
        at_most=1,
    )
    return Measured(
        ratios=[growth, memory],
        counts=[*few.arrivals.counts, *many.arrivals.counts],
        figures=[*_figures(few), *_figures(many)],
    )


async def _publish(servers: Servers, count: int) -> Publication:
    members = [
        *new_members(count // 2, has_contact_address=True, has_webhook=True),
        *new_members(count // 2, has_contact_address=False, has_webhook=True),
    ]
    return await publish_result(servers, members)


def _figures(publication: Publication) -> Iterator[Figure]:
    def figure(what: str, unit: str, value: float) -> Figure:
        return Figure(f"{len(publication.members):,} members: {what}", unit, [value])

    arrival_times = {
        "inbox": [publication.in_inboxes_at],
        "webhook": [webhook.at for webhook in publication.arrivals.webhooks],
        "e-mail": [email.at for email in publication.arrivals.emails],
    }
    for channel, times in arrival_times.items():
        if times:
            yield figure(f"last {channel}", "s", max(times) - publication.requested_at)

    yield figure("CPU time for each", "ms", publication.cpu_ms_per_member())
    for name in publication.cpu_seconds:
        yield figure(f"CPU time for each, {name}", "ms", publication.cpu_ms_per_member(name))

    for name, peak in publication.peak_bytes.items():
        yield figure(f"peak memory, {name}", "MB", peak / MEGABYTE)
