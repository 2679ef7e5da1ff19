"""Replaces the data on the small server with a backup. A failed restore leaves the current data unchanged."""

import shutil
import tarfile
from collections.abc import Mapping
from contextlib import nullcontext
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from zipfile import BadZipFile

from rich.filesize import decimal

from deploy.backups.backup_file import REVISIONS, BackupFile
from deploy.backups.deletion_list import DELETIONS
from deploy.backups.sign_in import unpack
from deploy.files import parse_env
from deploy.small import answers, backups, databases, lists, settings, standby, starting
from deploy.small.databases import NEW, REPLACED, UNMIGRATED
from deploy.small.prompts import ask
from deploy.small.sftp_folder import SftpFolder
from deploy.small.system import (
    ADMINISTRATOR,
    BACKUPS,
    KEYS,
    SERVICE,
    Stop,
    as_administrator,
    run,
    run_unchecked,
    say,
    server_lock,
    show,
)

ENCRYPTED = b"age-encryption.org/"


def restore(file: Path | None, env: Path | None, sign_in: Path | None, options: list[str]) -> None:
    """Restore ``file``, or a backup that the user picks from a list if it is None. Raises ``Stop`` on failure.

    ``env`` and ``sign_in`` are the ``.env`` and ``sign-in.tar`` files of a container deployment. ``options`` are
    passed to ``gongyue restore``.
    """
    # The postgres user must be able to read the file, and /tmp may be a RAM disk.
    with TemporaryDirectory(dir="/var/tmp") as name:
        folder = Path(name)
        backup_name = _fetch(file, folder / "fetched")
        backup = _decrypt(folder / "fetched", folder / "backup.zip")

        saved_settings, sign_in_archive = _read_settings_and_keys(backup)
        if env:
            saved_settings = settings.read(env)
        if sign_in:
            sign_in_archive = sign_in.read_bytes()
        for path in (folder, backup):
            shutil.chown(path, ADMINISTRATOR)

        if not ask(
            "本服务器现有的数据将被该备份取代。是否继续？",
            "This backup will replace the current data on this server. Go on?",
            answers.is_yes,
        ):
            raise Stop("未作任何更改。", "Nothing was changed.")
        was_in_use = _ask_whether_in_use()

        with server_lock():
            _gather_lists(file)
            _replace_data(
                backup,
                saved_settings,
                _key_files(sign_in_archive),
                options,
                is_own=backups.is_own(backup_name),
                was_in_use=was_in_use,
            )
            # From now on, this server also deletes the expired backups of the server that made this backup.
            backups.adopt_backups(backup_name)
            starting.start()


def _ask_whether_in_use() -> bool:
    """Find out whether the association has worked with the current data. Only a server on standby can be a trial."""
    return not standby.is_on() or ask(
        "本服务器处于待命状态。协会是否正式使用过它？回答 yes，在这里删除、撤回或终止的各项也会在恢复的数据中重新执行；只是演练的，请回答 no。",
        "This server is on standby. Has the association used it for real work? If yes, what was deleted, withdrawn or"
        " ended here is also removed from the restored data. If it was only a test, answer no.",
        answers.is_yes,
    )


def _replace_data(
    backup: Path,
    saved_settings: Mapping[str, str],
    keys: Mapping[Path, bytes],
    options: list[str],
    *,
    is_own: bool,
    was_in_use: bool,
) -> None:
    """Restore into new databases while Gongyue keeps running, then swap them in by renaming them in one transaction."""
    current_settings = settings.read()
    is_other_installation = bool(saved_settings) and not settings.is_same_installation(
        current_settings, saved_settings
    )
    new_settings = (
        settings.merge_restored(current_settings, saved_settings)
        if is_other_installation
        else current_settings
    )

    databases.drop(NEW, REPLACED, UNMIGRATED)  # leftovers of a killed command
    try:
        gongyue = partial(as_administrator, settings=databases.settings_for_new(new_settings))
        restore_output = gongyue("restore", backup, "--lists-follow", *options)

        run("systemctl", "stop", "gongyue")  # first, so that the backup and the lists lack no entry
        try:
            _back_up_current_data(was_in_use=was_in_use)
            repeat_output = gongyue("repeat-deletions", _copy_lists(backup))
            with nullcontext() if is_own else standby.entering():
                databases.swap(incoming=NEW, outgoing=REPLACED)
            if is_other_installation:
                _write_keys(keys)
                settings.write(new_settings)  # last, so that a retry installs the keys again
        except BaseException:
            run("systemctl", "start", "gongyue")
            raise
    finally:
        databases.drop(NEW, REPLACED)

    show(restore_output)  # lists the open ballots
    show(repeat_output)


