"""Replaces the data on this server by those of a backup. If that fails, all stays as it was."""

import json
import shutil
import tarfile
from collections.abc import Mapping
from functools import partial
from io import BytesIO
from itertools import product
from pathlib import Path, PurePosixPath
from tempfile import TemporaryDirectory
from zipfile import BadZipFile

from rich.filesize import decimal

from deploy.backups.backup_file import REVISIONS, BackupFile
from deploy.backups.deletion_list import LIST
from deploy.small import answers, backups, deletions, releases, settings
from deploy.small.asking import ask
from deploy.small.place import Place
from deploy.small.system import (
    ADMINISTRATOR,
    BACKUPS,
    KEYS,
    RELEASE,
    SERVICE,
    Stop,
    alone,
    as_administrator,
    attempt,
    run,
    say,
    show,
)

ENCRYPTED = b"age-encryption.org/"
DATABASES = [settings.database_of(service) for service in settings.SERVICES]


def restore(file: Path | None, env: Path | None, sign_in: Path | None, *, other_keys: bool) -> None:
    """Restore ``file``, or a backup that the person chooses. Raises Stop.

    ``env`` and ``sign_in``: the files of a deployment in containers. ``other_keys``: as for ``gongyue restore``.
    """
    # PostgreSQL's account must read the file, and /tmp can be in the memory.
    with TemporaryDirectory(dir="/var/tmp") as name:
        folder = Path(name)
        chosen = _fetch(file, folder / "fetched")
        data = _decrypted(folder / "fetched", folder / "backup.zip")
        saved, keys = _entries(data)
        saved = settings.read(env) if env else saved
        keys = sign_in.read_bytes() if sign_in else keys
        for path in (folder, data):
            shutil.chown(path, ADMINISTRATOR)
        if not ask(
            "本服务器现有的数据将被该备份取代。是否继续？",
            "This backup replaces the data that this server has. Go on?",
            answers.is_yes,
        ):
            raise Stop("未作任何更改。", "Nothing was changed.")
        with alone():
            _gather_deletions(file)
            _replace_data(data, saved, _files_in(keys), ["--other-keys"] if other_keys else [])
            backups.inherit(chosen)
            releases.start()


def _replace_data(
    data: Path, saved: Mapping[str, str], keys: Mapping[Path, bytes], options: list[str]
) -> None:
    """Fill new databases while the suite runs on, and then give them the names of the present ones, in one transaction."""
    here = settings.read()
    is_new = bool(saved) and not settings.is_same_installation(here, saved)
    wanted = settings.taken_over(here, saved) if is_new else here
    urls = {name: f"{url}_new" for name, url in here.items() if name.endswith("_DATABASE_URL")}
    _drop("_new", "_old")  # of a restoration that was killed
    try:
        gongyue = partial(as_administrator, settings=wanted | urls, release=_reader(data))
        _list_beside(data)
        text = gongyue("restore", data, *options)
        _save_what_is_here()
        gongyue("repeat-deletions", _list_beside(data))  # those since the last backup
        run("systemctl", "stop", "gongyue")
        try:
            present = _sql("SELECT datname FROM pg_database").split()
            names = [(name, f"{name}_old") for name in DATABASES if name in present]
            names += [(f"{name}_new", name) for name in DATABASES]
            _sql(";".join(f"ALTER DATABASE {old} RENAME TO {new}" for old, new in names))
            if is_new:
                _write_keys(keys)
                settings.write(wanted)  # last, so that a repetition takes the keys again
        except BaseException:
            run("systemctl", "start", "gongyue")
            raise
    finally:
        _drop("_new", "_old")
    show(text)  # who is an officer again


def _gather_deletions(file: Path | None) -> None:
    """Add the lists beside ``file`` and in the place for backups to that of this server."""
    BACKUPS.mkdir(mode=0o700, exist_ok=True)
    here = [backups.DELETIONS, *(file.parent.glob("deletions*.jsonl") if file else ())]
    steps = [partial(deletions.take, backups.DELETIONS, here)]
    if place := Place.of(settings.read(settings.SERVER)):
        steps.append(partial(deletions.gather, backups.DELETIONS, place))
    for step in steps:
        try:
            step()
        except Stop as error:
            show(str(error))
            if not ask(
                "删除清单不完整，已删除的个人信息可能重新出现。仍然继续？",
                "The list of deletions is incomplete, so deleted personal data can come back. Go on?",
                answers.is_yes,
            ):
                raise


def _list_beside(data: Path) -> Path:
    """A copy of this server's list of deletions, where PostgreSQL's account can read it."""
    copy = data.with_name(LIST)
    copy.unlink(missing_ok=True)
    with copy.open("x", encoding="utf-8") as opened:
        opened.writelines(f"{line}\n" for line in deletions.readable_in(backups.DELETIONS))
    return copy


def _reader(data: Path) -> Path:
    """The release that can restore a backup. After a way back, the databases are still those of the later one."""
    with BackupFile(data) as archive:
        revisions = json.loads(archive.read(REVISIONS))
    is_known = all(
        any(RELEASE.glob(f"services/{service}/migrations/versions/{revision}_*.py"))
        for service, revision in revisions.items()
    )
    return RELEASE if is_known or not releases.LEFT.exists() else releases.LEFT.resolve()


