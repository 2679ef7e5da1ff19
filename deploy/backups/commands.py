"""The commands that back up and restore the databases and the sign-in keys."""

import asyncio
import signal
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer
from rich.console import Console
from rich.filesize import decimal

from deploy.backups.backup_file import older_than
from deploy.operate import Administrator

if TYPE_CHECKING:
    from deploy.backups.deletion_list import Deletion
    from shared.service.declaration import Service
    from shared.stores.removals import Removal

commands = typer.Typer()
console = Console(soft_wrap=True, highlight=False)


Data = Annotated[
    Path | None,
    typer.Option(
        help="Use this data folder of `gongyue up` instead of the databases configured in the environment."
    ),
]


@commands.command()
def backup(
    file: Annotated[Path, typer.Argument(help="The backup file to create.")],
    data: Data = None,
    keep_days: Annotated[
        int | None,
        typer.Option(
            min=1,
            help="Afterwards, delete backups in the same folder that are at least this many days old, except the newest three.",
        ),
    ] = None,
) -> None:
    """Create a consistent backup of all service databases. Their URLs are read from the environment.

    The services can keep running. Next to the backup file, deletions of personal data are appended to deletions.jsonl,
    and blocked content and ended access to removals.jsonl.
    """
    from asyncpg import PostgresError

    from deploy.backups import archive, deletions, removals
    from deploy.keys import keys_of

    signal.signal(signal.SIGTERM, signal.default_int_handler)  # lets the partial file be removed
    try:
        with selected_services(data) as services:
            is_advanced = asyncio.run(archive.backup(file, services))
            deletion_lines = asyncio.run(deletions.export_deletions(services))
            removal_lines = asyncio.run(removals.export_removals(services))
            keys = [
                key.setting if key.is_set else f"{key.setting} (not set here)"
                for key in keys_of(services)
            ]
    except (OSError, PostgresError) as error:
        sys.exit(f"There is no backup: {str(error) or type(error).__name__}")

    console.print(
        f"[green]✓[/] {file}, {decimal(file.stat().st_size)}. It contains confidential data."
    )
    _update_backup_folder(file, deletion_lines, removal_lines, keep_days)

    if is_advanced:
        console.print("The test clock was advanced, so production refuses these data.")

    if data is None:
        console.print(
            "Store these keys separately. They are needed to use the data and are not in the backup:"
        )
        lines = keys
    else:
        from deploy.trial.suite import settings_for

        console.print(f"Store {data / 'keys'} separately. A deployment needs these settings:")
        lines = settings_for(data)
    console.print("\n".join(f"  {line}" for line in lines), markup=False)


def _update_backup_folder(
    file: Path, deletion_lines: Sequence[str], removal_lines: Sequence[str], keep_days: int | None
) -> None:
    """Update the lists next to the new backup ``file``, and delete backups older than ``keep_days``."""
    from deploy.backups.deletion_list import DELETIONS
    from deploy.backups.list_files import add
    from deploy.backups.removal_list import REMOVALS

    try:
        for list_format, lines in ((DELETIONS, deletion_lines), (REMOVALS, removal_lines)):
            list_file = file.with_name(list_format.file_name)
            try:
                add(list_file, lines)
                list_format.read(list_file)  # only to find damaged lines
            except ValueError as error:
                console.print(f"A restore would fail because {error}.", markup=False)

        if keep_days:
            for old_backup in older_than(keep_days, file):
                old_backup.unlink()
                console.print(f"Deleted: {old_backup}", markup=False)
    except OSError as error:
        sys.exit(f"Could not update the lists or delete an old backup: {error}")


