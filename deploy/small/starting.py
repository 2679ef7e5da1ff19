"""Starts this release on the small server, and migrates the databases if they have the schema of an earlier one."""

import time
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from string import Template
from urllib.parse import urlsplit

import httpx

from deploy.files import write_atomically
from deploy.small import backups, databases, folders, settings
from deploy.small.databases import NEW, REPLACED, UNMIGRATED
from deploy.small.folders import COMMAND, CURRENT
from deploy.small.system import (
    LOCAL_URL,
    RELEASE,
    Stop,
    as_administrator,
    free_disk_bytes,
    run,
    run_unchecked,
    server_lock,
)
from deploy.small.upgrade_policy import UpgradePolicy

UNITS = Path("/etc/systemd/system")
CADDYFILE = Path("/etc/caddy/Caddyfile")
TIMERS = ("gongyue-night.timer", "gongyue-morning.timer")
START_LOCK = Path("/run/gongyue-start.lock")
"""The caller of ``start`` holds the server's lock, but can be killed while ``start`` goes on."""

CLOSED = Path("/run/gongyue-closed")
"""While this file exists, a newly started Gongyue serves no visitor and runs no background task."""

READY_SECONDS = 300
"""Starting takes about ten seconds of CPU time, which can last over a minute on a busy or throttled server."""

SPACE_FACTOR = 3
"""A migration needs this many times the size of the databases: for the backup, the copy, and tables that it rewrites."""

HERE = Path(__file__).parent


@server_lock(START_LOCK)
def start() -> None:
    """Migrate the databases, install the systemd and Caddy configuration, and restart Gongyue on this release.

    Raises ``Stop`` if that fails, or Gongyue is not ready within five minutes. The databases then have the schema and
    the entries that they had before, so the caller can start the release that ran before.
    """
    current_settings = settings.with_defaults(settings.read())
    settings.write(current_settings)
    _save_upgrade_policy()

    run("systemctl", "start", "postgresql")
    _undo_interrupted_swap()

    differences = databases.revisions_ahead_of(RELEASE)
    if any(difference > 0 for difference in differences):
        raise Stop(
            "数据库已由更新的版本迁移。请运行：sudo gongyue-server upgrade",
            "A later release has migrated the databases. Run: sudo gongyue-server upgrade",
        )
    if any(differences):
        _migrate_and_restart(current_settings)
        return

    as_administrator("migrate", settings=current_settings)  # also creates missing databases
    _install(current_settings)
    _restart()


def _save_upgrade_policy() -> None:
    """Store that upgrades are manual if the server has no key, so that this also holds after ``back``."""
    server_settings = settings.read(settings.SERVER_ENV_FILE)
    policy = UpgradePolicy.of(server_settings)
    settings.write(server_settings | policy.settings(), settings.SERVER_ENV_FILE)


def _undo_interrupted_swap() -> None:
    """Put back the databases that a killed upgrade or ``back`` has set aside, unless others have been used since."""
    if CLOSED.exists():
        run("systemctl", "stop", "gongyue")
        databases.swap_back(UNMIGRATED)
        CLOSED.unlink()
    elif CURRENT.resolve() == RELEASE and not databases.have_schema_of(RELEASE):
        run("systemctl", "stop", "gongyue")
        databases.swap_back(REPLACED)
    databases.drop(NEW, UNMIGRATED)


def _migrate_and_restart(current_settings: Mapping[str, str]) -> None:
    """Stop Gongyue, back up, migrate copies of the databases, and start on those.

    The originals stay untouched, and the site closed, until this release is ready. So no failure loses an entry.
    """
    outgoing = _outgoing_release()
    if folders.was_abandoned(RELEASE.name):
        folders.mark_abandoned(RELEASE.name)  # the caller may have linked this release's folder
    databases.drop(REPLACED)
    _require_disk_space()

    run("systemctl", "stop", "gongyue")
    try:
        backup = backups.make(outgoing)
        databases.copy()
        as_administrator("migrate", settings=databases.settings_for_new(current_settings))

        # Install before the swap, so that no restart finds the outgoing release on the migrated databases.
        folders.WayBack(outgoing.name, backup.name).save()
        _install(current_settings)
        CLOSED.touch()
        databases.swap(incoming=NEW, outgoing=UNMIGRATED)
        _restart()
    except BaseException:
        _undo_interrupted_swap()
        raise

    CLOSED.unlink()
    with suppress(Stop):  # the upgrade has succeeded, and the next start tries again
        databases.drop(UNMIGRATED)


def _outgoing_release() -> Path:
    """Return the release that has last run on the databases, or this one if that is not installed."""
    if CURRENT.exists() and CURRENT.resolve() != RELEASE:
        return CURRENT.resolve()
    return folders.previous_release() or RELEASE


def _require_disk_space() -> None:
    needed = SPACE_FACTOR * databases.size() // 2**20
    free = free_disk_bytes() // 2**20
    if free < needed:
        raise Stop(
            f"升级需要 {needed} MB 磁盘空间，目前仅剩 {free} MB。请向服务商申请扩容，再运行：sudo gongyue-server upgrade",
            f"The upgrade needs {needed} MB of disk space, and only {free} MB is left."
            " Ask your hosting provider for a larger disk, and then run: sudo gongyue-server upgrade",
        )


def _install(current_settings: Mapping[str, str]) -> None:
    """Make this release the one that systemd starts, and write its configuration."""
    folders.link(CURRENT, RELEASE)
    folders.link(COMMAND, CURRENT / COMMAND.name)

    values = {
        "host": urlsplit(current_settings["GONGYUE_PUBLIC_URL"]).hostname,
        "zone": current_settings.get("GONGYUE_ZONE", "Asia/Shanghai"),
    }
    templates = {UNITS / unit.name: unit for unit in (HERE / "units").iterdir()}
    templates[UNITS / "caddy.service.d" / "gongyue.conf"] = HERE / "caddy.conf"
    templates[UNITS / "postgresql@.service.d" / "gongyue.conf"] = HERE / "postgresql-unit.conf"
    templates[CADDYFILE] = HERE / "Caddyfile"
    for file, template in templates.items():
        file.parent.mkdir(exist_ok=True)
        write_atomically(file, Template(template.read_text()).substitute(values))

    run("systemctl", "daemon-reload")
    run("systemctl", "enable", "gongyue", *TIMERS)


def _restart() -> None:
    run("systemctl", "restart", "gongyue", *TIMERS)
    run("systemctl", "reload-or-restart", "caddy")
    _wait_until_ready()


def _wait_until_ready() -> None:
    deadline = time.monotonic() + READY_SECONDS
    with httpx.Client(base_url=LOCAL_URL, timeout=10, trust_env=False) as http:
        while time.monotonic() < deadline:
            with suppress(httpx.HTTPError):
                if all(http.get(path).is_success for path in ("/readyz", "/zh/members")):
                    return
            if run("systemctl", "show", "--value", "--property=NRestarts", "gongyue") != "0":
                break  # the process has exited, so do not wait for the timeout
            time.sleep(1)

    log = run_unchecked("journalctl", "--unit=gongyue", "--lines=15", "--output=cat").stdout
    raise Stop(
        "系统未能启动。日志的最后几行：", "Gongyue failed to start. The last lines of its log:", log
    )
