"""A small server that was installed at an earlier release upgrades with that release's own code, and goes back."""

import asyncio
import re

import pytest

from deploy.demo.caller import Caller
from deploy.demo.member_list import invented_member_list
from services.signin.signer import Signer
from shared.kernel.actor import Role
from shared.settings import OWN_ISSUER
from tests.e2e.small.backup_sources import CSV
from tests.e2e.small.mistakes import TITLE, Mistakes
from tests.e2e.small.office import (
    CHINESE,
    CONFIRM,
    ENGLISH,
    LI,
    NIGHT,
    ServerOperator,
    answers_since_0_4_0,
    first_answers,
    new_office,
    zone_at_noon,
)
from tests.e2e.small.published import FAULTS, ReleaseRepository
from tests.support.bare.sftp_server import SftpServer
from tests.support.deployment.publisher import SigningKey
from tests.support.deployment.releases import NEWEST
from tests.support.eventually import eventually

pytestmark = pytest.mark.timeout(3600)

LAST_WITHOUT_REMOVALS = "5e68ce92"
"""A release that has an older schema, and does not repeat removals after a restore."""

KEY_FILE = "var/lib/gongyue/keys/issuer.json"
BACKUPS = "var/backups/gongyue"
UPGRADE = "sudo gongyue-server upgrade"
BACK_IN_A_TERMINAL = "script --quiet --return --command 'sudo gongyue-server back' /dev/null"
KILL_UPGRADE = "sudo systemctl kill --signal KILL upgrade"
"""Kills the processes of both releases, so that neither can fall back."""


async def import_members(office, officer, seed):
    """Import 20 members, and return the register's size and hash."""
    rows = invented_member_list(20, seed=seed)
    job = await officer.post("/v1/imports", content=rows, headers=CSV, expect=202)

    async def is_done():
        return (await officer.get(f"/v1/imports/{job['id']}"))["status"] == "done"

    await eventually(is_done)
    return await office.register_state()


class Register:
    """The register of a server, to which each step adds entries that must not be lost."""

    def __init__(self, office: ServerOperator) -> None:
        self._office = office
        self._signer = Signer(office.server.root / KEY_FILE, issuer=OWN_ISSUER)
        self._imports = 0
        self.mistakes = Mistakes(office.http, self._signer.token, LI)

    async def add_entries(self):
        self._imports += 1
        officer = Caller(self._office.http, self._signer.token(sub=LI, roles=[Role.REGISTRAR]))
        return await import_members(self._office, officer, self._imports)

    async def assert_runs(self, release, state):
        """The server runs ``release`` on these entries, and finds no problem."""
        office = self._office
        assert (await office.running_release(), await office.register_state()) == (release, state)
        await office.run("sudo gongyue-server check")


@pytest.fixture
async def installed(tmp_path, release):
    """A server that runs ``release``, with its register."""
    published = ReleaseRepository(tmp_path / "published", first=release)
    with SftpServer(tmp_path / "place") as place:
        async with new_office(ENGLISH, published, "first", place) as office:
            office.server.write_file("/etc/gongyue/env", f"GONGYUE_ZONE={zone_at_noon()}\n")
            await office.run_documented("/install", answers_since_0_4_0(office))
            await office.sign_in(LI)
            yield office, Register(office)


async def set_faults(office, *names):
    await office.run(f"sudo rm -rf {FAULTS} && sudo mkdir {FAULTS}")
    for name in names:
        office.server.write_file(f"{FAULTS}/{name}", "")


async def psql(office, query, database="postgres"):
    return (await office.run(f'sudo -u postgres -i psql -At {database} -c "{query}"')).strip()


async def count_databases(office):
    return int(await psql(office, "SELECT count(*) FROM pg_database WHERE datname ~ '^gongyue'"))


async def wait_for_the_third_migration(office):
    query = "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'endless'"

    async def is_migrating():
        await asyncio.sleep(1)
        return await psql(office, query) == "1"

    await eventually(is_migrating, within=600)


async def wait_for_the_unready_release(office):
    async def is_answering():
        await asyncio.sleep(1)
        script = "import urllib.request as r; print(r.urlopen('http://127.0.0.1:8000/docs').read())"
        return "90.2.0" in await office.run(f'python3 -c "{script}" || true')

    await eventually(is_answering, within=600)


async def run_the_command_that_check_names(office):
    screen = await office.run("sudo gongyue-server check", status=1)
    await office.run(re.search(r"Run: (sudo .*)", screen)[1])
    await office.wait_until_ready()


async def assert_a_full_disk_stops_nothing_for_good(office, register):
    before = await register.add_entries()
    await office.run("sudo mount -t tmpfs -o size=20m tmpfs /var/backups")

    screen = await office.run(UPGRADE, status=1)

    await office.run("sudo umount /var/backups")
    assert "Ask your hosting provider for a larger disk" in screen
    await register.assert_runs("first", before)


async def assert_a_migration_that_fails_in_the_third_database_changes_nothing(office, register):
    before = await register.add_entries()
    await set_faults(office, "failing-migration")

    screen = await office.run(UPGRADE, status=1)

    assert re.search(r"90\.2\.0 .* failed to start, so .* is still running", screen)
    assert "Migrated: membership, cases." in screen
    await register.assert_runs("first", before)
    assert await count_databases(office) == 4


