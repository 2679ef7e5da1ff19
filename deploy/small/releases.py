"""Starts, upgrades and rolls back releases on the small server.

The ``build`` script installs each release in a folder of ``HOME`` that is named after its commit. An upgrade is driven
by the running release, so it can roll back even if the new release does not work at all.
"""

import re
import shutil
import time
from contextlib import suppress
from pathlib import Path
from string import Template
from urllib.parse import urlsplit

import httpx

from deploy.files import write_atomically
from deploy.small import backups, settings
from deploy.small.repository import Repository
from deploy.small.system import LOCAL_URL, RELEASE, Stop, as_administrator, run, run_unchecked, say
from deploy.small.upgrade_policy import UpgradePolicy

HOME = Path("/opt/gongyue")
REPOSITORY = Repository(HOME / "source")
CURRENT = HOME / "current"
PREVIOUS = HOME / "before"
ABANDONED = HOME / "left"
"""Symlink to the release that failed to start or was rolled back. Automatic upgrades skip that release.

Its folder is retained, because only that release can restore backups of the databases that it has migrated.
"""

UPGRADE_ERROR_FILE = HOME / "fault"
"""File with the error message of the last nightly upgrade, if it failed."""

LOOKUP_ERROR_FILE = HOME / "lookup-error"
"""Without automatic upgrades: file with the reason why the last night could not find or announce a new release."""

COMMAND = Path("/usr/local/bin/gongyue-server")
UNITS = Path("/etc/systemd/system")
CADDYFILE = Path("/etc/caddy/Caddyfile")
TIMERS = ("gongyue-night.timer", "gongyue-morning.timer")
READY_SECONDS = 300
"""Starting takes about ten seconds of CPU time, which can last over a minute on a busy or throttled server."""

HERE = Path(__file__).parent


def start() -> None:
    """Migrate the databases, install the systemd and Caddy configuration, and restart Gongyue on this release.

    Raises ``Stop`` if it exits or is not ready within five minutes.
    """
    current_settings = settings.with_defaults(settings.read())
    settings.write(current_settings)
    run("systemctl", "start", "postgresql")
    as_administrator("migrate", settings=current_settings)

    _link(CURRENT, RELEASE)
    _link(COMMAND, CURRENT / COMMAND.name)

    values = {
        "host": urlsplit(current_settings["GONGYUE_PUBLIC_URL"]).hostname,
        "zone": current_settings.get("GONGYUE_ZONE", "Asia/Shanghai"),
    }
    templates = {UNITS / unit.name: unit for unit in (HERE / "units").iterdir()}
    templates[UNITS / "caddy.service.d" / "gongyue.conf"] = HERE / "caddy.conf"
    templates[CADDYFILE] = HERE / "Caddyfile"
    for file, template in templates.items():
        file.parent.mkdir(exist_ok=True)
        write_atomically(file, Template(template.read_text()).substitute(values))

    run("systemctl", "daemon-reload")
    run("systemctl", "enable", "gongyue", *TIMERS)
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


def policy() -> UpgradePolicy:
    """Return this server's upgrade policy."""
    return UpgradePolicy.of(settings.read(settings.SERVER_ENV_FILE))


def find_newer_release() -> str | None:
    """Fetch the repository and return the commit of the newest release, or None if this release is the newest."""
    return REPOSITORY.find_newer_release(RELEASE.name)


def verify(commit: str) -> None:
    """Raise ``Stop`` if this server has the publisher's key and ``commit`` is not a newer release signed with it."""
    key = policy().key
    if not key:
        return

    try:
        REPOSITORY.verify_upgrade(RELEASE.name, commit, key)
    except Stop as error:
        raise Stop(
            "新版本未安装。请联系发布者。如其确认已更换密钥，请运行：sudo gongyue-server change upgrades",
            "The new release was not installed. Contact the publisher. If they confirm that they have a new key, run:"
            " sudo gongyue-server change upgrades",
            error,
        ) from error


def forget_errors() -> None:
    """Delete the error messages of the last night."""
    UPGRADE_ERROR_FILE.unlink(missing_ok=True)
    LOOKUP_ERROR_FILE.unlink(missing_ok=True)


