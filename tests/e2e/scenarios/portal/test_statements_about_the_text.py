"""Pages and notices about amendments, interpretations and recounts say what is true."""

import json
import subprocess
import sys
from datetime import date, timedelta

import pytest
import pytest_asyncio
from lxml import html

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.pages.case_banner import in_words
from tests.support.pages.paperwork import REPORTER, RESPONDENT, Paperwork
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.postgres import raw_connection

pytestmark = pytest.mark.asyncio(loop_scope="module")


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def work(suite):
    return await Paperwork.start(suite)


def member(work, place=REPORTER):
    return PortalClient.of_unit(work.suite, work.scenario.units[place])


def publisher(work):
    return PortalClient(work.suite, "publisher", Role.SECRETARY)


async def in_days(work, days):
    today = date.fromisoformat((await work.secretary.get("/v1/register"))["as_of"])
    return str(today + timedelta(days=days))


async def notices_of(work, kind, count):
    """Wait until a member has at least ``count`` notices of a kind, and return them."""

    async def received():
        notices = await work.scenario.inbox(REPORTER, kind)
        return len(notices) >= count and notices

    reader = work.scenario.unit(REPORTER)
    return [await reader.get(path_of(notice)) for notice in await eventually(received)]


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def ballots(work):
    """Three adopted proposals, of which the scheduled one and then the winner of a conflict have been published.

    ``waiting_page`` is the page of the loser before that.
    """

    async def propose(provision, title, **fields):
        change = {"kind": "replace", "id": provision, "texts": {"zh": f"{title}的条文。"}}
        body = {"base_version": 1, "changes": [change], "title": {"zh": title}}
        return await work.secretary.post(
            "/v1/proposals", body | {"reasons": {"zh": "更为清楚。"}} | fields, 201
        )

    proposals = {
        "scheduled": await propose("art_5", "远期案", in_force_on=await in_days(work, 200)),
        "winner": await propose("art_6", "胜出案"),
        "loser": await propose("art_6", "落选案"),
    }
    await work.adopt_unanimously(*proposals.values())

    waiting_page = await publisher(work).text(page_of(proposals["loser"]))
    for name in ("scheduled", "winner"):
        await publisher(work).complete(f"{page_of(proposals[name])}/promulgation")
    return proposals | {"waiting_page": waiting_page}


async def test_the_loser_of_a_conflict_is_shown_as_waiting(ballots):
    assert "Publish the" not in ballots["waiting_page"]
    assert "It waits for a conflicting proposal" in ballots["waiting_page"]


async def test_the_page_of_a_superseded_proposal_names_the_winner(work, ballots):
    assert "胜出案" in await member(work).text(page_of(ballots["loser"]))


async def test_the_notice_about_a_superseded_proposal_names_the_winner(work, ballots):
    (notice,) = await notices_of(work, "amendments.proposal.ended", 1)

    assert "“胜出案”" in notice["body"]["zh"]


@pytest.mark.usefixtures("ballots")
async def test_a_republished_amendment_is_logged_but_not_announced_again(work):
    async def is_logged():
        await work.scenario.advance_days(1)
        return (await work.secretary.request("GET", "/v1/log/proof?name=convention/4")).is_success

    await eventually(is_logged)

    notices = await notices_of(work, "amendments.convention.promulgated", 2)
    assert sorted(notice["title"]["en"] for notice in notices) == [
        "Convention amended: version 2",
        "Convention amended: version 3",
    ]


@pytest.mark.usefixtures("ballots")
async def test_the_cases_service_learns_of_a_republished_amendment(postgres):
    """Otherwise it would judge later conduct by the article's former wording."""

    async def changed_in_the_republished_version():
        async with raw_connection(postgres.server.url("cases", "cases")) as db:
            return await db.fetchval("SELECT changed FROM convention_versions WHERE number = 4")

    assert await eventually(changed_in_the_republished_version, within=10) == ["art_5"]


@pytest.mark.usefixtures("ballots")
async def test_the_notice_about_an_amendment_has_one_effective_date(work):
    for notice in await notices_of(work, "amendments.convention.promulgated", 2):
        assert "生效" not in notice["body"]["zh"]


@pytest.mark.usefixtures("ballots")
async def test_the_notice_of_a_result_prints_no_api_path(work):
    for notice in await notices_of(work, "amendments.proposal.decided", 3):
        assert "/v1/" not in json.dumps(notice["body"])


async def test_the_commands_of_a_ballots_page_work_with_the_files_that_it_offers(
    work, ballots, tmp_path
):
    reader = member(work)
    page = html.fromstring(await reader.html(page_of(ballots["winner"])))
    for link in page.xpath("//a[@download]"):
        name = link.get("download") or link.get("href").rpartition("/")[2]
        (tmp_path / name).write_bytes(await reader.download(link.get("href")))

    reports = []
    for command in page.xpath("//code[contains(@class, 'command-line')]/text()"):
        program, *arguments = command.split()
        assert program == "python3"
        run = [sys.executable, "-I", *arguments]
        reports.append(subprocess.check_output(run, cwd=tmp_path, text=True))  # noqa: ASYNC221

    with_receipt, with_seal = reports
    assert "Receipt 1 was counted: for" in with_receipt
    assert "was not checked" not in with_seal


async def test_a_downloaded_receipt_does_not_claim_that_it_counts(work, ballots):
    """A colleague can change the vote after the download."""
    receipt = await member(work).download(f"/en{page_of(ballots['winner'])}/receipt.json")

    assert "counts" not in json.loads(receipt)


async def test_the_plain_text_download_says_that_it_is_for_importing(work):
    assert "plain text, for importing again" in await member(work).text("/convention")


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def interpretations(work):
    """The pages of two interpretations of Art. 8, and the last day of the first, which the second replaces."""

    async def issue(query, text, day=""):
        fields = {"provision_id": "art_8", "text_zh": text, "reasons_zh": "统一理解。"}
        path = f"/interpretations/new{query}"
        sent = await publisher(work).submit(path, fields | {"effective_on": day})
        return sent.headers["location"].rpartition("/")[2]

    first = await issue("", "农药包括草甘膦。")
    await issue(f"?supersedes={first}", "农药包括各类除草剂。", await in_days(work, 300))
    return f"/interpretations/{first}", in_words(await in_days(work, 299))


async def test_an_interpretation_is_not_shown_as_replaced_while_it_applies(work, interpretations):
    first, last_day = interpretations

    for path in (first, "/interpretations", "/convention"):
        text = await member(work).text(path)
        assert "Replaced" not in text
        assert f"to {last_day}" in text


async def test_a_case_shows_the_interpretations_of_its_provision_with_their_days(
    work, interpretations
):
    _, last_day = interpretations
    case = await work.served_case()

    text = await member(work, RESPONDENT).text(page_of(case))

    assert f"to {last_day} 农药包括草甘膦。" in text
    assert "农药包括各类除草剂。" in text


async def test_the_search_finds_a_word_in_an_interpretation(work, interpretations):
    first, _ = interpretations

    assert first in await PortalClient(work.suite).html("/search?q=草甘膦")
