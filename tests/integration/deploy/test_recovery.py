"""``gongyue check`` and ``gongyue recover`` on four databases, after one has gone back in time."""

import asyncio
from contextlib import asynccontextmanager

import pytest

from deploy.backups.archive import backup, restore
from deploy.clock import ClockedService, TestClock
from deploy.trial.suite import build_services
from services.portal.views.office.gauges import problems_in
from shared.contracts.cases import CancellationDecided
from shared.contracts.catalog import published_examples
from shared.contracts.membership_deletions import DataDeleted
from shared.db.retention import delete_old_rows
from shared.http.app_state import service_state
from shared.settings import SERVICE_NAMES
from shared.stores.personal_data.erasing import redact_events
from shared.stores.roster.changes import rebuild_roster
from tests.architecture.source_code import ROOT
from tests.support.deployment.time_travel import Operator, go_back, save_copy
from tests.support.deployment.topologies import clone_databases
from tests.support.postgres import raw_connection, read_value
from tests.support.requests.officer import an_officer
from tests.support.requests.world import Who, a_circular, a_mandate, running_world
from tests.support.suite import SUITE

pytestmark = pytest.mark.slow

CONSUMERS = ("cases", "amendments", "notifications")


@pytest.fixture
def operator(postgres):
    clone_databases(postgres)
    return Operator(postgres)


@asynccontextmanager
async def running(postgres):
    async with running_world(build_services(postgres.server, SUITE, None)) as world:
        yield world
        await settle(world)


async def settle(world):
    clock = TestClock(
        [
            ClockedService(service_state(app).service, service_state(app).database)
            for app in world.apps.values()
        ]
    )
    await clock.settle()
    await clock.settle()  # a handler may have published more


async def three_members(postgres):
    async with running(postgres) as world:
        return {name: await world.create_member(name) for name in "abc"}


async def withdraw(world, members, name):
    await world.caller(name, member=members[name]).post(
        f"/v1/members/{members[name]}/withdrawal", {}
    )
    await settle(world)


async def assert_rosters(world, *members):
    await settle(world)
    for name in CONSUMERS:
        query = "SELECT array_agg(member_id) FROM roster_periods WHERE left_version IS NULL"
        assert set(await read_value(world.database(name), query) or ()) == set(members), name


async def status_problems(world):
    gauges = {name: await service_state(app).metrics.gauges() for name, app in world.apps.items()}
    return " ".join(str(problem.title) for problem in problems_in(gauges))


async def record_changes_to_lose(world, members):
    """Withdraw two members, appoint a representative and issue a circular. Return the circular's notice."""
    await withdraw(world, members, "a")
    await withdraw(world, members, "b")
    await world.caller("c", member=members["c"]).post(
        f"/v1/members/{members['c']}/representatives", a_mandate("d"), expect=201
    )
    await settle(world)
    await world.circular("issue")
    return (await world.caller("c", member=members["c"]).get("/v1/inbox"))["items"][0]


async def assert_check_and_status_report_the_loss(world, operator):
    """Return the line of ``gongyue check`` that reports it."""
    report = await operator.check_events()

    assert "amendments holds events that membership no longer has" in report
    assert "amendments lacks events of membership" in report
    assert "the roster of cases differs" in report
    assert "differs from the register" in await status_problems(world)
    return report


async def assert_recovery_is_refused_while_a_service_runs(operator):
    assert "is running" in (await operator.run("recover --yes")).output


async def assert_a_declined_recovery_lists_the_loss_and_changes_nothing(operator, report):
    declined = await operator.run("recover", answer="n\n")

    assert declined.exit_code == 1
    assert declined.output.count("membership.member.ended.v1") == 2
    assert "cites the lost register version" in declined.output
    assert "incomplete" in declined.output
    assert "示例" not in declined.output, "the output must not name a member"
    assert report.endswith((await operator.check_events()).removeprefix("✗ events: "))