def _fetch(file: Path | None, copy: Path) -> str:
    """Copy ``file``, or the backup that the person chooses. Returns its name."""
    if file is not None:
        shutil.copyfile(file, copy)
        return file.name
    place, sizes = Place.of(settings.read(settings.SERVER)), {}
    try:
        sizes = place.sizes() if place else {}
        sizes = {name: size for name, size in sizes.items() if name.endswith(".age")}
    except Stop as error:
        show(str(error))
    for own in BACKUPS.glob("*.zip"):  # these need no password
        sizes.pop(f"{own.name}.age", None)
        sizes[own.name] = own.stat().st_size
    name = _chosen({name: sizes[name] for name in sorted(sizes) if backups.NAME.fullmatch(name)})
    if place and name.endswith(".age"):
        place.get(name, copy)
        if not _is_encrypted(copy):  # anyone with write access could choose the officers
            raise Stop(
                f"{name} 没有加密：文件已损坏，或者被人替换。请选择另一份备份，并更改 SFTP 账号的密码。",
                f"{name} is not encrypted, so it is damaged or was replaced. Choose another backup, and change the SFTP password.",
            )
        return name
    return _fetch(BACKUPS / name, copy)


def _chosen(sizes: Mapping[str, int]) -> str:
    if not sizes:
        raise Stop("没有找到备份。", "No backup was found.")
    names = {str(number): name for number, name in enumerate(sizes, 1)}
    for number, name in names.items():
        is_own = f"-{backups.mark()}." in name
        origin = "本服务器 this server" if is_own else "另一台服务器 another server"
        show(f"{number:>3}  {name}  {decimal(sizes[name])}  {origin}")

    def read(typed: str) -> str:
        if answers.plain(typed) not in names:
            raise Stop("请输入左侧的编号。", "Type one of the numbers on the left.")
        return names[answers.plain(typed)]

    return ask("恢复哪一份？请输入编号。", "Which one? Type its number.", read)


def _is_encrypted(file: Path) -> bool:
    with file.open("rb") as opened:
        return opened.read(len(ENCRYPTED)) == ENCRYPTED


def _decrypted(file: Path, plain: Path) -> Path:
    if not _is_encrypted(file):
        return file.rename(plain)

    def opened_with(typed: str) -> Path:
        secret = answers.secret_of(typed)
        if attempt("age-keygen", "-y", given=secret).returncode:  # a password has a checksum
            raise Stop("密码中有一处输错。", "The password has a typing mistake.")
        text = attempt("age", "--decrypt", "--identity", "-", "--output", plain, file, given=secret)
        if "no identity matched" in text.stderr:
            raise Stop(
                "这是其他备份的密码。请使用制作该备份时的那张纸。如果正是这张，则文件已损坏。",
                "This is the password of other backups. Use the sheet from the time of this one. If you did, the file is damaged.",
            )
        if text.returncode:
            raise OSError(f"文件已损坏。 The file is damaged.\n{text.stderr}")
        return plain

    return ask(
        "请输入纸上的备份密码。", "Type the password of the backup from your sheet.", opened_with
    )


def _entries(data: Path) -> tuple[dict[str, str], bytes]:
    """The settings and the keys of sign-in in a backup. One of ``gongyue backup`` has neither."""
    try:
        with BackupFile(data) as archive:
            archive.read(REVISIONS)  # fails if it has a password
            if backups.SETTINGS not in archive.namelist():
                return {}, b""
            saved = settings.parsed(
                settings.decoded(archive.read(backups.SETTINGS), backups.SETTINGS)
            )
            return saved, archive.read(backups.SIGN_IN)
    except (BadZipFile, KeyError):
        raise Stop(
            "文件不完整，或不是备份，或含有多份备份。",
            "The file is incomplete, or no backup, or has several.",
        ) from None
    except RuntimeError:  # also NotImplementedError
        raise Stop(
            "文件设有密码，或压缩方式特殊。请解压后重新压缩为普通的 zip 文件。",
            "The file has a password, or an unusual compression. Unpack it, and pack it as a plain zip file.",
        ) from None


def _save_what_is_here() -> None:
    try:
        file = backups.make()
    except (Stop, OSError) as error:  # damaged data are a reason to restore
        show(str(error))
        if not ask(
            "现有数据未能备份。仍然继续？",
            "The present data were not saved. Go on?",
            answers.is_yes,
        ):
            raise
    else:
        say(f"现有数据已存入 {file}", f"The present data are saved in {file}")


def _drop(*endings: str) -> None:
    for name, ending in product(DATABASES, endings):
        _sql(f"DROP DATABASE IF EXISTS {name}{ending} WITH (FORCE)")


def _sql(statements: str) -> str:
    return run("psql", "-AtX", "--command", statements, account=ADMINISTRATOR, settings={})


def _files_in(keys: bytes) -> dict[Path, bytes]:
    """The files of ``sign-in.tar``, by their places here."""
    if not keys:
        return {}
    files = {}
    try:
        with tarfile.open(fileobj=BytesIO(keys)) as tar:
            for entry in tar:
                parts = PurePosixPath(entry.name).parts
                is_key = entry.isfile() and parts[0] == KEYS.name and ".." not in parts
                if is_key and (content := tar.extractfile(entry)):
                    files[KEYS.joinpath(*parts[1:])] = content.read()
    except tarfile.TarError as error:
        raise Stop("sign-in.tar 已损坏。", "sign-in.tar is damaged.") from error
    return files


def _write_keys(files: Mapping[Path, bytes]) -> None:
    if files:
        shutil.rmtree(KEYS)
    for file, content in files.items():
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content)
    run("chown", "--recursive", f"{SERVICE}:", KEYS)
    run("chmod", "--recursive", "go=", KEYS)
