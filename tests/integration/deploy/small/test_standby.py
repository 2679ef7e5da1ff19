"""What ``gongyue-server`` does on standby, and when another server answers at its address."""

import asyncio

import pytest
from starlette.responses import Response

from deploy.small import backups, checks, settings, standby
from deploy.small.server_id import HEADER, fetch_server_id, new_server_id
from deploy.small.system import Stop
from tests.support.deployment.offsite_storage import offsite_storage
from tests.support.deployment.standby import ANOTHER_SERVER, serving

__all__ = ["offsite_storage"]

OVERDUE = "✗ background parts: timer proposals of amendments should have done something"


@pytest.fixture(autouse=True)
def marker(tmp_path, monkeypatch):
    monkeypatch.setattr(standby, "MARKER", tmp_path / "standby")
    return standby.MARKER


async def test_a_server_on_standby_uploads_nothing(marker, offsite_storage, tmp_path):
    marker.touch()

    with pytest.raises(Stop, match="on standby"):
        await asyncio.to_thread(offsite_storage.put, marker)

    assert list((tmp_path / "away").iterdir()) == []


async def test_a_server_on_standby_deletes_no_backup(marker, offsite_storage, tmp_path):
    (tmp_path / "away/backup").touch()
    marker.touch()

    with pytest.raises(Stop, match="on standby"):
        await asyncio.to_thread(offsite_storage.delete, "backup")

    assert (tmp_path / "away/backup").exists()


async def test_a_server_on_standby_says_where_its_backup_is(
    marker, offsite_storage, tmp_path, monkeypatch
):
    """After the host name has moved, this file is the only one with the last entries."""
    monkeypatch.setattr(settings, "SERVER_ENV_FILE", tmp_path / "server")
    settings.write(offsite_storage.settings(), settings.SERVER_ENV_FILE)
    marker.touch()

    with pytest.raises(Stop, match=r"last\.zip(?s:.*)on standby"):
        backups.send(tmp_path / "last.zip")


async def test_a_server_on_standby_can_download_a_backup(marker, offsite_storage, tmp_path):
    (tmp_path / "away/backup").write_text("data")
    marker.touch()

    await asyncio.to_thread(offsite_storage.verify_access)
    await asyncio.to_thread(offsite_storage.get, "backup", tmp_path / "copy")

    assert (tmp_path / "copy").read_text() == "data"


@pytest.fixture
def new_lists(tmp_path, monkeypatch):
    """A folder with the list that a backup has just written. The server has no lists yet."""
    monkeypatch.setattr(backups, "BACKUPS", tmp_path)
    folder = tmp_path / "unfinished"
    folder.mkdir()
    (folder / "removals.jsonl").write_text("{}\n")
    return folder


def test_a_backup_lists_the_removals(new_lists):
    backups.extend_lists(new_lists, was_in_use=False)

    assert (backups.BACKUPS / "removals.jsonl").read_text() == "{}\n"


def test_removals_that_were_tried_on_standby_are_not_listed(marker, new_lists):
    marker.touch()

    backups.extend_lists(new_lists, was_in_use=False)

    assert not (backups.BACKUPS / "removals.jsonl").exists()


def test_removals_on_standby_are_listed_if_the_server_was_in_use(marker, new_lists):
    marker.touch()

    backups.extend_lists(new_lists, was_in_use=True)

    assert (backups.BACKUPS / "removals.jsonl").read_text() == "{}\n"


@pytest.mark.parametrize(
    ("name", "is_own"),
    [
        ("gongyue-2026-10-13-023000-{mark}.zip.age", True),
        ("before-going-back-2026-10-13-023000-{mark}.zip", True),
        ("gongyue-2026-10-13-023000-{mark} (1).zip", True),
        ("gongyue-2026-10-13-023000-aaaaaa.zip.age", False),
        ("backup.zip", False),
    ],
)
def test_only_a_backup_with_the_servers_mark_is_its_own(name, is_own, tmp_path, monkeypatch):
    monkeypatch.setattr(settings, "SERVER_ENV_FILE", tmp_path / "server")
    settings.write({"SERVER_ID": "1"}, settings.SERVER_ENV_FILE)

    assert backups.is_own(name.format(mark=backups.server_mark())) is is_own


def test_the_standby_begins_before_another_servers_data_is_in_place():
    with standby.entering():
        assert standby.is_on()

    assert standby.is_on()


@pytest.mark.parametrize("was_on", [False, True])
def test_a_failed_restore_leaves_the_standby_as_it_was(marker, was_on):
    if was_on:
        marker.touch()

    with pytest.raises(Stop), standby.entering():
        raise Stop("失败", "failed")

    assert standby.is_on() is was_on


@pytest.fixture
async def own_url(monkeypatch):
    own_server = Response(status_code=204, headers={HEADER: new_server_id()})
    async with serving(own_server, lifespan="off") as url:
        monkeypatch.setattr(standby, "LOCAL_URL", url)
        yield url


async def test_an_address_that_leads_to_another_server_is_refused(own_url):
    async with serving(ANOTHER_SERVER, lifespan="off") as url:
        with pytest.raises(Stop, match="leads to another server"):
            await asyncio.to_thread(standby.require_own_address, url)


async def test_an_address_that_leads_here_is_accepted(own_url):
    await asyncio.to_thread(standby.require_own_address, own_url)


async def test_an_address_that_refuses_connections_is_accepted(own_url):
    async with serving(ANOTHER_SERVER, lifespan="off") as url:
        pass

    await asyncio.to_thread(standby.require_own_address, url)


@pytest.mark.parametrize("location", ["https://xn--/", "mailto:office"])
async def test_a_site_that_redirects_to_an_invalid_url_has_no_id(location):
    redirect = Response(status_code=302, headers={"Location": location})
    async with serving(redirect, lifespan="off") as url:
        assert await fetch_server_id(url) is None


def test_overdue_tasks_are_no_problem_on_standby(marker):
    marker.touch()

    assert list(checks.problems_in(f"✓ settings: complete\n{OVERDUE}", "")) == []


def test_overdue_tasks_are_a_problem_otherwise():
    (problem,) = checks.problems_in(OVERDUE, "")

    assert OVERDUE in str(problem)


def test_other_findings_are_reported_on_standby(marker):
    marker.touch()

    (problem,) = checks.problems_in(f"{OVERDUE}\n✗ mail server: 535 Login failed", "")

    assert "535 Login failed" in str(problem)
    assert OVERDUE not in str(problem)
