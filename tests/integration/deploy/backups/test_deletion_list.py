"""The lists of deletions and removals, next to the backups and in a small server's off-site storage, and the retention of backups."""

import asyncio
import json
import os
from collections.abc import Callable
from dataclasses import replace
from datetime import date, timedelta
from pathlib import Path
from shutil import copyfile
from typing import Any
from zipfile import ZipFile, ZipInfo

import pytest
from typer.testing import CliRunner

from deploy.backups.backup_file import REVISIONS, backup_date, older_than
from deploy.backups.deletion_list import DELETIONS
from deploy.backups.list_files import ListFormat, add, lines_in
from deploy.backups.removal_list import REMOVALS
from deploy.cli import app
from deploy.small import lists
from deploy.small.sftp_folder import SftpFolder
from deploy.small.system import Stop
from shared.kernel.ids import new_id
from tests.support.deployment.offsite_storage import offsite_storage
from tests.support.deployment.restoring import (
    BACKUP_FILE,
    COUNT_TABLES,
    DatabaseUrls,
    empty_databases,
    populated_databases,
    restore,
)
from tests.support.deployment.sql import execute_blocking, query_int

pytestmark = pytest.mark.slow

__all__ = ["empty_databases", "offsite_storage", "populated_databases"]

EMPTIED = "SELECT count(*) FROM particulars WHERE contact_email = ''"


def a_line() -> str:
    return json.dumps({"kind": "application", "id": new_id("app"), "version": 0})


def a_removal(kind: str = "mandate", **fields: object) -> str:
    return json.dumps({"kind": kind, "id": new_id("rep"), "at": "2020-01-01T00:00:00Z"} | fields)


def gongyue(*arguments: object) -> str:
    done = CliRunner().invoke(app, [str(one) for one in arguments])
    assert done.exit_code == 0, done.output
    return done.output


def assert_backup_reports_a_damaged_list(folder: Path) -> None:
    folder.mkdir()
    (folder / DELETIONS.file_name).write_text("?")

    assert f"line 1 of {DELETIONS.file_name} is damaged" in gongyue("backup", folder / "new.zip")


def record_a_contacts_deletion(url: str) -> None:
    """List one contact's address as deleted, without erasing it."""
    first = "SELECT 'contact', member_id, entered_version, now(), 'contact_email' FROM particulars LIMIT 1"
    execute_blocking(url, f"INSERT INTO deletions {first}")


def record_a_deferred_deletion(url: str) -> None:
    execute_blocking(url, f"INSERT INTO deletions VALUES ('mandate', '{new_id('rep')}', 0, NULL)")


def assert_backup_appends_to_the_list(file: Path) -> None:
    assert "damaged" not in gongyue("backup", file.with_name("new.zip"))

    kinds = [json.loads(line)["kind"] for line in lines_in(file) if line]
    assert kinds == ["application", "contact", "mandate"]


def assert_a_recorded_deletion_is_not_repeated(url: str, file: Path) -> None:
    """Only the application, which the database has not recorded, is repeated."""
    assert "repeated: 1" in gongyue("repeat-deletions", file)
    assert query_int(url, EMPTIED) == 0, "after a restoration, this version can be another contact"


def assert_forgotten_deletions_are_repeated_or_deferred_again(url: str, file: Path) -> None:
    execute_blocking(url, "DELETE FROM deletions WHERE kind <> 'application'")

    assert "repeated: 1" in gongyue("repeat-deletions", file)
    assert query_int(url, EMPTIED) == 1
    assert query_int(url, "SELECT count(*) FROM deletions WHERE deleted_at IS NULL") == 1


def test_backup_appends_to_the_deletion_list_and_deletions_are_replayed_once(
    populated_databases: DatabaseUrls, tmp_path: Path
) -> None:
    url, file, earlier = populated_databases["membership"], tmp_path / DELETIONS.file_name, a_line()
    file.write_bytes(f"{earlier}\r\n\r\n".encode("utf-8-sig"))  # as saved by a Windows editor
    record_a_contacts_deletion(url)
    record_a_deferred_deletion(url)

    assert_backup_reports_a_damaged_list(tmp_path / "damaged")
    assert_backup_appends_to_the_list(file)
    assert_a_recorded_deletion_is_not_repeated(url, file)
    assert_forgotten_deletions_are_repeated_or_deferred_again(url, file)


def delete_a_contact(url: str) -> None:
    record_a_contacts_deletion(url)
    listed = "(member_id, entered_version) IN (SELECT id, version FROM deletions)"
    execute_blocking(url, f"UPDATE particulars SET contact_email = '' WHERE {listed}")


def bring_the_contact_back(url: str) -> None:
    come_back = "UPDATE particulars SET contact_email = 'a@unit.example' WHERE contact_email = ''"
    execute_blocking(url, come_back)


def forget_all_deletions(url: str) -> None:
    execute_blocking(url, "DELETE FROM deletions")