async def assert_a_release_that_never_gets_ready_accepts_no_entry(office, register):
    before = await register.add_entries()
    await set_faults(office, "not-ready", "impatient")

    upgrade = asyncio.create_task(office.run(UPGRADE, status=1))
    await wait_for_the_unready_release(office)
    visit = await office.http.get("/v1/register")

    assert "is still running" in await upgrade
    assert visit.status_code == 503
    await register.assert_runs("first", before)
    assert await count_databases(office) == 4


async def assert_the_old_release_restarts_if_the_new_one_is_killed_between_migrations(
    office, register
):
    before = await register.add_entries()
    await set_faults(office, "endless-migration")

    upgrade = asyncio.create_task(office.run(UPGRADE, status=1))
    await wait_for_the_third_migration(office)
    starting = "$(grep -lszx 'sta[r]t' /proc/[0-9]*/cmdline | cut -d / -f 3)"
    # A minimal Debian 12 has no program `kill`, only the shell's.
    await office.run(f"""sudo sh -c 'kill -KILL "$@"' sh {starting}""")
    await set_faults(office)  # the orphaned migration goes on

    assert "is still running" in await upgrade
    await register.assert_runs("first", before)


async def assert_one_command_helps_if_both_releases_are_killed_between_migrations(office, register):
    before = await register.add_entries()
    await set_faults(office, "endless-migration")
    await office.run("sudo systemd-run --collect --unit upgrade gongyue-server upgrade")
    await wait_for_the_third_migration(office)

    await office.run(KILL_UPGRADE)
    await run_the_command_that_check_names(office)

    await register.assert_runs("first", before)


async def assert_one_command_finishes_an_upgrade_that_is_killed_before_it_opens(office, register):
    before = await register.add_entries()
    await set_faults(office, "not-ready")
    await office.run("sudo systemd-run --collect --unit upgrade gongyue-server upgrade")
    await wait_for_the_unready_release(office)

    await office.run(KILL_UPGRADE)
    await set_faults(office)
    await run_the_command_that_check_names(office)

    await register.assert_runs("fragile", before)
    assert await count_databases(office) == 4
    await office.run("sudo gongyue-server back --yes")
    await register.assert_runs("first", before)


@pytest.mark.deploy
@pytest.mark.parametrize("release", [NEWEST])
async def test_a_failed_upgrade_ends_with_a_running_server_and_no_lost_entry(installed):
    office, register = installed
    await office.publish("fragile")

    await assert_a_full_disk_stops_nothing_for_good(office, register)
    await assert_a_migration_that_fails_in_the_third_database_changes_nothing(office, register)
    await assert_a_release_that_never_gets_ready_accepts_no_entry(office, register)
    await assert_the_old_release_restarts_if_the_new_one_is_killed_between_migrations(
        office, register
    )
    await assert_one_command_helps_if_both_releases_are_killed_between_migrations(office, register)
    await assert_one_command_finishes_an_upgrade_that_is_killed_before_it_opens(office, register)


async def assert_the_upgrade_keeps_the_data(office, register, release):
    before = await register.add_entries()
    await office.publish(release)

    await office.run_documented("server upgrade")

    await register.assert_runs(release, before)
    assert await count_databases(office) == 4
    return before


async def assert_back_changes_nothing_without_consent(office, register, state):
    without_terminal = await office.run("echo yes | sudo gongyue-server back", status=1)
    await office.run(BACK_IN_A_TERMINAL, [("Go on?", "no")], status=1)

    assert "add --yes" in without_terminal
    await register.assert_runs("today", state)


async def assert_one_command_undoes_a_back_that_is_killed_after_its_restore(
    office, register, state
):
    await office.run("sudo systemd-run --collect --unit upgrade gongyue-server back --yes")
    script = "until grep -qszx 'sta[r]t' /proc/[0-9]*/cmdline; do sleep 0.1; done"
    await office.run(f"{script}; {KILL_UPGRADE}")  # when the old release begins to start

    await run_the_command_that_check_names(office)

    await register.assert_runs("today", state)


async def assert_back_restores_the_backup_and_saves_later_entries(office, register, state):
    screen = await office.run(BACK_IN_A_TERMINAL, [CONFIRM])

    assert re.search(r"restores the backup of \d{4}-\d\d-\d\d \d\d:\d\d", screen)
    before_the_question = screen.partition("Go on?")[0]
    assert "Ended mandates: 1" in before_the_question
    assert TITLE in before_the_question
    await register.assert_runs("first", state)
    assert await count_databases(office) == 4
    return re.search(r"has been saved to (\S+\.zip)", screen)[1]


async def assert_the_old_release_refuses_a_newer_backup(office, register, saved, state):
    screen = await office.run(f"sudo gongyue-server restore {saved}", [CONFIRM], status=1)

    assert "from a newer release" in screen
    await register.assert_runs("first", state)


