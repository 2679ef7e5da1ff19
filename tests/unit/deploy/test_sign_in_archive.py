"""``gongyue backup-sign-in`` and ``restore-sign-in`` copy the sign-in keys, and overwrite none by accident."""

import tarfile
from io import BytesIO

import pytest
from typer.testing import CliRunner

from deploy.backups.sign_in import pack
from deploy.cli import app


def keys_in(folder, **files):
    for name, content in {"issuer.json": "key", **files}.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(content)
    return folder


def contents(folder):
    return {str(f.relative_to(folder)): f.read_text() for f in folder.rglob("*") if f.is_file()}


def run(command, folder, *options, input=None):
    arguments = [command, "--key-file", str(folder / "issuer.json"), *options]
    return CliRunner().invoke(app, arguments, input=input)


def test_keys_and_authenticator_apps_are_restored_for_the_owner_only(tmp_path):
    old, new = keys_in(tmp_path / "old", **{"officers/li": "app"}), tmp_path / "new" / "keys"
    saved = run("backup-sign-in", old).stdout_bytes
    assert run("restore-sign-in", new, input=saved).exit_code == 0
    assert contents(new) == contents(old)
    assert {f.stat().st_mode & 0o777 for f in new.rglob("*") if f.is_file()} == {0o600}


def test_existing_keys_are_replaced_only_on_request(tmp_path):
    saved = pack(keys_in(tmp_path / "old"))
    used = keys_in(tmp_path / "used", **{"issuer.json": "other", "officers/wang": "app"})
    before = contents(used)
    assert "--replace" in run("restore-sign-in", used, input=saved).output
    assert contents(used) == before
    assert run("restore-sign-in", used, "--replace", input=saved).exit_code == 0
    assert contents(used) == {"issuer.json": "key"}


@pytest.mark.parametrize("kind", ["empty", "text", "no key"])
def test_another_file_changes_nothing(tmp_path, kind):
    used, empty = keys_in(tmp_path / "used"), tmp_path / "empty"
    empty.mkdir()
    given = {"empty": b"", "text": b"error: no such pod", "no key": pack(empty)}[kind]
    result = run("restore-sign-in", used, "--replace", input=given)
    assert (result.exit_code, contents(used)) == (1, {"issuer.json": "key"})


@pytest.mark.parametrize("name", ["photos/notes.txt", "keys/../notes.txt"])
def test_a_file_outside_the_archives_key_folder_is_not_restored(tmp_path, name):
    key, saved, new = keys_in(tmp_path / "old") / "issuer.json", BytesIO(), tmp_path / "new"
    with tarfile.open(fileobj=saved, mode="w") as tar:
        tar.add(key, "keys/issuer.json")
        tar.add(key, name)

    run("restore-sign-in", new / "keys", input=saved.getvalue())

    assert contents(new) == {"keys/issuer.json": "key"}


def test_a_link_in_the_archive_is_not_restored(tmp_path):
    old, new = keys_in(tmp_path / "old"), tmp_path / "new"
    (old / "link").symlink_to("issuer.json")

    run("restore-sign-in", new, input=pack(old))

    assert contents(new) == {"issuer.json": "key"}


def test_a_missing_key_is_not_saved_as_an_empty_archive(tmp_path):
    assert run("backup-sign-in", tmp_path).exit_code == 1
