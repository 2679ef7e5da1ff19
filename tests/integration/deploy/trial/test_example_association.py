"""The example association of ``gongyue up --demo``, tested through its pages and commands."""

import asyncio
import json
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from datetime import datetime, timedelta
from html import unescape
from io import BytesIO
from pathlib import Path

import httpx
import pytest
from lxml import html
from markupsafe import Markup
from pypdf import PdfReader

from deploy.trial.provider import PEOPLE
from deploy.trial.suite import open_data_folder
from tests.support.deployment.example import command, copy_example, remove_postgres_files, running
from tests.support.deployment.sql import execute
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import main_of

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]

DOWNTIME = timedelta(days=31)
COMPLAINT = "Complaints about the association that await your reply: 1"
TASKS = {
    "member-a": ("Cast your vote Tell users", "Confirm receipt", "抓取我方商品数据"),
    "member-b": ("Confirm receipt", "抓取我方商品数据"),
    "applicant": ("Sign to join Yunchuan Zhiyu",),
    "secretary": ("Answer a member",),
    "secretary-2": ("Answer a member",),
    "registrar": ("Yunchuan Qingchou",),
    "registrar-2": ("needs a second registrar’s approval",),
    "ballot_officer": ("Voting is open",),
    "case_officer": (
        "Review a complaint Yunchuan Zhuyin",
        "Print and post: Notice of investigation Yunchuan",
    ),
    "case_officer-2": ("Publish the result",),
    "case_officer-3": ("Review a complaint Yunchuan Zhuyin",),
    "mediator": ("Yunchuan Chengxi", "Yunchuan Songyu"),
    "authority": (COMPLAINT,),
    "operator": ("There is no backup yet",),
}


@pytest.fixture
def data(tmp_path: Path) -> Iterator[Path]:
    yield tmp_path
    remove_postgres_files(tmp_path)


def error_from_fresh(data: Path) -> str:
    ended = subprocess.run(
        command(data, "--port", "0", "--fresh"), capture_output=True, text=True, check=False
    )
    assert ended.returncode == 1
    return ended.stderr


def text_of(page: httpx.Response) -> str:
    return Markup(main_of(page.raise_for_status())).striptags()


def now_in(visitor: httpx.Client) -> datetime:
    return datetime.fromisoformat(visitor.get("/v1/test-clock").json()["now"])


def simulate_downtime(data: Path) -> None:
    """Simulate a month of downtime: backdate the last-opened timestamp and advance the procedure clock."""
    mark = data / "postgres" / "pgdata" / "gongyue-example.json"
    kept = json.loads(mark.read_text())
    mark.write_text(json.dumps({**kept, "open_at": kept["open_at"] - DOWNTIME.total_seconds()}))
    later = f"UPDATE test_clock SET advance = advance + interval '{DOWNTIME.days} days'"
    with open_data_folder(data) as services:
        for service in services:
            asyncio.run(execute(service.settings.database_url.get_secret_value(), later))


def assert_every_user_has_a_task(visitor: httpx.Client) -> None:
    assert TASKS.keys() == {hint for hint, _, _ in PEOPLE}
    for hint, _, name in PEOPLE:
        home = visitor.get("/sign-in", params={"login_hint": hint, "to": "/en/"}).text
        assert re.findall(r'aria-current="true">([^<]+)', home) == [name]
        heading = "<h2>Ballots" if hint == "ballot_officer" else "<h2>To do"
        waiting = home.partition(heading)[2].partition("</section>")[0]
        for task in TASKS[hint]:
            assert task in Markup(waiting).striptags(), (hint, waiting)
        for link in re.findall(r'href="([^"]+)"', waiting):
            visitor.get(unescape(link)).raise_for_status()


def assert_home_page_has_demo_links(visitor: httpx.Client) -> None:
    for language in ("zh", "en"):
        visitor.cookies.clear()
        home = visitor.get(f"/{language}").text
        links = re.findall(r'href="(/\w+/try/\w+)"', home)
        assert links == [f"/{language}/try/{name}" for name in ("vote", "application", "recount")]
        for link, task in zip(links, ('value="for"', "/approval", "gongyue verify"), strict=True):
            visitor.cookies.clear()
            page = visitor.get(link)
            assert page.url.path.startswith(f"/{language}/")
            assert task in main_of(page)
    joined = re.findall(r"Joined (\d+ \w+ \d+)", home)
    days = [time.strptime(day, "%d %B %Y") for day in joined]
    assert len(days) == 5
    assert days == sorted(days, reverse=True)


def assert_summary_is_named_outside_the_title(visitor: httpx.Client) -> None:
    visitor.cookies.clear()
    for path in ("/en/", "/en/convention"):
        page = visitor.get(path)
        assert "(summary" not in page.text
        assert "is a summary, not the official text" in text_of(page)


def assert_one_vote_decides_the_ballot(visitor: httpx.Client) -> None:
    ballot = visitor.get("/en/try/vote")
    assert "Yunchuan Chengxi" in text_of(visitor.get("/en/mandates"))
    vote = HtmlForm(ballot).request({"choice": "for"})
    assert 'action="/en/try/close"' in visitor.post(**vote).text
    foreign = visitor.post("/en/try/close", headers={"Sec-Fetch-Site": "cross-site"})
    assert foreign.status_code == 403
    for _ in range(2):
        assert "40 of 60 in favour, 40 needed" in text_of(visitor.post("/en/try/close"))


