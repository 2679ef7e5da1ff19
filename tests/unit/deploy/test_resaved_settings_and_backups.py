"""Settings files saved by Windows Notepad, and backup archives that were unzipped and zipped again."""

import subprocess
from pathlib import Path
from zipfile import BadZipFile, ZipFile

import pytest

from deploy.backups.backup_file import BackupFile
from deploy.small import checks, settings
from deploy.small.system import RELEASE, Stop
from tests.support.deployment.packing import repack_zip

TEXT = "NOTIFICATIONS_MAIL_FROM='协会 <a@b.cn>'\n# 备注\nPOSTGRES_PASSWORD=ab\n"
VALUES = {"NOTIFICATIONS_MAIL_FROM": "协会 <a@b.cn>", "POSTGRES_PASSWORD": "ab"}
WINDOWS = TEXT.replace("\n", "\r\n")
IN_UTF8 = {"UTF-8": WINDOWS.encode("utf-8-sig"), "only the line ends": WINDOWS.encode()}
NOT_IN_UTF8 = {
    "Unicode": f"\ufeff{WINDOWS}".encode("utf-16-le"),
    "Unicode big endian": f"\ufeff{WINDOWS}".encode("utf-16-be"),
    "ANSI": WINDOWS.encode("gbk"),
}
SAVED = IN_UTF8 | NOT_IN_UTF8
ENTRIES = {"cases/matters": b"rows", "revisions.json": b"{}", "server/.env": b"A=1"}


@pytest.mark.parametrize("content", IN_UTF8.values(), ids=list(IN_UTF8))
def test_a_small_server_reads_settings_and_writes_them_for_systemd(
    content: bytes, tmp_path: Path
) -> None:
    file = tmp_path / "env"
    file.write_bytes(content)
    assert settings.read(file) == VALUES
    (warning,) = checks.check_settings(file)
    assert f"{file} was saved in a Windows format" in str(warning)
    settings.write(VALUES, file)
    assert (file.read_bytes(), list(checks.check_settings(file))) == (TEXT.encode(), [])
    assert file.stat().st_mode & 0o777 == 0o600


@pytest.mark.parametrize("content", [*NOT_IN_UTF8.values(), "A=1".encode("utf-16-le")])
def test_settings_in_another_encoding_are_rejected(content: bytes, tmp_path: Path) -> None:
    (tmp_path / "env").write_bytes(content)
    with pytest.raises(Stop, match="env is not in UTF-8"):
        settings.read(tmp_path / "env")


@pytest.mark.parametrize("name", SAVED)
def test_make_env_keeps_secrets_or_reports_an_unsupported_encoding(
    name: str, tmp_path: Path
) -> None:
    file = tmp_path / "env"
    file.write_bytes(SAVED[name])
    command = ["sh", str(RELEASE / "deploy/docker/make-env"), "demo"]
    done = subprocess.run(command, env={"ENV_FILE": str(file)}, capture_output=True, check=False)
    if name in IN_UTF8:
        assert (done.returncode, file.read_bytes().startswith(TEXT.encode())) == (0, True)
    else:
        assert (done.returncode, file.read_bytes()) == (1, SAVED[name])
        assert b"is not in UTF-8" in done.stderr


def packed(file: Path, *tops: str) -> Path:
    with ZipFile(file, "w") as archive:
        for top in tops:
            for name, content in ENTRIES.items():
                archive.writestr(top + name, content)
    return file


@pytest.mark.parametrize("slash", ["/", "\\"])
@pytest.mark.parametrize("top", ["", "./", "备份/", "Desktop/gongyue (1)/"])
def test_rezipped_backup_has_the_original_entries(top: str, slash: str, tmp_path: Path) -> None:
    again = repack_zip(packed(tmp_path / "first.zip", ""), tmp_path / "again.zip", top, slash)
    with BackupFile(again) as archive:
        assert [(name, archive.read(name)) for name in archive.namelist()] == list(ENTRIES.items())
        assert archive.testzip() is None


@pytest.mark.parametrize("tops", [(), ("monday/", "tuesday/")])
def test_archive_must_contain_exactly_one_backup(tops: tuple[str, ...], tmp_path: Path) -> None:
    with pytest.raises(BadZipFile):
        BackupFile(packed(tmp_path / "file.zip", *tops))