@pytest.fixture
def restored_url(populated_databases: DatabaseUrls, tmp_path: Path) -> str:
    """A membership database that again has the address of a contact on the deletion list in ``tmp_path``.

    A restore reuses register versions, so the list identifies a contact by the time at which it was entered.
    """
    url = populated_databases["membership"]
    delete_a_contact(url)
    gongyue("backup", tmp_path / "new.zip")
    bring_the_contact_back(url)
    return url


def test_listed_contact_is_erased_again_although_its_version_is_recorded_as_deleted(
    restored_url: str, tmp_path: Path
) -> None:
    assert "repeated: 1" in gongyue("repeat-deletions", tmp_path / DELETIONS.file_name)
    assert query_int(restored_url, EMPTIED) == 1, "the contact's address must be erased"


def test_register_version_reused_after_a_restore_does_not_delete_another_contact(
    restored_url: str, tmp_path: Path
) -> None:
    """The listed contact has the same version as the stored one, but was entered at another time."""
    file = tmp_path / DELETIONS.file_name
    (line,) = map(json.loads, lines_in(file))
    file.write_text(json.dumps(line | {"entered_at": "2020-01-01T00:00:00Z"}))
    forget_all_deletions(restored_url)

    assert "repeated: 0" in gongyue("repeat-deletions", file)
    assert query_int(restored_url, EMPTIED) == 0, "no contact's address may be erased"


def test_damaged_list_aborts_a_restore_and_a_missing_list_is_reported(
    empty_databases: DatabaseUrls, tmp_path: Path
) -> None:
    file = copyfile(BACKUP_FILE, tmp_path / "old.zip")
    (tmp_path / DELETIONS.file_name).write_text(f"{a_line()}\n{a_line()[:30]}")
    refused = restore(file)
    assert refused.exit_code == 1
    assert f"Nothing was done: line 2 of {DELETIONS.file_name} is damaged" in refused.output
    assert query_int(empty_databases["membership"], COUNT_TABLES) == 0
    (tmp_path / DELETIONS.file_name).unlink()
    assert f"No {DELETIONS.file_name} lies beside the backup" in gongyue("restore", file)


def test_list_in_utf_16_is_refused_with_the_cause_and_left_unchanged(tmp_path: Path) -> None:
    file = tmp_path / DELETIONS.file_name
    content = f"{a_line()}\r\n".encode("utf-16")
    file.write_bytes(content)

    with pytest.raises(ValueError, match=r"deletions\.jsonl is not in UTF-8"):
        add(file, [a_line()])

    assert file.read_bytes() == content


@pytest.mark.usefixtures("populated_databases")
def test_removal_of_a_later_release_is_reported_and_not_refused(tmp_path: Path) -> None:
    file = tmp_path / REMOVALS.file_name
    file.write_text(a_removal("later_kind"))

    assert "later release can repeat these kinds: later_kind" in gongyue("repeat-deletions", file)


def test_setting_that_appoints_an_officer_is_named_if_none_is_left(
    populated_databases: DatabaseUrls, tmp_path: Path
) -> None:
    officer_id, file = new_id("ofc"), tmp_path / REMOVALS.file_name
    execute_blocking(
        populated_databases["membership"],
        "DELETE FROM officers",
        "INSERT INTO officers (id, subject, name, account, roles, version)"
        f" VALUES ('{officer_id}', 'gongyue li', 'Li', 'li', '{{secretary}}', 1)",
    )
    file.write_text(a_removal("officer", id=officer_id, departures=1))

    assert "add an address to GONGYUE_OFFICERS" in gongyue("repeat-deletions", file)


@pytest.mark.usefixtures("populated_databases")
def test_going_back_names_nothing_that_is_newer_than_the_backup() -> None:
    assert gongyue("removed-since", "2000-01-01T00:00:00") == ""


def test_going_back_names_a_newer_officer_whom_the_settings_would_appoint_again(
    populated_databases: DatabaseUrls,
) -> None:
    execute_blocking(
        populated_databases["membership"],
        "INSERT INTO officers (id, subject, name, account, roles, set_as, departures, version)"
        f" VALUES ('{new_id('ofc')}', 'gongyue li', 'Li', 'li', '{{}}', 'li secretary', 1, 2)",
    )

    assert "Li <li>" in gongyue("removed-since", "1970-01-01T08:00:00")


def test_truncated_list_with_a_byte_order_mark_is_read_and_completed(tmp_path: Path) -> None:
    file, first, second = tmp_path / DELETIONS.file_name, a_line(), a_line()
    file.write_bytes(f"{first}\r\n{second[:-20]}".encode("utf-8-sig"))
    add(file, [second])
    assert (lines_in(file), len(DELETIONS.read(file))) == ([first, second], 2)


def test_complete_line_is_retained_if_a_damaged_line_begins_with_it(tmp_path: Path) -> None:
    file, complete = tmp_path / DELETIONS.file_name, a_line()
    add(file, [complete])

    add(file, [complete + a_line()])  # two lines that have lost their line break

    assert complete in lines_in(file)