def assert_recount_commands_work(visitor: httpx.Client, folder: Path) -> None:
    """Run the page's commands as written: the record is valid, and the changed one is not."""
    page = html.fromstring(visitor.get("/en/try/recount").text)
    commands = page.xpath("//aside//code[following-sibling::button[@data-copy]]/text()")
    (folder / ".venv").symlink_to(sys.prefix)

    results = [
        subprocess.run(["sh", "-c", line], cwd=folder, capture_output=True, text=True, check=False)
        for line in commands
    ]

    assert [result.returncode for result in results] == [0, 0, 0, 1]
    assert "NOT VALID" in results[-1].stdout
    assert page.xpath("//*[contains(@class, 'count-panel')]/following::aside//code")


def assert_application_has_a_document(visitor: httpx.Client) -> None:
    page = visitor.get("/en/try/application")
    (link,) = re.findall(r'href="([^"]+/documents/[^"]+)"', main_of(page))

    (licence,) = PdfReader(BytesIO(visitor.get(unescape(link)).content)).pages
    assert "SPECIMEN" in licence.extract_text()
    assert "云川青畴" in licence.extract_text()
    assert "Try this: You are the registrar" in text_of(page)
    assert "dev:" not in text_of(page)


def assert_bar_advances_the_clock_once(visitor: httpx.Client) -> None:
    before = now_in(visitor)
    (form,) = html.fromstring(visitor.get("/en/members").text).xpath("//nav//form")
    fields = dict(form.form_values()) | {"days": "7"}

    pages = [visitor.post(form.action, data=fields) for _ in range(2)]

    assert [page.url.path for page in pages] == ["/en/members"] * 2
    assert timedelta(days=7) <= now_in(visitor) - before < timedelta(days=8)
    assert visitor.post(form.action, data=fields | {"days": "400"}).status_code == 400


def test_demo_users_have_tasks_and_the_links_of_the_home_page_work(
    data: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    copy_example(data, tmp_path_factory)
    simulate_downtime(data)
    with running(data, "--demo") as visitor:
        assert visitor.get("/v1/days-off").json()["is_observed"]
        assert_every_user_has_a_task(visitor)
        assert_home_page_has_demo_links(visitor)
        assert_summary_is_named_outside_the_title(visitor)
        assert_recount_commands_work(visitor, tmp_path_factory.mktemp("terminal"))
        assert_application_has_a_document(visitor)
        authority = {"login_hint": "authority", "to": "/en/oversight-reports"}
        (key,) = re.findall(r"\.gongyue/([\w/.]+)", visitor.get("/sign-in", params=authority).text)
        assert (data / key).exists()
        assert_one_vote_decides_the_ballot(visitor)
        assert_bar_advances_the_clock_once(visitor)


@pytest.mark.deploy
def test_fresh_refuses_a_folder_in_use(
    data: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    copy_example(data, tmp_path_factory)

    with running(data, "--demo"):
        assert "is in use by process" in error_from_fresh(data)


@pytest.mark.deploy
def test_the_clock_of_a_killed_demo_is_paused_so_that_its_tasks_stay_open(
    data: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    copy_example(data, tmp_path_factory)
    with running(data, "--demo", is_killed=True) as visitor:
        before = now_in(visitor)

    simulate_downtime(data)

    with running(data, "--demo") as visitor:
        assert before < now_in(visitor) < before + timedelta(minutes=10)
        assert_every_user_has_a_task(visitor)
        assert_one_vote_decides_the_ballot(visitor)


@pytest.mark.deploy
def test_fresh_brings_back_the_tasks_of_a_used_demo(
    data: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    copy_example(data, tmp_path_factory)
    with running(data, "--demo") as visitor:
        assert_one_vote_decides_the_ballot(visitor)  # completes the tasks of the ballot

    with running(data, "--fresh") as visitor:
        assert_every_user_has_a_task(visitor)


@pytest.mark.deploy
def test_without_demo_the_example_becomes_real_data_that_fresh_does_not_delete(
    data: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    """Users may now enter real data, so the clock is not paused and the demo's links are gone."""
    copy_example(data, tmp_path_factory)
    with running(data, "--demo") as visitor:
        before = now_in(visitor)
    simulate_downtime(data)

    with running(data) as visitor:
        assert now_in(visitor) > before + DOWNTIME
        assert "Try this" not in visitor.get("/en/").text
        assert "try/advance" not in visitor.get("/en/").text

    assert "Nothing was deleted" in error_from_fresh(data)


@pytest.mark.deploy
def test_real_data_without_members_is_untouched_by_demo_and_fresh(data: Path) -> None:
    with running(data) as visitor:
        visitor.post("/v1/oversight-reports", json={"text": "未回避"}).raise_for_status()
    assert "Nothing was deleted" in error_from_fresh(data)
    with running(data, "--demo") as visitor:
        assert visitor.get("/v1/register").json()["members_count"] == 0
        assert visitor.get("/en/try/vote").url.path == "/en/"
        visitor.post("/en/try/close")
        home = visitor.get("/sign-in", params={"login_hint": "authority", "to": "/en/"})
        assert COMPLAINT in text_of(home)
