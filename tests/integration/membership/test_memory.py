"""Soak test: the service's memory use does not grow with the number of requests."""

from pathlib import Path

import pytest

from deploy.issuer import DevelopmentIssuer
from shared.service.declaration import Service
from tests.bench.apps import load
from tests.support.deployment.topologies import ServiceProcess, serving_jwks
from tests.support.suite import ISSUER

pytestmark = [pytest.mark.soak, pytest.mark.timeout(1200)]

REQUESTS, WARM_UP, SECONDS = 100_000, 30_000, 30
MAX_GROWTH_BYTES = 10 * 1024**2
MIXED = """
local sent = 0
local token = { ["Authorization"] = "Bearer %s", ["Content-Type"] = "application/json" }
function request()
  sent = sent + 1
  local kind = sent %% 5
  if kind == 0 then return wrk.format("GET", "/v1/register") end
  if kind == 1 then return wrk.format("GET", "/v1/members?q=" .. sent) end
  if kind == 2 then return wrk.format("GET", "/v1/applications", token) end
  if kind == 3 then return wrk.format("POST", "/v1/applications", token, "{}") end
  return wrk.format("GET", "/v1/members/mem_" .. string.format("%%032x", sent))
end
"""


async def test_memory_is_flat_over_a_hundred_thousand_mixed_requests(
    service: Service, tmp_path: Path
) -> None:
    issuer = DevelopmentIssuer(None, issuer=ISSUER, environment="development")
    script = tmp_path / "mixed.lua"

    async with (
        serving_jwks(issuer) as jwks_url,
        ServiceProcess(service, jwks_url, "amqp://unused.invalid", "--parts=api") as process,
    ):
        sent, before = 0, None
        while sent < WARM_UP + REQUESTS:
            script.write_text(MIXED % issuer.token(sub="person"))
            url = f"http://127.0.0.1:{process.port}"
            sent += (await load(url, "-c8", f"-d{SECONDS}", "-s", str(script))).requests
            if before is None and sent >= WARM_UP:
                before, sent = process.peak_memory, WARM_UP

        assert before is not None
        assert process.peak_memory - before < MAX_GROWTH_BYTES
