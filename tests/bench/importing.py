"""The CPU time of importing a member list, until all four services have handled its events."""

from collections.abc import Mapping

from deploy.service_definitions import services
from shared.service.background import ALL_PARTS
from tests.bench.cpu import CpuTime
from tests.bench.goal import Count, Figure, Measured, Ratio, size
from tests.bench.growth.comparison import ITEM_FACTOR
from tests.bench.growth.installation import running
from tests.bench.growth.members import import_list, member_list, wait_for_officers
from tests.bench.growth.office import GrowthClients
from tests.bench.servers import Servers

FEW = size(500, 5)
MANY = size(5_000, 10)


async def measure(servers: Servers) -> Measured:
    """Import both numbers of members, each into new databases. The first import loads the code."""
    seconds = {}
    counts = []
    for count in (FEW // 5, FEW, MANY):
        urls = {one.name: await servers.migrated(one.name, one.migrations) for one in services()}
        seconds[count], imported = await timed_import(urls, count)
        counts.append(Count("imported members", count, imported))

    growth = Ratio(
        what=f"CPU time for each of {MANY:,} imported members",
        unit="ms",
        ours=[seconds[MANY] * 1000 / MANY],
        peer=f"of {FEW:,}",
        peers=[seconds[FEW] * 1000 / FEW],
        at_most=ITEM_FACTOR,
    )
    total = Figure(f"CPU time of importing {MANY:,} members", "s", [seconds[MANY]])
    return Measured(ratios=[growth], counts=counts, figures=[total])


async def timed_import(urls: Mapping[str, str], count: int) -> tuple[float, int]:
    """Return the CPU seconds of an import, and the number of members after it."""
    async with running(urls, ALL_PARTS) as installation:
        office = GrowthClients(installation, scale=1)
        await wait_for_officers(office)
        file = member_list(count)

        with CpuTime() as cpu:
            await import_list(office, file, "with_extras=true")
            await office.settle()

        register = await office.public.get("/v1/register")
        return cpu.seconds, register["members_count"]
