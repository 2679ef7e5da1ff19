"""``gongyue check`` and ``gongyue recover`` on four databases, after one has gone back in time."""

import asyncio
from contextlib import asynccontextmanager
from typing import NamedTuple

import pytest
import pytest_asyncio

from deploy.backups.archive import backup, restore
from deploy.trial.clock import ClockedService, TestClock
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
COUNT_SET_ASIDE = "SELECT count(*) FROM incoming_events WHERE source = 'lost'"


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


class Loss(NamedTuple):
    """The ids of the members by name, and the notice of the circular that cites a lost register version."""

    members: dict[str, str]
    notice: dict


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def saved_loss(postgres):
    """Take only membership's database back in time, and save a copy of all databases in that state."""
    await asyncio.to_thread(clone_databases, postgres)
    members = await three_members(postgres)
    save_copy(postgres, "membership")
    async with running(postgres) as world:
        notice = await record_changes_to_lose(world, members)
        await Operator(postgres).assert_agreement()

    go_back(postgres, "membership")
    async with running(postgres) as world:
        await withdraw(world, members, "a")  # its sequence number is taken
        await withdraw(world, members, "c")  # its register version is taken

    for name in SERVICE_NAMES:
        postgres.server.create_database(f"loss_{name}", owner=name, template=name)
    yield Loss(members, notice)
    postgres.server.drop_databases([f"loss_{name}" for name in SERVICE_NAMES])


@pytest.fixture
def loss(postgres, operator, saved_loss):
    """Membership has lost the withdrawals of a and b, which the other services still hold.

    Since then, a and c have withdrawn. So b is the register's only member. The services are stopped.
    """
    postgres.server.drop_databases(SERVICE_NAMES)
    for name in SERVICE_NAMES:
        postgres.server.create_database(name, owner=name, template=f"loss_{name}")
    return saved_loss


async def recover_in_series_3(operator):
    repaired = await operator.run("recover --log-series 3", answer="y\n")
    assert repaired.exit_code == 0, repaired.output


async def assert_check_still_reports(operator, report):
    assert report.endswith((await operator.check_events()).removeprefix("✗ events: "))


async def test_check_and_the_status_page_report_lost_withdrawals(postgres, operator, loss):
    async with running(postgres) as world:
        report = await operator.check_events()
        problems = await status_problems(world)

    assert "amendments holds events that membership no longer has" in report
    assert "amendments lacks events of membership" in report
    assert "the roster of cases differs" in report
    assert "differs from the register" in problems


async def test_recovery_is_refused_while_a_service_runs(postgres, operator, loss):
    async with running(postgres):
        report = await operator.check_events()

        assert "is running" in (await operator.run("recover --yes")).output

    await assert_check_still_reports(operator, report)


async def test_a_declined_recovery_changes_nothing(operator, loss):
    report = await operator.check_events()

    declined = await operator.run("recover", answer="n\n")

    assert declined.exit_code == 1
    await assert_check_still_reports(operator, report)


async def test_recovery_lists_the_loss_without_the_names_of_members(operator, loss):
    declined = await operator.run("recover", answer="n\n")

    assert declined.output.count("membership.member.ended.v1") == 2
    assert "cites the lost register version" in declined.output
    assert "incomplete" in declined.output
    assert "示例" not in declined.output, "the output must not name a member"


async def test_a_second_recovery_finds_nothing_to_repair(operator, loss):
    await recover_in_series_3(operator)

    again = await operator.run("recover --log-series 3")

    assert "in series 3.\nThere is nothing to repair" in again.output


async def test_circulars_work_after_recovery_although_one_cites_a_lost_register_version(
    postgres, operator, loss
):
    await recover_in_series_3(operator)

    async with running(postgres) as world:
        await settle(world)
        await world.as_(Who.SECRETARY).get(f"/v1/notices/{loss.notice['id']}/addressees")

        await world.circular("issue")

        inbox = await world.caller("b", member=loss.members["b"]).get("/v1/inbox")
        assert inbox["items"][0]["title"]["zh"] == a_circular()["title"]["zh"]

    await operator.assert_agreement()


async def test_a_lost_withdrawal_is_undone_in_every_roster_and_can_be_entered_again(
    postgres, operator, loss
):
    await recover_in_series_3(operator)

    async with running(postgres) as world:
        await assert_rosters(world, loss.members["b"])

        await withdraw(world, loss.members, "b")

        await assert_rosters(world)  # no member is left
        await operator.assert_agreement()
        assert "differs from the register" not in await status_problems(world)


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


async def set_aside_the_events_of_three_members(postgres, operator):
    """Let membership lose three accessions, and recover. Return the members."""
    save_copy(postgres, "membership")
    members = await three_members(postgres)
    go_back(postgres, "membership")
    assert (await operator.run("recover --yes")).exit_code == 0
    return members


@pytest.mark.deploy
async def test_a_deletion_of_contacts_also_erases_them_from_events_that_were_set_aside(
    postgres, operator
):
    members = await set_aside_the_events_of_three_members(postgres, operator)
    example = published_examples()[DataDeleted.type]["data"]
    deletion = DataDeleted(**example | {"former_contacts": list(members.values())})
    with_address = (
        f"{COUNT_SET_ASIDE} AND type LIKE 'membership.contacts.%' AND body LIKE '%liaison@%'"
    )

    async with running(postgres) as world, world.database("notifications").begin() as tx:
        assert await tx.value(with_address), "the setup left no address to erase"

        await redact_events(tx, deletion)

        assert not await tx.value(with_address)


@pytest.mark.deploy
async def test_events_that_were_set_aside_expire_after_400_days(postgres, operator):
    await set_aside_the_events_of_three_members(postgres, operator)

    async with running(postgres) as world, world.database("notifications").begin() as tx:
        assert await tx.value(COUNT_SET_ASIDE), "the setup set no event aside"
        await tx.run("UPDATE incoming_events SET handled_at = handled_at - interval '401 days'")

        await delete_old_rows(tx)

        assert not await tx.value(COUNT_SET_ASIDE)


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