def test_truncated_line_is_retained_if_no_new_line_completes_it(tmp_path: Path) -> None:
    file, truncated, other = tmp_path / DELETIONS.file_name, a_line()[:-16], a_line()
    file.write_text(truncated)

    add(file, [other])

    assert lines_in(file) == [truncated, other]


def test_blank_line_does_not_count_as_damage(tmp_path: Path) -> None:
    file = tmp_path / DELETIONS.file_name
    file.write_text(f"{a_line()}\n\n{a_line()}\n")

    assert len(DELETIONS.read(file)) == 2


def a_zip(file: Path, day: date, entry: str = REVISIONS) -> Path:
    with ZipFile(file, "w") as archive:
        archive.writestr(ZipInfo(entry, (day.year, day.month, day.day, 2, 30, 0)), "{}")
    return file


def test_last_three_backups_are_retained_if_the_clock_jumps_ahead(tmp_path: Path) -> None:
    made = [a_zip(tmp_path / f"{9 - day}.zip", date(2026, 5, day)) for day in (1, 2, 3)]
    assert older_than(30, a_zip(tmp_path / "new.zip", date(2099, 1, 1))) == made[:1]


@pytest.mark.usefixtures("populated_databases")
def test_only_old_backups_are_deleted_and_only_after_a_successful_backup(tmp_path: Path) -> None:
    gongyue("backup", tmp_path / "first.zip")
    today = backup_date(tmp_path / "first.zip")
    assert today is not None
    for name, entry, days in (
        ("old", REVISIONS, 30),
        ("young", REVISIONS, 28),
        ("photos", "a", 99),
    ):
        a_zip(tmp_path / f"{name}.zip", today - timedelta(days), entry)
    failed = CliRunner().invoke(app, ["backup", str(tmp_path / "first.zip"), "--keep-days", "30"])
    assert failed.exit_code == 1
    assert (tmp_path / "old.zip").exists()
    gongyue("backup", tmp_path / "new.zip", "--keep-days", 30)
    assert {file.stem for file in tmp_path.glob("*.zip")} == {"first", "new", "young", "photos"}


def list_in(folder: Path, list_format: ListFormat[Any] = DELETIONS) -> Path:
    folder.mkdir(exist_ok=True)
    return folder / list_format.file_name


@pytest.mark.parametrize(("list_format", "new_line"), [(DELETIONS, a_line), (REMOVALS, a_removal)])
async def test_new_server_collects_the_lists_of_previous_servers(
    offsite_storage: SftpFolder,
    tmp_path: Path,
    list_format: ListFormat[Any],
    new_line: Callable[[], str],
) -> None:
    lines = [new_line() for _ in range(3)]
    for mark, line in zip(("aaaaaa", "bbbbbb", "aaaaaa"), lines, strict=True):
        add(list_in(tmp_path / mark, list_format), [line])
        for _night in range(2):
            await asyncio.to_thread(lists.send, tmp_path / mark, offsite_storage, mark)
    merged = list_in(tmp_path / "new", list_format)

    await asyncio.to_thread(lists.merge_remote, merged.parent, offsite_storage)

    there = await asyncio.to_thread(offsite_storage.sizes)
    stem = list_format.stem
    assert there.keys() - {".", ".."} == {f"{stem}-aaaaaa-2.jsonl", f"{stem}-bbbbbb-1.jsonl"}
    assert sorted(lines_in(merged)) == lines


async def test_truncated_remote_list_is_read_partially_and_uploaded_again(
    offsite_storage: SftpFolder, tmp_path: Path
) -> None:
    lines = {mark: [a_line(), a_line()] for mark in ("aaaaaa", "bbbbbb")}
    merged = list_in(tmp_path / "new")
    for mark, (whole, cut) in lines.items():
        add(list_in(tmp_path / mark), [whole, cut])
        (tmp_path / "away" / f"deletions-{mark}-2.jsonl").write_text(f"{whole}\n{cut[:30]}")
    with pytest.raises(Stop, match="line 2 of deletions-"):
        await asyncio.to_thread(lists.merge_remote, merged.parent, offsite_storage)
    assert sorted(lines_in(merged)) == [whole for whole, _ in lines.values()]
    for mark in lines:
        await asyncio.to_thread(lists.send, tmp_path / mark, offsite_storage, mark)
    await asyncio.to_thread(lists.merge_remote, merged.parent, offsite_storage)
    assert len(DELETIONS.read(merged)) == 4


async def test_offsite_storage_supports_the_home_folder_and_gbk_file_names(
    offsite_storage: SftpFolder, tmp_path: Path
) -> None:
    home, offsite_storage = tmp_path / "away", replace(offsite_storage, folder="~/backups")
    await asyncio.to_thread(offsite_storage.verify_access)
    assert [one.name for one in home.iterdir()] == ["backups"]
    (home / "backups" / os.fsdecode("说明.txt".encode("gbk"))).touch()
    await asyncio.to_thread(offsite_storage.verify_access)
    (home / "~/backups").mkdir(parents=True)
    (home / "~/backups/earlier").touch()
    assert "earlier" in await asyncio.to_thread(offsite_storage.sizes), (
        "the folder of an earlier release"
    )