async def assert_back_keeps_all_data_if_the_schemas_are_equal(office, register):
    await assert_the_upgrade_keeps_the_data(office, register, "next")
    latest = await register.add_entries()

    await office.run_documented("server back$")

    await register.assert_runs("today", latest)


async def back_up_two_mistakes(office, register):
    """Send a circular with a phone number, give a person access, and return the path of a backup of that."""
    await register.add_entries()
    await register.mistakes.make()
    await office.run("sudo gongyue-server backup")
    return f"/{BACKUPS}/{max((office.server.root / BACKUPS).glob('gongyue-*.zip')).name}"


async def assert_restoring_undoes_neither_a_block_nor_a_removal(office, register, older_backup):
    screen = await office.run(f"sudo gongyue-server restore {older_backup}", [CONFIRM])

    assert "Withdrawn texts of circulars: 1" in screen
    assert "Needs an access code" in screen
    await register.mistakes.assert_are_corrected()


@pytest.mark.deploy
@pytest.mark.parametrize("release", [LAST_WITHOUT_REMOVALS])
async def test_going_back_across_a_migration_asks_and_saves_the_later_entries(installed):
    office, register = installed
    older_backup = await back_up_two_mistakes(office, register)
    before = await assert_the_upgrade_keeps_the_data(office, register, "today")
    await register.mistakes.correct()
    later = await register.add_entries()

    await assert_back_changes_nothing_without_consent(office, register, later)
    await assert_one_command_undoes_a_back_that_is_killed_after_its_restore(office, register, later)
    saved = await assert_back_restores_the_backup_and_saves_later_entries(office, register, before)
    await assert_the_old_release_refuses_a_newer_backup(office, register, saved, before)

    await office.run_documented("server upgrade")
    await office.run(f"sudo gongyue-server restore {saved}", [CONFIRM])
    await register.assert_runs("today", later)

    await assert_back_keeps_all_data_if_the_schemas_are_equal(office, register)
    await assert_restoring_undoes_neither_a_block_nor_a_removal(office, register, older_backup)


async def assert_the_night_upgrades_and_keeps_the_data(office, officer):
    before = await import_members(office, officer, seed=1)
    await office.publish("today")
    await office.run(NIGHT)

    assert (await office.running_release(), await office.register_state()) == ("today", before)


async def assert_the_night_installs_no_unsigned_release(office, running):
    await office.publish("next")
    await office.run(NIGHT)
    assert await office.running_release() == running


@pytest.mark.soak
async def test_a_server_of_4706886b_upgrades_at_night_only_once_without_a_key(tmp_path):
    published = ReleaseRepository(tmp_path / "published", first="4706886b")
    with SftpServer(tmp_path / "place") as place:
        async with new_office(ENGLISH, published, "first", place) as office:
            office.server.write_file("/etc/gongyue/env", f"GONGYUE_ZONE={zone_at_noon()}\n")
            await office.run_documented("/install", first_answers(office))
            officer, _ = await office.sign_in(LI)

            await assert_the_night_upgrades_and_keeps_the_data(office, officer)
            await assert_the_night_installs_no_unsigned_release(office, running="today")

            await office.run("sudo gongyue-server back --yes")
            await assert_the_night_installs_no_unsigned_release(office, running="first")


@pytest.mark.soak
async def test_a_server_with_the_publishers_key_installs_only_a_signed_release(tmp_path):
    published = ReleaseRepository(tmp_path / "published", first="4706886b")
    with SftpServer(tmp_path / "place") as place:
        async with new_office(CHINESE, published, "first", place) as office:
            office.server.write_file("/etc/gongyue/env", f"GONGYUE_ZONE={zone_at_noon()}\n")
            await office.run_documented("/install", first_answers(office))
            await office.publish("today")
            await office.run(NIGHT)
            await upgrade_only_with_a_signature(office, SigningKey(tmp_path / "other-key"))


async def upgrade_only_with_a_signature(office: ServerOperator, other_key: SigningKey) -> None:
    await office.run_documented(
        "change upgrades", [("at night", "no"), office.signed_upgrades()[1]]
    )
    await office.publish("next")
    await office.run(NIGHT)
    assert "未通过验证" in office.mails.to(LI)[-1]["Subject"]
    await office.run_documented(
        "change upgrades", [("at night", "yes"), ("keep the current key", "")]
    )
    built = office.server.root / "opt/gongyue" / office.published.commits["next"]

    async def is_rejected(reason: str) -> None:
        await office.run(NIGHT, status=1)
        assert reason in office.mails.to(LI)[-1].get_body("plain").get_content()
        assert reason in await office.run_documented("server upgrade", status=1)
        assert (await office.running_release(), built.exists()) == ("today", False)

    await is_rejected("it has no signed tag v90.0.1")
    office.sign("v90.0.1", "next", other_key)
    await is_rejected("is not signed with the publisher's key")
    office.sign("v90.0.1", "between")
    await is_rejected("was made for another commit")
    office.sign("v90.0.1", "next")
    await office.run(NIGHT)
    assert "已升级" in office.mails.to(LI)[-1]["Subject"]
    assert (await office.running_release(), built.exists()) == ("next", True)