async def assert_recovery_leaves_nothing_to_repair(operator):
    repaired = await operator.run("recover --log-series 3", answer="y\n")
    assert repaired.exit_code == 0, repaired.output

    again = await operator.run("recover --log-series 3")
    assert "in series 3.\nThere is nothing to repair" in again.output


async def assert_circulars_work_after_recovery(world, members, earlier_notice):
    await world.as_(Who.SECRETARY).get(f"/v1/notices/{earlier_notice['id']}/addressees")

    await world.circular("issue")  # although an earlier one cites a higher version

    inbox = await world.caller("b", member=members["b"]).get("/v1/inbox")
    assert inbox["items"][0]["title"]["zh"] == a_circular()["title"]["zh"]


async def assert_a_lost_withdrawal_can_be_entered_again(world, members, operator):
    await withdraw(world, members, "b")

    await assert_rosters(world)
    await operator.assert_agreement()
    assert "differs from the register" not in await status_problems(world)


async def test_lost_withdrawals_are_found_set_aside_and_can_be_entered_again(postgres, operator):
    """Only membership's database returns to an earlier copy, so the other services hold events that it has lost.

    1. Members a and b withdraw, and a circular is issued.
    2. Membership loses both withdrawals. Then a withdraws again, and so does c.
    3. The operator stops the services and runs ``gongyue recover``.
    4. Only b is a member now, in every roster, until it withdraws again.
    """
    members = await three_members(postgres)
    save_copy(postgres, "membership")
    async with running(postgres) as world:
        notice = await record_changes_to_lose(world, members)
        await operator.assert_agreement()

    go_back(postgres, "membership")
    async with running(postgres) as world:
        await withdraw(world, members, "a")  # its sequence number is taken
        await withdraw(world, members, "c")  # its register version is taken
        report = await assert_check_and_status_report_the_loss(world, operator)
        await assert_recovery_is_refused_while_a_service_runs(operator)

    await assert_a_declined_recovery_lists_the_loss_and_changes_nothing(operator, report)
    await assert_recovery_leaves_nothing_to_repair(operator)

    async with running(postgres) as world:
        await assert_rosters(world, members["b"])
        await assert_circulars_work_after_recovery(world, members, notice)
        await assert_a_lost_withdrawal_can_be_entered_again(world, members, operator)


async def assert_check_ignores_a_service_that_is_not_installed(postgres):
    without_cases = Operator(postgres)
    without_cases.settings["GONGYUE_SERVICES"] = '["membership", "amendments", "notifications"]'
    await without_cases.assert_agreement()


@pytest.mark.deploy
async def test_a_consumer_that_was_restored_alone_gets_its_events_again(postgres, operator):
    members = await three_members(postgres)
    save_copy(postgres, "cases")
    async with running(postgres) as world:
        await withdraw(world, members, "a")

    go_back(postgres, "cases")
    assert "cases lacks events of membership" in await operator.check_events()
    await assert_check_ignores_a_service_that_is_not_installed(postgres)

    assert (await operator.run("recover --yes")).exit_code == 0
    async with running(postgres) as world:
        await assert_rosters(world, members["b"], members["c"])
        await operator.assert_agreement()


@pytest.mark.deploy
async def test_a_lost_appointment_can_be_entered_again(postgres, operator):
    save_copy(postgres, "membership")
    async with running(postgres) as world:
        await an_officer(world, "wang")

    go_back(postgres, "membership")
    assert (await operator.run("recover --yes")).exit_code == 0

    async with running(postgres) as world:
        await an_officer(world, "wang")
        await settle(world)
        query = "SELECT string_agg(id || version, ' ' ORDER BY id) FROM officers"
        (officers,) = {await read_value(world.database(name), query) for name in world.apps}
        assert officers


async def assert_no_alarm_under_load(world, operator):
    load = asyncio.create_task(world.populate())
    while not load.done():
        await operator.assert_agreement()
    await load
    await settle(world)


