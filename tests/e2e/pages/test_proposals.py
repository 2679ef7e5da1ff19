"""Drafts, proposals and ballots, on the pages."""

from datetime import timedelta

import pytest

from services.portal.views.proposals import ROUTERS
from shared.kernel.actor import Role
from tests.e2e.pages.checkpoints import sign_checkpoint
from tests.e2e.pages.coverage import CoveringVisitor, covering
from tests.support.postgres import TestPostgres, raw_connection
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

LEAKS = {
    "title": "信息泄露须在72小时内告知用户",
    "reasons": "近年来用户信息泄露事件多发，及时告知有助于用户减少损失。",
}
DUTY = "发生用户信息泄露的，应当在72小时内告知用户。"
ANNEX = {
    "sector": "Another sector",
    "other_sector": "网络游戏",
    "title": "网络游戏服务自律协议",
    "clauses": "实行用户实名注册。\n公示随机抽取的概率。",
    "reasons": "网络游戏服务需要更具体的行为规范。",
}


async def write_draft(they: CoveringVisitor, provision: str, addition: str, **words: str) -> None:
    await they.open(f"/proposal-drafts/new?provision={provision}")
    present = they.page.document.xpath("//*[@name='changes-0-texts']")[0].value
    await they.do("Save and preview", {**LEAKS, **words, "changes-0-texts": present + addition})


@pytest.mark.timeout(900)
async def test_proposals_from_the_draft_to_the_result(
    browser, suite, office, postgres, screenshots
):
    async with (
        association(suite, 15) as others,  # with 21 members, a proposal needs three seconders
        covering(browser, suite, ROUTERS, screenshots) as they,
    ):
        await give_up_drafts(they)
        await second_and_withdraw(they)
        await change_without_a_ballot(they, office)
        await hold_a_ballot(they, office, others)
        await sign_checkpoint(suite, postgres)
        await read_the_result(they)
        await decide_on_held_ballots(they, postgres)


async def give_up_drafts(they: CoveringVisitor) -> None:
    await they.become("secretary")
    await they.open("/proposals")
    await they.do("Propose an annex", ANNEX)
    await they.do("Edit the draft", {"reasons": "未成年人保护需要更具体的行为规范。"})
    await they.do("Replace the link")
    await they.do("Delete the draft")

    await they.become("member-a")
    await they.open("/proposal-drafts")
    await they.do("Propose an annex", ANNEX)
    await they.follow("Edit the draft")
    await they.press("Add to the draft", {"provision": "Article 4", "how": "Repeal"})
    await they.press("Add this rule", {"rule": "Majority needed for an amendment"})
    await they.press("Remove from the draft")
    changes = {"changes-1-texts": "须经四分之三以上成员单位同意。", "title": "提高表决比例"}
    share = {"rule_changes-1-numerator": "3", "rule_changes-1-denominator": "4"}
    answers = {
        "rule_changes-0-decision": "No, it stays",
        "rule_changes-1-decision": "Yes, it changes",
    }
    share["rule_changes-1-comparison"] = "At least"
    await they.do("Save and preview", changes | answers | share)
    await they.do("Replace the link")
    draft = they.path
    await they.follow("Edit the draft")
    await they.keep_snapshot("rules")
    await they.become("public")
    await they.open(draft)
    await they.become("member-a")
    await they.open(draft)
    await they.do("Delete the draft")


async def second_and_withdraw(they: CoveringVisitor) -> None:
    await they.become("member-a")
    await write_draft(they, "art_9", "不得默认勾选同意。", title="禁止默认勾选同意")
    await they.do("Submit the proposal")
    proposal = they.path
    await they.become("member-b")
    await they.open(proposal)
    await they.keep_snapshot("gathering")
    await they.do("Second the proposal")
    await they.do("Stop seconding")
    await they.become("member-a")
    await they.open(proposal)
    await they.do("Withdraw the proposal")
    await they.do("Copy into a new draft")
    await they.do("Submit the proposal")


async def change_without_a_ballot(they: CoveringVisitor, office: Scenario) -> None:
    registrar = office.with_role(Role.REGISTRAR)
    minutes = {
        "held_on": str(await they.today()),
        "consenting": "19",
        "minutes": "会员大会审议通过本项修改。签字人：林晓、周明。",
        "signed_copy": "会议纪要.pdf",
    }
    for action, fields in (("Record as a misprint", {}), ("Record as adopted", minutes)):
        await they.become("secretary")
        await write_draft(they, "art_2", "等", title="修改第二条的表述")
        await they.do(action, fields)
        await registrar.approve(await registrar.get(f"/v1{they.path}"))
        await they.become("member-a")
        await they.open("/proposals?status=notice")
        await they.follow("修改第二条的表述")
        proposal = they.path
        await they.keep_snapshot(action)
        await they.do("Object and ask for a ballot")
        await they.sees("Your organization has objected")
        await they.do("Withdraw your objection")
        await they.become("secretary")
        await they.open(proposal)
        await they.do("Withdraw the proposal")


async def hold_a_ballot(they: CoveringVisitor, office: Scenario, others: Scenario) -> None:
    await they.become("secretary")
    await write_draft(they, "art_8", DUTY)
    await they.follow("Submit the proposal")
    await they.keep_snapshot("calling")
    await they.do("Submit and call the ballot")
    ballot = they.path
    await they.suite.advance(16)

    await they.become("ballot_officer")
    await they.open(ballot)
    last_day = str(await they.today() + timedelta(days=40))
    await they.do("Extend the ballot", {"last_day": last_day, "reason": "适逢春节假期。"})
    await they.become("member-a")
    await write_draft(they, "art_8", "应当在24小时内告知用户。", title="缩短告知期限")
    await they.keep_snapshot("conflict")
    await they.open("/proposals")
    await they.keep_snapshot("filled")
    await they.follow(LEAKS["title"])
    await they.keep_snapshot("open")
    await they.do("Against")
    await they.do("For")
    await they.sees("Your organization voted “For”")
    await they.keep_snapshot("voted")
    await they.open(f"{ballot}/vote")
    for place, choice in enumerate(["for"] * 14 + ["abstain"]):
        await others.unit(place).put(f"/v1{ballot}/vote", {"choice": choice})
    await office.unit(3).put(f"/v1{ballot}/vote", {"choice": "against"})
    await they.suite.advance(41)

    await they.become("secretary-2")
    await they.open(ballot)
    await they.sees("Publish the amendment")
    await they.keep_snapshot("adopted")
    await they.do("Publish the amendment")


async def read_the_result(they: CoveringVisitor) -> None:
    await they.become("public")
    await they.open("/proposals?status=promulgated")
    await they.follow(LEAKS["title"])
    await they.sees("Download the proof")
    await they.keep_snapshot("published")


async def decide_on_held_ballots(they: CoveringVisitor, postgres: TestPostgres) -> None:
    ballots = {}
    await they.become("secretary")
    for provision, action in (("art_10", "Confirm the count"), ("art_11", "Withdraw the ballot")):
        await write_draft(they, provision, DUTY)
        await they.follow("Submit the proposal")
        await they.do("Submit and call the ballot")
        ballots[action] = they.path
    await they.suite.advance(16)

    async with raw_connection(postgres.server.url("amendments", "amendments")) as connection:
        await connection.execute("UPDATE proposals SET data_lost_at = due_at WHERE status = 'open'")
    await they.suite.advance(41)

    for action, ballot in ballots.items():
        await they.become("ballot_officer")
        await they.open(ballot)
        await they.sees("Count on hold")
        await they.keep_snapshot("held")
        await they.do(action)
        await they.sees(f"{action}: {LEAKS['title']}")