def restore_into_new_databases(file: Path, release: Path) -> str:
    """Let ``release`` restore this server's own backup ``file`` beside the databases in use, and return its output."""
    with TemporaryDirectory(dir="/var/tmp") as name:
        backup = shutil.copyfile(file, Path(name, "backup.zip"))
        for path in (backup.parent, backup):
            shutil.chown(path, ADMINISTRATOR)
        _copy_lists(backup)

        new_settings = databases.settings_for_new(settings.read())
        return as_administrator("restore", backup, settings=new_settings, release=release)


def _gather_lists(file: Path | None) -> None:
    """Merge the lists of deletions and removals next to ``file`` and in the SFTP folder into this server's.

    If a list is damaged or cannot be downloaded, the user is asked whether to continue.
    """
    BACKUPS.mkdir(mode=0o700, exist_ok=True)
    merges = [partial(lists.merge, BACKUPS, [BACKUPS, file.parent] if file else [BACKUPS])]
    if sftp_folder := SftpFolder.of(settings.read(settings.SERVER_ENV_FILE)):
        merges.append(partial(lists.merge_remote, BACKUPS, sftp_folder))

    for merge in merges:
        try:
            merge()
        except Stop as error:
            show(str(error))
            if not ask(
                "清单不完整，已删除的个人信息、已撤回的内容和已终止的权限可能恢复。仍然继续？",
                "A list is incomplete, so deleted personal data, withdrawn content and ended access may return. Go on?",
                answers.is_yes,
            ):
                raise


def _copy_lists(backup: Path) -> Path:
    """Copy this server's lists next to ``backup``, where the postgres user can read them. Return the deletion list."""
    lists.copy_valid_lines(BACKUPS, backup.parent)
    return backup.with_name(DELETIONS.file_name)


def _fetch(file: Path | None, copy: Path) -> str:
    """Copy ``file``, or a backup that the user picks from a list, to ``copy``. Returns the backup's file name."""
    if file is not None:
        shutil.copyfile(file, copy)
        return file.name

    sftp_folder = SftpFolder.of(settings.read(settings.SERVER_ENV_FILE))
    sizes = {}
    try:
        sizes = sftp_folder.sizes() if sftp_folder else {}
        sizes = {name: size for name, size in sizes.items() if name.endswith(".age")}
    except Stop as error:
        show(str(error))
    for local_file in BACKUPS.glob("*.zip"):  # prefer local copies, which need no password
        sizes.pop(f"{local_file.name}.age", None)
        sizes[local_file.name] = local_file.stat().st_size

    name = _choose_backup(
        {name: sizes[name] for name in sorted(sizes) if backups.NAME.fullmatch(name)}
    )
    if sftp_folder and name.endswith(".age"):
        sftp_folder.get(name, copy)
        if not _is_encrypted(copy):  # a forged backup could appoint any officers
            raise Stop(
                f"{name} 没有加密：文件已损坏，或者被人替换。请选择另一份备份，并更改 SFTP 账号的密码。",
                f"{name} is not encrypted, so it is damaged or has been replaced. Choose another backup and change"
                " the SFTP password.",
            )
        return name
    return _fetch(BACKUPS / name, copy)


