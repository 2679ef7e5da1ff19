"""Reading the public register while many callers write to it and others send large bodies without a token."""

import asyncio
import json
import tempfile
import time
from pathlib import Path
from statistics import median

import httpx

from deploy.service_definitions import services
from shared.http.bodies.reading import LARGE_BODY_BYTES
from shared.kernel.actor import Role
from tests.bench.apps import issuer, load, running_app
from tests.bench.everyday import POST
from tests.bench.everyday_data import REGISTER, fill
from tests.bench.goal import Count, Measured, Ratio, interleaved, size
from tests.bench.rosters import MEMBER
from tests.bench.servers import Servers

WRITERS, FLOODERS, SECONDS = 60, 8, size(5, 1)
CLAIM_CODE = f"/v1/members/{MEMBER}/claim-code"


async def measure(servers: Servers) -> Measured:
    """Measure the median latency of a public read with and without the background load."""
    (membership,) = (service for service in services() if service.name == "membership")
    url = await servers.migrated("membership", membership.migrations)
    await fill(url, *REGISTER)
    failed = []
    with tempfile.TemporaryDirectory(dir="/tmp") as name:
        folder = Path(name)
        async with running_app("membership", folder, MEMBERSHIP_DATABASE_URL=url) as app:
            token = issuer(folder).token(sub="registrar", roles=[Role.REGISTRAR])
            writing = _wrk(folder / "write", WRITERS, json.dumps({"reasons": "x"}))
            flooding = _wrk(folder / "flood", FLOODERS, " " * LARGE_BODY_BYTES)

            async def busy() -> float:
                crowd = [
                    load(app + CLAIM_CODE, *writing, "-H", f"Authorization: Bearer {token}"),
                    load(app + "/v1/applications", *flooding),
                ]
                tasks = [asyncio.create_task(one) for one in crowd]
                await asyncio.sleep(SECONDS / 5)
                taken = await _read(app)
                failed.append((await tasks[0]).failed)
                await tasks[1]
                return taken

            quiet, crowded = await interleaved(lambda: _read(app), busy)
    return Measured(
        [
            Ratio(
                what=f"public read beside {WRITERS} writers and {FLOODERS} floods",
                unit="ms",
                ours=crowded,
                peer="alone",
                peers=quiet,
                at_most=3.5,
            )
        ],
        [Count("refused writes", 0, sum(failed))],
    )


def _wrk(script: Path, connections: int, body: str) -> tuple[str, ...]:
    """The options of wrk for POST requests with ``body``."""
    script.with_suffix(".json").write_text(body)
    script.with_suffix(".lua").write_text(POST.format(script.with_suffix(".json")))
    return (f"-c{connections}", f"-d{SECONDS}s", "-s", str(script.with_suffix(".lua")))


async def _read(app: str) -> float:
    """The median time of a read in milliseconds."""
    taken = []
    async with httpx.AsyncClient(base_url=app, trust_env=False, timeout=60) as http:
        until = time.perf_counter() + SECONDS / 2
        while time.perf_counter() < until:
            begun = time.perf_counter()
            (await http.get("/v1/members?limit=10")).raise_for_status()
            taken.append((time.perf_counter() - begun) * 1000)
    return median(taken)