def was_abandoned(commit: str) -> bool:
    """Check whether the release at ``commit`` failed to start on this server or was rolled back."""
    return ABANDONED.resolve().name == commit


def upgrade(commit: str) -> None:
    """Build the release at ``commit``, create a backup, and switch to the new release. If this server has the
    publisher's key, the release must be newer and signed with it.

    Raises ``Stop`` on failure, in which case the current release keeps running.
    """
    verify(commit)
    new_release = HOME / commit
    # Use the new release's own build script. "build" is its $0.
    run("sh", "-c", REPOSITORY.read(commit, "deploy/small/build"), "build", commit)
    backups.make()

    former_previous = PREVIOUS.resolve() if PREVIOUS.exists() else RELEASE
    # Update both links first, so that a rollback is possible after a power failure. The new release counts as
    # abandoned until it has started.
    _link(ABANDONED, new_release)
    _link(PREVIOUS, RELEASE)

    try:
        _switch_to(new_release)
        ABANDONED.unlink()
    except Stop:
        _link(PREVIOUS, former_previous)
        raise
    finally:
        _delete_unused()


def roll_back() -> Path:
    """Roll back to the previous release without changing the data, and return its folder. Raises ``Stop`` on
    failure.
    """
    previous = PREVIOUS.resolve()
    if not previous.exists() or previous == RELEASE:
        raise Stop("本服务器上没有更早的版本。", "This server has no earlier release.")
    if not is_rollback_supported(_version_of(RELEASE), _version_of(previous)):
        _warn_of_older_release(name_of(previous))

    if not ABANDONED.exists():  # an existing link points to a later release
        _link(ABANDONED, RELEASE)
    _switch_to(previous)
    return previous


def is_rollback_supported(running: str, earlier: str) -> bool:
    """Check whether the version ``earlier`` is certain to work on data that the version ``running`` has written.

    That holds back to the previous minor version. Across major versions, the numbers do not show which one that is.
    """
    major, minor = map(int, running.split(".")[:2])
    earlier_major, earlier_minor = map(int, earlier.split(".")[:2])
    return major == earlier_major and minor - earlier_minor <= 1


def _warn_of_older_release(name: str) -> None:
    say(
        f"注意：{name} 比当前版本旧得多，可能无法处理升级后录入的数据。回退将继续。"
        "如果出现错误，请重新升级（sudo gongyue-server upgrade），或恢复升级前的备份（sudo gongyue-server restore）。",
        f"Warning: {name} is much older than the running release, and may fail on data entered since the upgrade."
        " The rollback continues. If errors occur, upgrade again (sudo gongyue-server upgrade), or restore the backup"
        " from before the upgrade (sudo gongyue-server restore).",
    )


def name_of(release: Path) -> str:
    """Return the display name of the release in a folder: its version number and short commit hash."""
    return f"{_version_of(release)} ({release.name[:7]})"


def _version_of(release: Path) -> str:
    (number,) = re.findall(r'^VERSION = "(.*)"', (release / "shared/__init__.py").read_text(), re.M)
    return str(number)


def _switch_to(release: Path) -> None:
    """Start ``release`` with its own command. If that fails or is interrupted, start this release again and raise."""
    try:
        run(release / COMMAND.name, "start")
    except Stop as error:
        start()
        raise Stop(
            f"{name_of(release)} 未能启动，{name_of(RELEASE)} 继续运行。",
            f"{name_of(release)} failed to start, so {name_of(RELEASE)} is still running.",
            error,
        ) from error
    except KeyboardInterrupt:
        start()
        raise


def _delete_unused() -> None:
    used = {CURRENT.resolve(), PREVIOUS.resolve(), ABANDONED.resolve(), RELEASE}
    for folder in HOME.iterdir():
        if re.fullmatch("[0-9a-f]{40}", folder.name) and folder not in used:
            shutil.rmtree(folder)


def _link(link: Path, target: Path) -> None:
    draft = link.with_suffix(".new")
    draft.unlink(missing_ok=True)
    draft.symlink_to(target)
    draft.replace(link)
