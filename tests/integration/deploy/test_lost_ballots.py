"""``gongyue restore`` and ``gongyue recover`` hold a ballot that has closed without its lost votes."""

import asyncio
from datetime import timedelta

import pytest

from deploy.backups.archive import backup
from deploy.trial.suite import SERVICES, build_services
from tests.support.deployment.time_travel import Operator, go_back, save_copy
from tests.support.deployment.topologies import clone_databases
from tests.support.postgres import raw_connection
from tests.support.requests.proposal import proposal_with_open_ballot, submitted_proposal
from tests.support.requests.world import running_world
from tests.support.suite import SUITE

pytestmark = pytest.mark.slow

CLOSE = "UPDATE proposals SET due_at = procedure_now() WHERE status = 'open'"
HELD = "SELECT id FROM proposals WHERE due_at <= data_lost_at"


@pytest.fixture
def services(postgres):
    clone_databases(postgres)
    return build_services(postgres.server, SUITE, None)


async def in_amendments(postgres, statement):
    async with raw_connection(postgres.server.url("amendments", "amendments")) as connection:
        return await connection.fetchval(statement)


async def open_ballot(services):
    async with running_world(services) as world:
        await world.populate()
        return (await proposal_with_open_ballot(world))["id"]


@pytest.mark.parametrize(("option", "is_held"), [("", True), ("--nothing-lost", False)])
async def test_restore_holds_it_unless_nothing_is_lost(
    postgres, services, tmp_path, option, is_held
):
    ballot = await open_ballot(services)
    await in_amendments(postgres, CLOSE)
    await backup(tmp_path / "backup.zip", services)
    await asyncio.to_thread(postgres.server.drop_databases, SERVICES)
    for name in SERVICES:
        await asyncio.to_thread(postgres.server.create_database, name, owner=name)

    restored = await Operator(postgres).run(f"restore {tmp_path}/backup.zip --other-keys {option}")

    assert restored.exit_code == 0, restored.output
    assert (f"The ballot {ballot} may lack votes, and is held" in restored.output) is is_held
    assert await in_amendments(postgres, HELD) == (ballot if is_held else None)


async def test_recover_holds_it_with_a_new_series_of_the_log(postgres, services):
    ballot = await open_ballot(services)
    await in_amendments(postgres, CLOSE)

    recovered = await Operator(postgres).run("recover --yes --log-series 2")

    assert ballot in recovered.output
    assert await in_amendments(postgres, HELD) == ballot


@pytest.mark.parametrize(("gone_back", "is_held"), [("amendments", True), ("notifications", False)])
async def test_otherwise_recover_holds_it_only_if_amendments_has_lost_events(
    postgres, services, gone_back, is_held
):
    ballot = await open_ballot(services)
    save_copy(postgres, gone_back)
    async with running_world(services) as world:
        await submitted_proposal(world)
        await world.advance_clock(timedelta(seconds=1))  # lets the events settle
    go_back(postgres, gone_back)
    await in_amendments(postgres, CLOSE)

    recovered = await Operator(postgres).run("recover --yes")

    assert "The repair is complete" in recovered.output
    assert await in_amendments(postgres, HELD) == (ballot if is_held else None)
