"""Builds both associations, and measures the pages that people wait for, then all the others, and then the writes."""

import gc
import sys
from collections.abc import AsyncIterator, Collection, Mapping, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import asdict, dataclass

from deploy.service_definitions import services
from shared.service.background import ServicePart
from tests.bench.goal import BRIEFLY, Count, Measured, Report, size
from tests.bench.growth.comparison import Comparison
from tests.bench.growth.data import build
from tests.bench.growth.installation import running
from tests.bench.growth.meter import ROLES, Cost, Meter, postmaster_of
from tests.bench.growth.pages import Page, all_pages
from tests.bench.growth.tables import summary, write_summary
from tests.bench.growth.write_costs import compare_writes
from tests.bench.report import aligned, figure
from tests.bench.servers import Servers

MEMBERS = size(300, 6)
SCALES = (1, 10)
REPETITIONS = size(5, 1)
WITH_EVENTS = (ServicePart.API, ServicePart.RELAY, ServicePart.CONSUMER)
WORKBOOK = "the register as a workbook"
NAMED = (
    (WORKBOOK, "public", "/zh/sheets/members.xlsx"),
    (f"{WORKBOOK}, from the API", "public", "/files/members.xlsx"),
    *(("home page", role, "/zh/") for role in ROLES),
    ("table of replies to a circular", "secretary", "/zh/notices/{id}/replies"),
    ("form for one member's reply", "secretary", "/zh/notices/{id}/replies/{member_id}"),
    ("a member's record", "secretary", "/zh/members/{id}/record"),
    ("list of cases", "case_officer", "/zh/violation-cases"),
)
"""The pages whose figures are always printed: name, role and route."""


@dataclass(frozen=True, slots=True)
class Data:
    """An association's databases by service, and the paths of its sample records."""

    urls: Mapping[str, str]
    samples: Sequence[str]


async def measure(servers: Servers) -> Measured:
    """Build the data, open all pages and make all writes. With ``--briefly``, only compare the named pages of a tiny
    association with themselves.
    """
    is_brief, built = BRIEFLY in sys.argv, []
    for scale in SCALES[:1] if is_brief else SCALES:
        urls = {one.name: await servers.migrated(one.name, one.migrations) for one in services()}
        built.append(
            Data(urls, await build(urls, MEMBERS * scale, scale, has_history=not is_brief))
        )
    async with comparing(built) as comparison:
        named = await named_costs(comparison)
        pages = all_pages(comparison.usual.installation.apps)
        for page in [page for page in pages if page.route == "/v1/me"] if is_brief else pages:
            await comparison.add(page)
    async with comparing(built, WITH_EVENTS) as writing:
        writes = [] if is_brief else [row async for row in compare_writes(writing)]

    values = {
        "named": {name: asdict(cost) for name, cost in named.items()},
        "rows": [{**asdict(row), "grows": row.grows} for row in comparison.rows],
        "writes": [asdict(row) for row in writes],
        "unopened": comparison.unopened,
    }
    text = "\n\n".join([*summary(comparison), named_table(named), *write_summary(writing)])
    return Measured(
        counts=[Count("requests that failed", 0, len(comparison.failed) + len(writing.failed))],
        report=Report(text, values),
    )


@asynccontextmanager
async def comparing(
    data: Sequence[Data], parts: Collection[ServicePart] = (ServicePart.API,)
) -> AsyncIterator[Comparison]:
    """Serve the first and the last of ``data``, by default without background work, which would be counted too."""
    async with AsyncExitStack() as stack:
        meters = []
        for one in data:
            installation = await stack.enter_async_context(running(one.urls, parts))
            meters.append(Meter(installation, one.samples, await postmaster_of(installation)))
        gc.collect()
        gc.freeze()  # as ``gongyue serve`` does
        stack.callback(gc.unfreeze)
        yield Comparison(meters[0], meters[-1])


async def named_costs(comparison: Comparison) -> dict[str, Cost]:
    """Measure the named pages with the large data. The usual data comes first, so that the code is loaded."""
    named = {}
    for name, role, route in NAMED:
        costs = []
        for meter in (comparison.usual, *[comparison.large] * REPETITIONS):
            address, *_ = Page(route).addresses(meter.samples).values()
            response, cost = await meter.open(address, role)
            response.raise_for_status()
            costs.append(cost)
        if name.startswith(WORKBOOK):
            named[f"{name}, first request ({role})"] = costs[1]
        named[f"{name} ({role})"] = Cost.least(costs[1:])
    return named


def named_table(named: Mapping[str, Cost]) -> str:
    columns = ("ms", "Python ms", "PostgreSQL ms", "statements", "API calls", "KB")
    lines = [(f"with {MEMBERS * SCALES[-1]:,} members, least of {REPETITIONS}", *columns)]
    for name, cost in named.items():
        times = map(round, (cost.wall_ms, cost.python_ms, cost.postgres_ms))
        lines.append((name, *map(figure, (*times, cost.statements, cost.calls, cost.size / 1000))))
    return aligned(lines, right=range(1, len(lines[0])))
