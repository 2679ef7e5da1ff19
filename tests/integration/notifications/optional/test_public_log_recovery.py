"""The public log stays consistent when processes are killed, keys are rotated or a backup is restored."""

import asyncio
import base64
import hashlib
import random
from pathlib import Path

import pytest

from deploy.backups.archive import backup, restore
from services.notifications.notices.domain.log_entry import hashed_name
from shared.service.declaration import Service
from tests.support.deployment.restoring import on_empty_databases
from tests.support.deployment.topologies import ServiceProcess
from tests.support.eventually import eventually
from tests.support.notifications.public_log import (
    SEED,
    monitor,
    office_with_log,
    sign_checkpoint_now,
)
from tests.support.postgres import TestPostgres

pytestmark = pytest.mark.slow

OTHER_SEED = bytes(range(1, 33))
NO_BROKER = "amqp://localhost"
"""A placeholder URL, because timers do not need a broker."""

SIGNING = {
    "GONGYUE_PUBLIC_URL": "http://suite.test",
    "NOTIFICATIONS_LOG_KEYS": base64.b64encode(SEED).decode(),
    "NOTIFICATIONS_LOG_SECONDS": "1",
}


@pytest.mark.soak
async def test_each_entry_is_logged_once_although_signing_processes_are_killed(
    service: Service,
) -> None:
    """Two signing processes are killed in turn. The monitor fails if the log contradicts a state that it saw
    earlier.
    """
    rng = random.Random(31)
    async with office_with_log(service) as office:
        person, issued = monitor(office), list[str]()
        unit = await office.add_member()
        await sign_checkpoint_now(office)

        async def has_all() -> bool:
            entries = [e.decode() for e in await person.fetch_and_verify()]
            names = [entry.split()[0] for entry in entries]
            assert len(set(names)) == len(names)
            return {hashed_name(f"notice/{id}") for id in issued} <= set(names)

        async with (
            ServiceProcess(service, "", NO_BROKER, "--parts", "timers", settings=SIGNING) as first,
            ServiceProcess(service, "", NO_BROKER, "--parts", "timers", settings=SIGNING) as second,
        ):
            for process in (first, second, first):
                for _ in range(5):
                    await office.issue()
                    await asyncio.sleep(rng.uniform(0, 0.3))
                await process.restart()
            issued += [item["id"] for item in await office.inbox(unit)]
            assert len(issued) == 15
            await eventually(has_all)


async def test_old_and_new_keys_both_sign_until_the_old_key_is_removed(service: Service) -> None:
    for seeds in ([SEED], [OTHER_SEED, SEED], [OTHER_SEED]):
        async with office_with_log(service, *seeds) as office:
            await sign_checkpoint_now(office)
            for seed in seeds:
                await monitor(office, seed=seed).fetch_and_verify()
            known = {key["verifier"] for key in (await office.public.get("/v1/log"))["keys"]}
    assert known == {monitor(office, seed=seed).verifier for seed in (SEED, OTHER_SEED)}


async def test_a_restored_log_starts_a_new_series_that_refers_to_the_old_one(
    service: Service, postgres: TestPostgres, tmp_path: Path
) -> None:
    """Entries logged after the backup are lost. The first entry of the new series refers to the restored checkpoint."""
    async with office_with_log(service) as office:
        await office.add_member()
        await office.issue()
        await sign_checkpoint_now(office)
        saved = await monitor(office).fetch_and_verify()
        signed = (await office.public.request("GET", "/v1/log/1/checkpoint", expect=200)).content
        await backup(tmp_path / "saved.zip", [service])
        await office.issue()
        await sign_checkpoint_now(office)

    (moved,) = on_empty_databases(postgres, [service])
    await asyncio.to_thread(restore, tmp_path / "saved.zip", [moved])

    async with office_with_log(moved) as office:
        await office.public.request("GET", "/v1/log/1/checkpoint", expect=404)
        await sign_checkpoint_now(office)
        log = await office.public.get("/v1/log")
        assert log["url"].endswith("/v1/log/2")
        entries = await monitor(office, series=2).fetch_and_verify()

    assert entries[: len(saved) + 1] == [
        *saved,
        f"log/1 {hashlib.sha256(signed).hexdigest()}".encode(),
    ]