@commands.command()
def restore(
    file: Annotated[
        Path,
        typer.Argument(
            help="A backup file created by `gongyue backup`.", exists=True, dir_okay=False
        ),
    ],
    administrator: Administrator = None,
    data: Data = None,
    other_keys: Annotated[
        bool,
        typer.Option(
            "--other-keys", help="Restore even if the backup's keys are lost or have been replaced."
        ),
    ] = False,
    nothing_lost: Annotated[
        bool,
        typer.Option(
            "--nothing-lost",
            help="Nothing was entered after the backup, as in a planned move. Open ballots then go on as usual.",
        ),
    ] = False,
    lists_follow: Annotated[
        bool,
        typer.Option("--lists-follow", hidden=True, help="The caller runs repeat-deletions next."),
    ] = False,
) -> None:
    """Restore a backup into empty databases and migrate them. The RabbitMQ queues must be empty.

    Without the administrator URL, the databases must already exist. In that case, run `gongyue migrate` with that URL
    afterwards to make the history tables append-only.

    What deletions.jsonl and removals.jsonl next to the backup file list is deleted, blocked or ended again. An open ballot
    may have lost votes, so its ballot officers get a task. If it has closed meanwhile, it is not counted until they decide.
    """
    from deploy.backups import archive
    from deploy.backups.deletion_list import DELETIONS
    from deploy.consistency.data_loss import note_data_loss

    lists = _read_lists_or_exit(file.with_name(DELETIONS.file_name))

    def finish() -> None:
        ballots = [] if nothing_lost else asyncio.run(note_data_loss(services))
        console.print("[green]✓[/] All databases are restored.")
        for line in ballots:
            console.print(line, markup=False)

        if not lists_follow:
            _repeat_or_exit(services, lists)

    with selected_services(data, is_new=True) as services:
        unset_keys = archive.restore(
            file, services, None if data else administrator, other_keys=other_keys, finish=finish
        )

    if unset_keys:
        console.print(
            f"Use the backup's original keys when you start the services: {', '.join(unset_keys)}"
        )


@commands.command()
def repeat_deletions(
    file: Annotated[
        Path,
        typer.Argument(
            help="The deletions.jsonl or removals.jsonl file in the backup folder. Both are read.",
            exists=True,
            dir_okay=False,
        ),
    ],
    data: Data = None,
) -> None:
    """Repeat deletions of personal data, blocks and removals after restoring older databases.

    The services can keep running, but then show what has come back until this has finished.
    """
    lists = _read_lists_or_exit(file)
    with selected_services(data) as services:
        _repeat_or_exit(services, lists)


@commands.command()
def removed_since(
    time: Annotated[
        datetime, typer.Argument(help="When the backup was made, in the association's time zone.")
    ],
) -> None:
    """List what has been blocked or removed since a backup. It returns if you restore that backup without the lists."""
    from deploy.backups import removals

    with selected_services(None) as services:
        since = time.replace(tzinfo=services[0].suite.organ_zone)
        _print_lines(asyncio.run(removals.describe_since(services, since)))


SignInKey = Annotated[Path, typer.Option(help="File with the sign-in service's signing key.")]
KEY_IN_CONTAINER = Path("/data/keys/issuer.json")


@commands.command()
def backup_sign_in(key_file: SignInKey = KEY_IN_CONTAINER) -> None:
    """Write the sign-in keys and the officers' authenticator apps to standard output, as a tar file.

    With this file, anyone can sign in as any user. Store it apart from the backups.
    """
    from deploy.backups.sign_in import pack

    if sys.stdout.isatty():
        sys.exit("Redirect the output to a file: gongyue backup-sign-in >sign-in.tar")
    if not key_file.is_file():
        sys.exit(f"Nothing was saved: {key_file} does not exist.")
    sys.stdout.buffer.write(pack(key_file.parent))


@commands.command()
def restore_sign_in(
    key_file: SignInKey = KEY_IN_CONTAINER,
    replace: Annotated[
        bool, typer.Option("--replace", help="Replace existing keys and authenticator apps.")
    ] = False,
) -> None:
    """Restore the file of `gongyue backup-sign-in` from standard input. Start or restart the sign-in service afterwards."""
    from deploy.backups.sign_in import restore_folder

    if sys.stdin.isatty():
        sys.exit("Give the file as input: gongyue restore-sign-in <sign-in.tar")
    try:
        restore_folder(sys.stdin.buffer.read(), key_file, replace=replace)
    except ValueError as error:
        sys.exit(f"Nothing was done: {error}.")
    console.print("[green]✓[/] The sign-in keys are restored.")


