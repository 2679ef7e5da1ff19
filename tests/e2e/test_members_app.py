"""The TypeScript of `/docs/members-app` compiles and works as written."""

import asyncio
import json
import re
from html import unescape

import pytest
import pytest_asyncio

from tests.support.deployment.documented_commands import in_shell
from tests.support.deployment.topologies import embedded
from tests.support.eventually import eventually
from tests.support.node import FOLDER, node_with
from tests.support.pages.paperwork import RESPONDENT, Paperwork
from tests.support.scenarios.proposals import NOTICE_DAYS, PROPOSAL

pytestmark = [pytest.mark.asyncio(loop_scope="module"), pytest.mark.timeout(600)]

EVERY_KIND = (
    "是否参加：参加/不参加\n议题（可多选）：甲/乙\n人数：数字\n金额：小数\n盖章件：文件\n每人\n姓名"
)
OTHER_CALLS = """
const idOf = (url: string) => url.split("/").pop()!;
const caseId = (await tasks(mandate)).map((task) => idOf(task.url)).find((id) => id.startsWith("cas_"))!;
const { docket } = await openCase(caseId);
await respond(caseId, "我单位已取得许可。");
await vote((await ballots()).items[0].id, "against");

const waiting = (await inbox(true)).items;
const slip = await openNotice(waiting.find((notice) => notice.is_reply_owed)!.id);
const stamped = await uploadReplyFile(slip.id, new File(["盖章"], "回执.pdf"));
await reply(slip, [
  { 是否参加: "参加", "议题（可多选）": ["甲", "乙"], 人数: 2, 金额: "-356.8", 盖章件: stamped.id, 姓名: "王敏" },
  { 姓名: "李强" },
]);
const stale = await reply(slip, [{ 是否参加: "不参加" }]).catch((error) => error.cause.status);

const news = [await hasNews()];
while (await hasNews()); // the notices of the calls above are still arriving
await acknowledge(waiting.find((notice) => !notice.is_reply_owed)!.id);
news.push(await hasNews());
console.log(JSON.stringify({ actions: docket.map((entry) => entry.action), slip: slip.id, stale, news }));
"""
"""Calls the functions that the page's own example does not."""


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def work(postgres):
    async with embedded(postgres) as suite:
        yield await Paperwork.start(suite)


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def blocks(work):
    """The page's code, by id."""
    page = (await work.suite.http.get("/docs/members-app")).text
    found = re.findall(r'<pre id="(.+?)".*?<code>(.*?)</code>', page, re.DOTALL)
    return {id: unescape(re.sub("</?span.*?>", "", code)) + "\n" for id, code in found}


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def case(work):
    """A case against the app's member, which also has an open ballot and three circulars to answer."""
    await work.secretary.post("/v1/proposals", PROPOSAL, 201)
    await work.scenario.advance_days(NOTICE_DAYS)
    await work.circular(reply_slip=None, acknowledgement_required=True)
    await work.circular(reply_slip=EVERY_KIND)
    await work.circular()
    return await work.served_case()


@pytest.fixture(scope="module")
def member(work):
    return work.scenario.unit(RESPONDENT)


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def printed(work, blocks, case, member, tmp_path_factory):
    """The lines that the app prints. It is compiled with the code for browsers too."""

    async def has_circulars():
        return len(await member.list_all("/v1/inbox?outstanding=true")) == 3

    await eventually(has_circulars)
    folder = tmp_path_factory.mktemp("app")
    app = "".join(code for id, code in blocks.items() if id.startswith("app-"))
    (folder / "app.mts").write_text(app + OTHER_CALLS)
    (folder / "browser.mts").write_text(app.replace(blocks["app-token"], blocks["person"]))

    _token, install, *commands = blocks["commands"].splitlines()
    await asyncio.to_thread(node_with, *install.split()[2:], "oidc-client-ts@3.5.0")
    (folder / "node_modules").symlink_to(FOLDER / "node_modules")
    script = "\n".join(commands).replace("app.mts", "app.mts browser.mts")
    token = work.suite.issuer.token(sub=f"dev:{work.scenario.units[RESPONDENT]}")
    return (await asyncio.to_thread(in_shell, folder, script, TOKEN=token)).splitlines()


@pytest.fixture
def results(printed):
    return json.loads(printed[-1])


@pytest.mark.usefixtures("printed")
async def test_the_app_answers_every_circular(member):
    assert await member.list_all("/v1/inbox?outstanding=true") == []


async def test_the_app_answers_each_kind_of_question(member, results):
    reply = (await member.get(f"/v1/inbox/{results['slip']}"))["reply"]

    (file,) = reply["files"]
    first = {"是否参加": "参加", "议题（可多选）": "甲\n乙", "人数": 2, "金额": "-356.8"}
    assert reply["answers"] == [first | {"盖章件": file["id"], "姓名": "王敏"}, {"姓名": "李强"}]
    assert (file["title"], file["size"]) == ("回执.pdf", len("盖章".encode()))


async def test_the_app_does_not_overwrite_a_reply_that_it_has_not_seen(results):
    assert results["stale"] == 412


async def test_the_app_files_a_report_with_the_bytes_of_its_file(member, printed):
    (filing,) = await member.list_all(f"{printed[-2]}/docket")

    (document,) = filing["documents"]
    stored = await member.request("GET", f"/v1/documents/{document['id']}")
    assert (document["title"], stored.content) == ("证据.txt", "证据".encode())


async def test_the_app_finds_a_case_in_its_tasks_reads_it_and_responds(work, member, case, results):
    docket = await work.scenario.docket(member, case)

    assert "service" in results["actions"]
    assert docket[-1]["text"] == "我单位已取得许可。"


@pytest.mark.usefixtures("printed")
async def test_the_app_votes(member):
    (ballot,) = await member.list_all("/v1/proposals?status=open")

    assert ballot["own_vote"] == "against"


async def test_the_app_notices_a_change_after_an_unchanged_inbox(results):
    assert results["news"] == [True, True]
