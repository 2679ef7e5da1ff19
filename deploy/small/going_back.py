"""Implements ``gongyue-server back``. A release runs only on its own schema, so going back across a migration restores
the backup from before the upgrade.
"""

import sys
from contextlib import suppress
from pathlib import Path

from deploy.small import (
    answers,
    backups,
    databases,
    folders,
    releases,
    restoring,
    settings,
    standby,
)
from deploy.small.databases import NEW, REPLACED, UNMIGRATED
from deploy.small.folders import ABANDONED, COMMAND, CURRENT, name_of
from deploy.small.prompts import ask
from deploy.small.system import BACKUPS, RELEASE, Stop, run, say, server_lock, show

REMOVAL_LIST_MODULE = "deploy/backups/removal_list.py"
"""A release without this file does not repeat blocks and removals when it restores a backup."""


def go_back(*, is_confirmed: bool) -> Path:
    """Return to the previous release, and return its folder. Raises ``Stop`` on failure, and this release then keeps
    running with its data.

    If entries must leave the running system, the operator is asked first, unless ``is_confirmed``.
    """
    previous = folders.previous_release()
    if previous is None:
        raise Stop("本服务器上没有更早的版本。", "This server has no earlier release.")

    standby.require_off()  # an earlier release may not know the standby

    backup = None
    if not databases.have_schema_of(previous):
        backup = _backup_from_before_the_upgrade(previous)
        _explain(previous, backup)
        if not (previous / REMOVAL_LIST_MODULE).exists():
            _name_what_returns(previous, backup)
        if not is_confirmed:
            _confirm()

    with server_lock():
        if CURRENT.resolve() != RELEASE:
            raise Stop(
                "版本刚刚发生了变化，未作任何更改。",
                "Another release has just been started. Nothing was changed.",
            )
        _leave_for(previous, backup)
    return previous


def _backup_from_before_the_upgrade(previous: Path) -> Path:
    way_back = folders.find_way_back()
    if way_back is None or not (BACKUPS / way_back.backup).exists():
        raise Stop(
            f"无法回退：{name_of(previous)} 不能使用现在的数据，而升级前的备份已不在本服务器上。未作任何更改。",
            f"{name_of(previous)} cannot run on the current data, and the backup from before the upgrade is not on"
            " this server any more. Nothing was changed.",
        )
    return BACKUPS / way_back.backup


def _explain(previous: Path, backup: Path) -> None:
    made_at = f"{backups.local_time_of(backup):%Y-%m-%d %H:%M}"
    say(
        f"{name_of(previous)} 不能使用现在的数据，回退须恢复升级前（{made_at}）的备份。"
        "此后录入的内容将不再出现在系统中，只保存在一份单独的备份里。",
        f"{name_of(previous)} cannot run on the current data, so going back restores the backup of {made_at}, from"
        " before the upgrade. All later entries leave the running system, and are only kept in a separate backup.",
    )


def _name_what_returns(previous: Path, backup: Path) -> None:
    made_at = backups.local_time_of(backup).isoformat()
    if removals := run(RELEASE / "gongyue", "removed-since", made_at, settings=settings.read()):
        say(
            f"以下各项是此后撤回、删除或终止的，回退后将会恢复，{name_of(previous)} 不会自动处理。请在回退后立即重新办理：",
            f"The following was withdrawn, erased or ended since then. It will return, because {name_of(previous)}"
            " cannot repeat that. Do it again as soon as you have gone back:",
        )
        show(removals)


def _confirm() -> None:
    if not sys.stdin.isatty():
        raise Stop(
            "未作任何更改。如确定回退，请在终端中运行本命令，或加上 --yes。",
            "Nothing was changed. To go back, run this command in a terminal, or add --yes.",
        )
    if not ask("是否继续？", "Go on?", answers.is_yes):
        raise Stop("未作任何更改。", "Nothing was changed.")


def _leave_for(previous: Path, backup: Path | None) -> None:
    if not ABANDONED.is_symlink():  # an existing link names a later release
        folders.mark_abandoned(RELEASE.name)
    databases.drop(NEW, REPLACED, UNMIGRATED)  # leftovers of a killed command

    with releases.falling_back_from(previous):
        if backup:
            _restore_and_start(previous, backup)
        else:
            run(previous / COMMAND.name, "start")


def _restore_and_start(previous: Path, backup: Path) -> None:
    """Save the current data, and start ``previous`` on ``backup``. On failure, the current data is in place again."""
    run("systemctl", "stop", "gongyue")  # first, so that the saved data lacks no entry
    saved = backups.exempt_from_cleanup(backups.make(), "before-going-back")
    say(
        f"现有数据已存入 {saved}。该文件不会自动删除；再次升级后可以恢复。",
        f"The current data has been saved to {saved}. That file stays until you delete it, and can be restored after"
        " you have upgraded again.",
    )

    restore_output = restoring.restore_into_new_databases(backup, previous)
    try:
        databases.swap(incoming=NEW, outgoing=REPLACED)
        run(previous / COMMAND.name, "start")
    except BaseException:
        _undo(previous)
        raise

    show(restore_output)  # lists the open ballots and the officers
    with suppress(Stop):  # `previous` is running, and its next restore or upgrade tries again
        databases.drop(REPLACED)


def _undo(previous: Path) -> None:
    """Put the current data back. ``previous`` was open to visitors while it started, so first save what it has."""
    run("systemctl", "stop", "gongyue")
    if not databases.have_schema_of(RELEASE):
        with suppress(
            Stop, OSError
        ):  # a release that cannot back up has accepted no entries either
            saved = backups.exempt_from_cleanup(backups.make(previous), "while-going-back")
            say(
                f"{name_of(previous)} 启动期间录入的内容（如有）已存入 {saved}",
                f"Any entries made while {name_of(previous)} was starting have been saved to {saved}",
            )

    folders.link(CURRENT, RELEASE)  # first, so that no restart finds `previous` on the newer schema
    databases.swap_back(REPLACED)