@dataclass(frozen=True, slots=True)
class _Lists:
    """The deletion list and the removal list of a backup folder. A missing file counts as empty."""

    deletion_file: Path
    removal_file: Path
    deletions: Sequence[Deletion]
    removals: Sequence[Removal]


def _read_lists_or_exit(file: Path) -> _Lists:
    """Read ``file``, which is either list, and the other list beside it."""
    from deploy.backups.deletion_list import DELETIONS
    from deploy.backups.removal_list import REMOVALS

    deletion_file = file
    removal_file = file.with_name(REMOVALS.file_name)
    if file.name.startswith(REMOVALS.stem):
        deletion_file = file.with_name(DELETIONS.file_name)
        removal_file = file

    try:
        return _Lists(
            deletion_file=deletion_file,
            removal_file=removal_file,
            deletions=DELETIONS.read(deletion_file),
            removals=REMOVALS.read(removal_file),
        )
    except (OSError, ValueError) as error:
        sys.exit(f"Nothing was done: {error}")


def _repeat_or_exit(services: Sequence[Service], lists: _Lists) -> None:
    """Repeat what the lists hold, let all services catch up, and tell the operator what has happened."""
    from deploy.backups import archive, deletions, removals
    from deploy.backups.catching_up import catch_up

    try:
        repeated = asyncio.run(removals.repeat(services, lists.removals))
        deletion_count = asyncio.run(deletions.repeat(services, lists.deletions))
        lagging = asyncio.run(catch_up(services)) if lists.removals or lists.deletions else []
        # After the deletions, so that no deleted name is shown.
        removal_lines = asyncio.run(removals.describe(services, repeated.removals))
    except Exception as error:
        sys.exit(
            f"The deletions and removals were not repeated: {archive.error_summary(error)}\n"
            "Before people use the suite, run the command again."
        )

    _report(lists.deletion_file, "Deletions of personal data", deletion_count)
    removal_count = len({removal.id for removal in repeated.removals})
    _report(lists.removal_file, "Blocks and removals", removal_count)
    _print_lines(removal_lines)
    _print_lines([f"{advice.zh}\n{advice.en}" for advice in repeated.advice])
    for name in lagging:
        console.print(
            f"{name} has not caught up, so removed people may still have access there. Run `gongyue check`."
        )
    _print_officers(services)


def _report(list_file: Path, subject: str, count: int) -> None:
    if list_file.exists():
        console.print(f"[green]✓[/] {subject} that were repeated: {count}")
    else:
        console.print(
            f"No {list_file.name} lies beside the backup. If there have been {subject.lower()} since it was made,"
            " find that list and run `gongyue repeat-deletions`."
        )


def _print_officers(services: Sequence[Service]) -> None:
    from deploy.backups import archive

    for service in services:
        if service.name == "membership" and (
            officers := asyncio.run(archive.describe_officers(service))
        ):
            console.print(
                "现有工作人员如下。备份之后的任命和职务变更已丢失，请在“工作人员”页面核对。\n"
                "This is the staff now. Appointments and changes of roles since the backup are lost."
                " Check the page “Staff”."
            )
            _print_lines(officers)


def _print_lines(lines: Sequence[str]) -> None:
    for line in lines:
        console.print(line, markup=False, emoji=False)


@contextmanager
def selected_services(data: Path | None, *, is_new: bool = False) -> Iterator[Sequence[Service]]:
    """Yield the services configured in the environment, or those of the data folder ``data`` if it is given.

    For a folder, this starts its PostgreSQL server if necessary and, with ``is_new``, creates the databases.
    """
    if data is None:
        from deploy.service_definitions import services
        from shared.settings import settings_error_messages

        try:
            configured_services = services()
        except ValueError as settings_error:
            sys.exit(f"Nothing was done: {'; '.join(settings_error_messages(settings_error))}")
        yield configured_services
    else:
        from deploy.postgres.data_folder import PostgresUnavailable
        from deploy.trial.suite import open_data_folder

        try:
            with open_data_folder(data, is_new=is_new) as folder_services:
                yield folder_services
        except PostgresUnavailable as error:
            sys.exit(f"Nothing was done: {error}")
