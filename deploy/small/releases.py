"""Finds, verifies and installs new releases on the small server.

An upgrade is driven by the running release, so it can fall back to itself even if the new release does not work at all.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from deploy.small import backups, databases, folders, settings
from deploy.small.folders import ABANDONED, COMMAND, HOME, PREVIOUS, name_of
from deploy.small.repository import Repository
from deploy.small.starting import start
from deploy.small.system import RELEASE, Stop, run
from deploy.small.upgrade_policy import UpgradePolicy

REPOSITORY = Repository(HOME / "source")

UPGRADE_ERROR_FILE = HOME / "fault"
"""File with the error message of the last nightly upgrade, if it failed."""

LOOKUP_ERROR_FILE = HOME / "lookup-error"
"""Without automatic upgrades: file with the reason why the last night could not find or announce a new release."""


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


def upgrade(commit: str) -> None:
    """Build the release at ``commit``, create a backup, and switch to the new release. If this server has the
    publisher's key, the release must be newer and signed with it.

    Raises ``Stop`` on failure, in which case the current release keeps running with all its data.
    """
    verify(commit)
    new_release = HOME / commit
    # Use the new release's own build script. "build" is its $0.
    run("sh", "-c", REPOSITORY.read(commit, "deploy/small/build"), "build", commit)
    if databases.have_schema_of(new_release):  # a migration makes its own backup
        backups.make()

    former_previous = folders.previous_release() or RELEASE
    # Update both links first, so that going back is possible after a power failure. The new release counts as
    # abandoned until it has started.
    folders.mark_abandoned(commit)
    folders.link(PREVIOUS, RELEASE)

    try:
        with falling_back_from(new_release):
            run(new_release / COMMAND.name, "start")
        ABANDONED.unlink()
    except BaseException:
        if folders.CURRENT.resolve() == RELEASE:
            folders.link(PREVIOUS, former_previous)
        raise
    finally:
        folders.delete_unused()


def finish_interrupted_switch() -> None:
    """Start this release if the upgrade to it, or the way back from it, was interrupted. Raises ``Stop`` on failure."""
    if not folders.is_switch_unfinished():
        return

    previous = folders.previous_release()
    try:
        start()
    except Stop as error:
        if previous is None:
            raise
        if not databases.have_schema_of(previous):
            raise Stop(
                "如需回到上一个版本，请运行：sudo gongyue-server back",
                "To return to the previous release, run: sudo gongyue-server back",
                error,
            ) from error
        run(previous / COMMAND.name, "start")
        raise _failed_to_start(RELEASE, previous, error) from error

    if previous:
        folders.link(PREVIOUS, previous)
    ABANDONED.unlink()


@contextmanager
def falling_back_from(release: Path) -> Iterator[None]:
    """Start this release again if the block, which switches to ``release``, fails or is interrupted."""
    try:
        yield
    except (Stop, OSError) as error:
        _start_again()
        raise _failed_to_start(release, RELEASE, error) from error
    except KeyboardInterrupt:
        _start_again()
        raise


def _start_again() -> None:
    start()
    if folders.is_switch_unfinished():
        ABANDONED.unlink()


def _failed_to_start(release: Path, running: Path, error: Exception) -> Stop:
    return Stop(
        f"{name_of(release)} 未能启动，{name_of(running)} 继续运行。",
        f"{name_of(release)} failed to start, so {name_of(running)} is still running.",
        error,
    )
