"""Starts a release, upgrades to the newest one, and goes back.

Each release has a folder in ``HOME``, named after its commit, which the script ``build`` makes. The release that runs conducts an upgrade,
so it can return even if nothing of the new one works.
"""

import re
import shutil
import time
from contextlib import suppress
from pathlib import Path
from string import Template
from urllib.parse import urlsplit

import httpx

from deploy.small import backups, settings
from deploy.small.system import INSIDE, RELEASE, Stop, as_administrator, attempt, replace, run

HOME = Path("/opt/gongyue")
SOURCE, CURRENT, BEFORE = HOME / "source", HOME / "current", HOME / "before"
LEFT = HOME / "left"
"""Links to the release that failed, or that the office went back from. The night does not install it again.

Its folder stays, because only it can restore the databases that it has migrated.
"""

FAULT = HOME / "fault"
"""Why the last nightly upgrade failed."""

COMMAND = Path("/usr/local/bin/gongyue-server")
UNITS, CADDYFILE = Path("/etc/systemd/system"), Path("/etc/caddy/Caddyfile")
TIMERS = ("gongyue-night.timer", "gongyue-morning.timer")
READY_SECONDS = 60
FETCH_SECONDS = 600
"""An upgrade holds the lock that backups need, so a silent remote must not keep it for ever."""

HERE = Path(__file__).parent


def start() -> None:
    """Migrate the databases, and let this release serve with the present settings. Raises Stop unless it is ready in a minute."""
    present = settings.completed(settings.read())
    settings.write(present)
    run("systemctl", "start", "postgresql")
    as_administrator("migrate", settings=present)
    _link(CURRENT, RELEASE)
    _link(COMMAND, CURRENT / COMMAND.name)
    values = {
        "host": urlsplit(present["GONGYUE_PUBLIC_URL"]).hostname,
        "zone": present.get("GONGYUE_ZONE", "Asia/Shanghai"),
    }
    files = {UNITS / unit.name: unit for unit in (HERE / "units").iterdir()}
    files[UNITS / "caddy.service.d" / "gongyue.conf"] = HERE / "caddy.conf"
    for file, template in {**files, CADDYFILE: HERE / "Caddyfile"}.items():
        file.parent.mkdir(exist_ok=True)
        replace(file, Template(template.read_text()).substitute(values))
    run("systemctl", "daemon-reload")
    run("systemctl", "enable", "gongyue", *TIMERS)
    run("systemctl", "restart", "gongyue", *TIMERS)
    run("systemctl", "reload-or-restart", "caddy")
    _wait_until_ready()


def _wait_until_ready() -> None:
    end = time.monotonic() + READY_SECONDS
    with httpx.Client(base_url=INSIDE, timeout=10, trust_env=False) as http:
        while time.monotonic() < end:
            with suppress(httpx.HTTPError):
                if all(http.get(path).is_success for path in ("/readyz", "/zh/members")):
                    return
            if run("systemctl", "show", "--value", "--property=NRestarts", "gongyue") != "0":
                break  # it has ended, and the office need not wait a minute for that
            time.sleep(1)
    log = attempt("journalctl", "--unit=gongyue", "--lines=15", "--output=cat").stdout
    raise Stop("系统未能启动。日志的最后几行：", "Gongyue has not started. Its log ends with:", log)


def newer() -> str | None:
    """The commit of the newest release, if it is later than this one. A release is a commit that changes the version number."""
    run("git", "-C", SOURCE, "fetch", "--quiet", seconds=FETCH_SECONDS)
    later = f"{RELEASE.name}..@{{upstream}}"
    found = _git(
        "log",
        "-1",
        "--format=%H",
        "--first-parent",
        "-G^VERSION",
        later,
        "--",
        "shared/__init__.py",
    )
    return found or None


def was_left(commit: str) -> bool:
    """Whether this release has failed here, or the office went back from it."""
    return LEFT.resolve().name == commit


def upgrade(commit: str) -> None:
    """Install the release of ``commit``, after a backup. Raises Stop, and then this release runs on."""
    new = HOME / commit
    run("sh", "-c", _git("show", f"{commit}:deploy/small/build"), "build", commit)
    backups.make()
    earlier = BEFORE.resolve() if BEFORE.exists() else RELEASE
    # Both links come first, so that there is a way back after a power cut.
    _link(LEFT, new)
    _link(BEFORE, RELEASE)
    try:
        _change_to(new)
        LEFT.unlink()
    except Stop:
        _link(BEFORE, earlier)
        raise
    finally:
        _delete_unused()


def back() -> Path:
    """Return to the release before, with the data of today. Returns its folder. Raises Stop."""
    before = BEFORE.resolve()
    if not before.exists() or before == RELEASE:
        raise Stop("本服务器上没有更早的版本。", "This server has no earlier release.")
    if not LEFT.exists():  # else that one is later
        _link(LEFT, RELEASE)
    _change_to(before)
    return before


def name_of(release: Path) -> str:
    """The version number of the release in a folder, and the beginning of its commit."""
    (number,) = re.findall(r'^VERSION = "(.*)"', (release / "shared/__init__.py").read_text(), re.M)
    return f"{number} ({release.name[:7]})"


def _change_to(release: Path) -> None:
    try:
        run(release / COMMAND.name, "start")
    except Stop as error:
        start()
        raise Stop(
            f"{name_of(release)} 未能启动，{name_of(RELEASE)} 继续运行。",
            f"{name_of(release)} has not started, so {name_of(RELEASE)} runs on.",
            error,
        ) from error
    except KeyboardInterrupt:
        start()
        raise


def _delete_unused() -> None:
    used = {CURRENT.resolve(), BEFORE.resolve(), LEFT.resolve(), RELEASE}
    for folder in HOME.iterdir():
        if re.fullmatch("[0-9a-f]{40}", folder.name) and folder not in used:
            shutil.rmtree(folder)


def _git(*arguments: str) -> str:
    return run("git", "-C", SOURCE, *arguments)


def _link(link: Path, target: Path) -> None:
    draft = link.with_suffix(".new")
    draft.unlink(missing_ok=True)
    draft.symlink_to(target)
    draft.replace(link)
