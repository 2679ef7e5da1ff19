"""Reply slips keep the stored form of release 4706886b, and today's code reads what that release stored."""

import json
from dataclasses import dataclass
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.caller import Caller
from shared.kernel.actor import Role
from tests.e2e.released.programs import api_of_release
from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.deployment.commands import python_in
from tests.support.notifications.circulars import a_circular
from tests.support.notifications.fixtures import office, service
from tests.support.suite import issuer

__all__ = ["office", "service"]

pytestmark = [pytest.mark.soak, pytest.mark.asyncio(loop_scope="session")]

RELEASE = "4706886b"
SUMS_AND_WORKBOOK = """
import json, sys, zoneinfo
from services.portal.replies import sums_of, workbook_of
from services.portal.words import Words

replies = json.loads(sys.argv[1])
assert workbook_of(replies, Words("zh", zoneinfo.ZoneInfo("Asia/Shanghai")))
print(json.dumps(dict(sums_of(replies))))
"""


@dataclass(frozen=True)
class MultipleChoice:
    """A question that ``first`` has answered in today's code, and ``second`` after a rollback."""

    form: ReplyForm
    first: str
    second: str
    replies_in_the_release: Any


@pytest_asyncio.fixture(loop_scope="session")
async def multiple(office, service, code_of):
    first, second = await office.add_member(), await office.add_member()
    form = await ReplyForm.issue(office, "论坛：□数据/算法 □安全（可多选）")
    await form.reply(first, {"论坛": ["数据/算法", "安全"]})

    async with api_of_release(service, code_of(RELEASE)) as http:
        secretary = Caller(http, issuer.token(sub="secretary", roles=[Role.SECRETARY]))
        member = Caller(http, issuer.token(sub=f"rep of {second}"), second)
        reply = {"answers": [{"论坛": "安全"}]}
        await member.request("PUT", f"/v1/inbox/{form.notice_id}/reply", reply, expect=200)
        replies = await secretary.get(f"{form.path}/replies")
    return MultipleChoice(form, first, second, replies)


async def test_the_release_reads_a_multiple_choice_as_one_string(multiple, code_of):
    """A limitation of the release: it knows only single choices, so its totals omit a reply with two options."""
    first, second, replies = multiple.first, multiple.second, multiple.replies_in_the_release

    status, output = await python_in(code_of(RELEASE), "-c", SUMS_AND_WORKBOOK, json.dumps(replies))

    assert status == 0, output
    assert json.loads(output) == {"论坛": "数据/算法 0 · 安全 1"}
    answers = {one["member_id"]: one["reply"]["answers"] for one in replies["items"]}
    assert answers == {first: [{"论坛": "数据/算法\n安全"}], second: [{"论坛": "安全"}]}


async def test_todays_totals_count_the_replies_of_both_versions(office, multiple):
    (total,) = (await office.secretary.get(f"{multiple.form.path}/reply-totals"))["questions"]

    assert [one["count"] for one in total["options"]] == [1, 2]


async def test_a_correction_keeps_the_reply_to_a_question_that_the_release_misread(
    office, service, code_of
):
    """The release cut the label at the colon in "9：00". A correction keeps that label, and so the member's reply."""
    first = await office.add_member()
    async with api_of_release(service, code_of(RELEASE)) as http:
        secretary = Caller(http, issuer.token(sub="secretary", roles=[Role.SECRETARY]))
        body = a_circular(reply_slip="上午9：00是否到场：是/否")
        issued = await secretary.act(await secretary.post("/v1/circulars", body, 201), "issue")
    misread = await ReplyForm.of(office, issued)
    await misread.reply(first, {"上午9": "否"})

    draft = await office.act(issued, "/correction", expect=201)
    correction = await ReplyForm.of(office, await office.act(draft, "/issue"))

    notice = await office.as_member(first).get(f"/v1/inbox/{correction.notice_id}")
    assert notice["reply"]["answers"] == [{"上午9": "否"}]
    assert notice["body"]["zh"].endswith("请填写回执：上午9")
