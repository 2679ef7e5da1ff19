"""Separate services, with their real intervals, when the broker loses its data or a database goes back in time."""

import asyncio
import time

import pytest

from deploy.demo.association import REASONS
from deploy.trial.broker import RabbitNode
from tests.support.deployment.time_travel import Operator, go_back, save_copy
from tests.support.deployment.topologies import separate
from tests.support.eventually import eventually
from tests.support.postgres import read_value
from tests.support.scenario import HEARING_DAYS, association, ensure_convention

pytestmark = [pytest.mark.deploy, pytest.mark.rabbit, pytest.mark.timeout(1200)]

PROMISED_SECONDS = 600
# The five members in the failover test, named for what happens to their withdrawal.
REPEATED, LOST, ALSO_LOST, STAYS, LEAVES_LATER = range(5)
ALL_ARE_SENT = """
    SELECT NOT EXISTS (SELECT FROM outgoing_events WHERE NOT is_listed) AND NOT EXISTS (SELECT FROM outgoing_replays)
"""
HAS_CHECKPOINT = (
    "SELECT EXISTS (SELECT FROM incoming_events WHERE type = 'notifications.log.signed.v1')"
)


@pytest.fixture
def node():
    with RabbitNode() as node:
        yield node


async def wait_for_members(
    suite, count, services=("cases", "amendments", "notifications"), within=60
):
    async def have_count():
        query = "SELECT count(*) FROM roster_periods WHERE left_version IS NULL"
        return {await read_value(suite.databases[name], query) for name in services} == {count}

    await eventually(have_count, within=within)


async def count_endings(suite):
    endings = "SELECT count(*) FROM register_changes WHERE type = 'membership.member.ended.v1'"
    return await read_value(suite.databases["membership"], endings)


async def erase_the_brokers_data(node):
    for command in ("stop_app", "reset", "start_app"):
        await asyncio.to_thread(node.control, "rabbitmqctl", command)


async def test_an_expulsion_takes_effect_once_although_the_broker_loses_its_data(postgres, node):
    """Membership is stopped while one of three members is expelled, so the event waits in the broker.

    The broker then loses the event, and also the list of published events from which membership could notice a loss.
    The runbook promises that the services recover within ten minutes of ``gongyue topology``.
    """
    operator = Operator(postgres, node.url)
    async with separate(postgres, node) as suite, association(suite, 3) as office:
        await ensure_convention(suite)
        await office.advance_days(1)
        decider = 2
        case = await office.case(0)
        await office.investigate(case, intended="cancellation")
        await office.advance_days(HEARING_DAYS)
        await office.assign(decider, case, "decider")

        at_once = {"measure": "cancellation", "effective_on": await office.today()}
        stopped = [suite.processes[name] for name in ("membership", "notifications")]
        await asyncio.gather(*(process.stop() for process in stopped))
        await office.do(office.officer(decider), case, "decision", text=REASONS, **at_once)
        await eventually(lambda: read_value(suite.databases["cases"], ALL_ARE_SENT), within=120)
        await operator.assert_agreement()  # a backlog is no loss

        await erase_the_brokers_data(node)
        assert "membership lacks events of cases" in await operator.check_events()

        topology = await operator.run("topology")
        assert topology.exit_code == 0, topology.output
        began = time.monotonic()
        await asyncio.gather(*(process.start() for process in stopped))
        await wait_for_members(suite, 2, within=PROMISED_SECONDS)

        async def agree():
            return (await operator.check_events()).startswith("✓")

        await eventually(agree, within=30)
        print(f"healed after {time.monotonic() - began:.0f} s")
        assert time.monotonic() - began < PROMISED_SECONDS

        assert await count_endings(suite) == 1, "the expulsion must take effect exactly once"


async def assert_check_reports_the_lost_events(operator):
    assert "cases holds events that membership no longer has" in await operator.check_events()


async def assert_one_recovery_repairs_everything(operator):
    recovered = await operator.run("recover --yes")
    assert recovered.exit_code == 0, recovered.output
    assert "into the inbox of amendments" in recovered.output
    assert "nothing to repair" in (await operator.run("recover")).output


async def wait_for_the_first_checkpoint(suite):
    """``recover`` does not restore a lost event that is older than the whole inbox, as this one could be."""
    await eventually(lambda: read_value(suite.databases["membership"], HAS_CHECKPOINT))


async def save_a_replica_of_membership(suite, postgres):
    await suite.databases["membership"].close()  # a database in use cannot be copied
    await suite.stop("membership")
    save_copy(postgres, "membership")
    await suite.processes["membership"].start()


async def withdraw(office, *places):
    for place in places:
        await office.unit(place).post(f"/v1/members/{office.units[place]}/withdrawal", {})


async def assert_only_withdrawals_after_the_failover_count(suite):
    await wait_for_members(suite, len({LOST, ALSO_LOST, STAYS}))


async def assert_a_lost_withdrawal_can_be_entered_again(suite, office):
    await withdraw(office, LOST)
    await wait_for_members(suite, len({ALSO_LOST, STAYS}))


async def test_recover_realigns_the_services_after_a_failover_that_has_lost_three_withdrawals(
    postgres, node
):
    """Membership falls back to an outdated replica, so the other services know of withdrawals that it has forgotten.

    ``gongyue recover`` must make all services agree with membership again, whether or not they had handled the events.
    """
    operator = Operator(postgres, node.url)
    async with separate(postgres, node) as suite, association(suite, 5) as office:
        await wait_for_the_first_checkpoint(suite)
        await save_a_replica_of_membership(suite, postgres)

        await suite.stop("amendments")  # its lost events wait in the queue
        await withdraw(office, REPEATED, LOST, ALSO_LOST)
        await wait_for_members(suite, len({STAYS, LEAVES_LATER}), ["cases", "notifications"])

        go_back(postgres, "membership")
        await withdraw(office, REPEATED, LEAVES_LATER)
        await assert_check_reports_the_lost_events(operator)

        await asyncio.gather(*map(suite.stop, suite.processes))
        await assert_one_recovery_repairs_everything(operator)

        await asyncio.gather(*(process.start() for process in suite.processes.values()))
        await assert_only_withdrawals_after_the_failover_count(suite)
        await assert_a_lost_withdrawal_can_be_entered_again(suite, office)
        await operator.assert_agreement()
