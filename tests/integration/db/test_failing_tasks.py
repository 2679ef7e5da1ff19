"""A background task that keeps failing is recorded, so that other processes can report it."""

from dataclasses import replace

import pytest

from services.cases.service import cases
from services.cases.settings import CasesSettings
from shared import workers
from shared.db import failing_tasks
from shared.http.app_state import service_state
from shared.messaging.memory import MemoryBus
from shared.service.background import ServicePart
from shared.workers import Worker
from tests.support.eventually import eventually
from tests.support.office import migrated_service
from tests.support.suite import running

pytestmark = pytest.mark.slow

ELEVEN_MINUTES_PASS = "UPDATE failing_tasks SET since = since - interval '11 minutes'"


async def fail(_database):
    raise ValueError


@pytest.fixture(autouse=True)
def _short_waits(monkeypatch):
    monkeypatch.setattr(workers, "FAILING_AFTER_SECONDS", 0.5)
    monkeypatch.setattr(failing_tasks, "BEAT_SECONDS", 0.1)


@pytest.mark.parametrize(
    ("is_optional", "raised", "readiness"),
    [(False, "part_failing_seconds", 503), (True, "optional_part_failing_seconds", 200)],
)
async def test_a_failing_task_shows_in_its_gauge_and_fails_readiness_unless_it_is_optional(
    postgres, is_optional, raised, readiness
):
    service = await migrated_service(postgres, cases, CasesSettings)
    service = replace(service, workers=[Worker("broken", fail, is_optional=is_optional)])

    async with running(service, MemoryBus(), parts={ServicePart.WORKERS}) as worker:

        async def is_recorded():
            async with worker.database.read() as db:
                return await failing_tasks.current_failures(db)

        await eventually(is_recorded)
        async with worker.database.begin() as tx:
            await tx.run(ELEVEN_MINUTES_PASS)

        gauges = await service_state(worker.app).metrics.gauges()
        status = (await worker.http.get("/readyz")).status_code

    assert [name for name in failing_tasks.FAILURE_GAUGES if gauges[name] > 600] == [raised]
    assert status == readiness


async def test_a_task_that_no_worker_reports_any_more_has_recovered(postgres):
    service = await migrated_service(postgres, cases, CasesSettings)

    async with running(service, MemoryBus(), parts={ServicePart.API}) as api:
        async with api.database.begin() as tx:
            await tx.run(
                "INSERT INTO failing_tasks VALUES ('relay', false, now() - interval '1 day', now() - interval '1 minute')"
            )

        assert (await service_state(api.app).metrics.gauges())["part_failing_seconds"] == 0