async def assert_no_alarm_after_rebuilding_a_roster(world, operator):
    async with world.database("cases").begin() as tx:
        await rebuild_roster(tx)
    await operator.assert_agreement()


async def assert_no_alarm_after_a_restore(postgres, world, operator, tmp_path):
    services = build_services(postgres.server, SUITE, tmp_path)
    await backup(tmp_path / "backup.zip", services)
    postgres.server.drop_databases(list(world.apps))
    await asyncio.to_thread(restore, tmp_path / "backup.zip", services, postgres.server.url())
    await operator.assert_agreement()


async def assert_no_alarm_after_old_events_expire(world, operator):
    """Events are retained for 400 days. The sent ones expire first, then the received ones."""
    await settle(world)
    for table, column in (
        ("outgoing_events", "published_at"),
        ("incoming_events", "handled_at"),
    ):
        for name in world.apps:
            async with world.database(name).begin() as tx:
                await tx.run(f"UPDATE {table} SET {column} = {column} - interval '401 days'")
                await delete_old_rows(tx)
        await operator.assert_agreement()


@pytest.mark.deploy
async def test_check_raises_no_false_alarm_in_normal_operation(postgres, operator, tmp_path):
    async with running(postgres) as world:
        await assert_no_alarm_under_load(world, operator)
        await assert_no_alarm_after_rebuilding_a_roster(world, operator)

    await assert_no_alarm_after_a_restore(postgres, world, operator, tmp_path)

    async with running(postgres) as world:
        await assert_no_alarm_after_old_events_expire(world, operator)


@pytest.mark.deploy
@pytest.mark.parametrize(
    "file", sorted(ROOT.glob("tests/released/*.zip")), ids=lambda file: file.stem
)
async def test_the_data_of_each_release_causes_no_alarm(postgres, file):
    postgres.server.drop_databases(SERVICE_NAMES)
    services = build_services(postgres.server, SUITE, None)
    await asyncio.to_thread(restore, file, services, postgres.server.url(), other_keys=True)

    for service in services:  # as after an upgrade, which publishes nothing again
        async with raw_connection(postgres.server.url(service.name)) as db:
            await db.execute("UPDATE outgoing_events SET published_at = recorded_at")
    await Operator(postgres).assert_agreement()


@pytest.mark.deploy
async def test_events_that_were_set_aside_are_still_erased_and_expire(postgres, operator):
    save_copy(postgres, "membership")
    members = await three_members(postgres)
    go_back(postgres, "membership")
    assert (await operator.run("recover --yes")).exit_code == 0

    example = published_examples()[DataDeleted.type]["data"]
    deletion = DataDeleted(**example | {"former_contacts": list(members.values())})
    lost = "SELECT count(*) FROM incoming_events WHERE source = 'lost'"
    with_address = f"{lost} AND type LIKE 'membership.contacts.%' AND body LIKE '%liaison@%'"

    async with running(postgres) as world, world.database("notifications").begin() as tx:
        assert await tx.value(with_address)
        await redact_events(tx, deletion)
        assert not await tx.value(with_address)

        # Events are retained for 400 days.
        await tx.run("UPDATE incoming_events SET handled_at = handled_at - interval '401 days'")
        await delete_old_rows(tx)
        assert not await tx.value(lost)


async def test_a_lost_expulsion_is_named_by_ids_with_what_to_do(postgres, operator):
    members = await three_members(postgres)
    decided = CancellationDecided.model_validate(
        published_examples()[CancellationDecided.type]["data"] | {"member_id": members["a"]}
    )
    save_copy(postgres, "cases")
    async with running(postgres) as world, world.database("cases").begin() as tx:
        await tx.publish(decided)
    go_back(postgres, "cases")

    output = (await operator.run("recover", answer="n\n")).output

    assert f"the decision of case {decided.case_id} to expel {members['a']} is lost" in output
    assert "Have the same decision entered first" in output
    assert "示例" not in output