def _choose_backup(sizes: Mapping[str, int]) -> str:
    """List the backups with their sizes, and return the name of the one that the user picks."""
    if not sizes:
        raise Stop("没有找到备份。", "No backup was found.")
    names = {str(number): name for number, name in enumerate(sizes, 1)}
    for number, name in names.items():
        origin = "本服务器 this server" if backups.is_own(name) else "另一台服务器 another server"
        show(f"{number:>3}  {name}  {decimal(sizes[name])}  {origin}")

    def read(typed: str) -> str:
        if answers.normalize_input(typed) not in names:
            raise Stop("请输入左侧的编号。", "Type one of the numbers on the left.")
        return names[answers.normalize_input(typed)]

    return ask(
        "恢复哪一份？请输入编号。", "Which one do you want to restore? Type its number.", read
    )


def _is_encrypted(file: Path) -> bool:
    with file.open("rb") as opened:
        return opened.read(len(ENCRYPTED)) == ENCRYPTED


def _decrypt(file: Path, plain: Path) -> Path:
    """Ask for the backup password, and decrypt ``file`` to ``plain``. An unencrypted file is only renamed."""
    if not _is_encrypted(file):
        return file.rename(plain)

    def decrypt_with(typed: str) -> Path:
        secret = answers.age_key_from_password(typed)
        if run_unchecked("age-keygen", "-y", stdin=secret).returncode:  # age keys have a checksum
            raise Stop("密码中有一处输错。", "The password contains a typing mistake.")

        result = run_unchecked(
            "age", "--decrypt", "--identity", "-", "--output", plain, file, stdin=secret
        )
        if "no identity matched" in result.stderr:
            raise Stop(
                "密码与这份备份不匹配，请使用备份时有效的密码。如确认密码无误，则文件已损坏。",
                "This password belongs to other backups. Use the password that was valid when this backup was made. If you did, the file is damaged.",
            )
        if result.returncode:
            raise OSError(f"文件已损坏。 The file is damaged.\n{result.stderr}")
        return plain

    return ask(
        "请输入您记录的备份密码。", "Type the backup password that you wrote down.", decrypt_with
    )


def _read_settings_and_keys(backup: Path) -> tuple[dict[str, str], bytes]:
    """Return the settings and the contents of ``sign-in.tar`` that are stored in a backup.

    Both are empty for a backup created by ``gongyue backup``.
    """
    try:
        with BackupFile(backup) as archive:
            archive.read(REVISIONS)  # fails if the zip file is password-protected
            if backups.SETTINGS not in archive.namelist():
                return {}, b""
            saved_settings = parse_env(
                settings.decode_env(archive.read(backups.SETTINGS), backups.SETTINGS)
            )
            return saved_settings, archive.read(backups.SIGN_IN)
    except BadZipFile, KeyError:
        raise Stop(
            "文件不完整，或不是备份，或含有多份备份。",
            "The file is incomplete, is not a backup, or contains more than one backup.",
        ) from None
    except RuntimeError:  # also NotImplementedError
        raise Stop(
            "文件设有密码，或压缩方式特殊。请解压后重新压缩为普通的 zip 文件。",
            "The file is password-protected or uses unsupported compression. Extract it and repack it as a plain zip file.",
        ) from None


def _back_up_current_data(*, was_in_use: bool) -> None:
    try:
        file = backups.make(was_in_use=was_in_use)
    except (Stop, OSError) as error:  # the data may be too damaged to back up
        show(str(error))
        if not ask(
            "现有数据未能备份，上次备份之后删除、撤回或终止的各项可能恢复。仍然继续？",
            "The current data could not be backed up, so what was deleted, withdrawn or ended since the last backup may"
            " return. Go on?",
            answers.is_yes,
        ):
            raise
    else:
        say(f"现有数据已存入 {file}", f"The current data has been backed up to {file}")


def _key_files(keys: bytes) -> dict[Path, bytes]:
    """Return the contents of the key files in a ``sign-in.tar`` archive, by destination path on this server."""
    if not keys:
        return {}
    try:
        return {KEYS / name: content for name, content in unpack(keys).items()}
    except tarfile.TarError as error:
        raise Stop("sign-in.tar 已损坏。", "sign-in.tar is damaged.") from error


def _write_keys(files: Mapping[Path, bytes]) -> None:
    if files:
        shutil.rmtree(KEYS)
    for file, content in files.items():
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content)
    run("chown", "--recursive", f"{SERVICE}:", KEYS)
    run("chmod", "--recursive", "go=", KEYS)
