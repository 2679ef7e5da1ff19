"""Documents stay true when a procedure takes an unusual course."""

from datetime import date, timedelta

import pytest

from deploy.demo.association import HEARING_DAYS, NO_CONFLICT, finding
from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.postgres import raw_connection
from tests.support.requests.world import a_circular
from tests.support.scenario import association
from tests.support.scenarios.violation_cases import (
    decide_deferred_cancellation,
    merge_respondent,
    start_reconsideration,
    wait_for_effects,
)

pytestmark = pytest.mark.asyncio(loop_scope="module")

TEXT = {"text": "说明。"}


async def latest_letter(suite, scenario, case, action):
    entry = [
        one for one in await scenario.docket(scenario.officer(3), case) if one["action"] == action
    ][-1]
    officer = PortalClient(suite, "reader", Role.CASE_OFFICER)
    return await officer.text(f"{page_of(case)}/letters/{entry['number']}")


async def name_of(scenario, place):
    return (await scenario.public().get(f"/v1/members/{scenario.units[place]}"))["legal_name_en"]


async def test_a_decision_quotes_the_defence_in_a_merged_case(suite):
    async with association(suite, 1) as scenario:
        investigator = scenario.officer(1)
        merged = await scenario.case(0)
        case = await scenario.case(0)
        for opened in (merged, case):
            await scenario.assign(1, opened, "investigator")
            await scenario.do(investigator, opened, "service", **TEXT)
        await scenario.do(scenario.unit(0), merged, "response", text="数据来自公开渠道。")
        await scenario.do(investigator, merged, "joining", case_id=case["id"], **TEXT)

        await suite.advance(20)
        await scenario.do(
            investigator, case, "findings", findings=[finding(1)], intended="circular", **TEXT
        )
        await suite.advance(20)
        await scenario.assign(2, case, "decider")
        await scenario.do(scenario.officer(2), case, "decision", measure="circular", **TEXT)

        letter = await latest_letter(suite, scenario, case, "decision")
        assert "the respondent stated: “数据来自公开渠道。”" in letter
        assert "no written statement" not in letter


@pytest.mark.soak
async def test_letters_say_whether_a_cancellation_stands_or_was_set_aside(suite):
    async with association(suite, 1) as scenario:
        case = await scenario.case(0)
        await decide_deferred_cancellation(scenario, case)
        await start_reconsideration(scenario, case)

        await scenario.do(scenario.officer(4), case, "reconsideration", outcome="confirmed", **TEXT)
        for action in ("decision", "reconsideration"):
            letter = await latest_letter(suite, scenario, case, action)
            assert "cancelled with effect from" in letter
            assert "Article 23" in letter
            assert "set aside by a later decision" not in letter

        rewritten = [finding(1, verified=False) | {"reasons": "新的理由。"}]
        rulings = (
            {"outcome": "annulled", "cancellation": "never_ceased"},
            {"outcome": "replaced", "findings": rewritten},
        )
        for officer, ruling in enumerate(rulings, start=5):
            await scenario.do(scenario.officer(3), case, "reopening", **TEXT)
            await scenario.assign(officer, case, "reviewer")
            await scenario.do(scenario.officer(officer), case, "reconsideration", **ruling, **TEXT)

        letter = await latest_letter(suite, scenario, case, "reconsideration")
        assert "新的理由。" in letter
        assert "the respondent stated" in letter
        assert "set aside by a later decision" in await latest_letter(
            suite, scenario, case, "decision"
        )


@pytest.mark.soak
async def test_after_a_merger_the_letters_name_both_organizations(suite):
    async with association(suite, 2) as scenario:
        accused, successor = await name_of(scenario, 0), await name_of(scenario, 1)
        case = await scenario.case(0)
        await merge_respondent(scenario, case, 0, 1)

        await scenario.assign(1, case, "investigator")
        await scenario.do(scenario.officer(1), case, "service", **TEXT)
        notice = await latest_letter(suite, scenario, case, "service")
        assert f"To {successor}:" in notice
        assert f"whether {accused} has breached" in notice

        await scenario.do(scenario.unit(1), case, "response", text="答辩。", complete=True)
        await scenario.do(
            scenario.officer(1),
            case,
            "findings",
            findings=[finding(1)],
            intended="cancellation",
            **TEXT,
        )
        await scenario.advance_days(HEARING_DAYS)
        await scenario.assign(2, case, "decider")
        await scenario.do(scenario.officer(2), case, "decision", measure="cancellation", **TEXT)
        await wait_for_effects(scenario, case, "moot")

        decision = await latest_letter(suite, scenario, case, "decision")
        assert f"Respondent: {accused}" in decision
        assert f"{successor} stated: “答辩。”" in decision
        assert "The cancellation has no effect" in decision


async def test_the_notice_of_a_discontinued_case_is_marked(suite):
    async with association(suite, 1) as scenario:
        case = await scenario.case(0)
        await scenario.assign(1, case, "investigator")
        await scenario.do(scenario.officer(1), case, "service", **TEXT)
        await scenario.do(scenario.officer(2), case, "discontinuance", **TEXT)
        assert "This case has been discontinued" in await latest_letter(
            suite, scenario, case, "service"
        )


async def test_a_partial_settlement_names_its_author_but_no_mediator_who_was_removed(
    suite, postgres
):
    async with association(suite, 3) as scenario:
        dispute = await scenario.dispute(0, 1, 2)
        for place in range(3):
            await scenario.do(scenario.unit(place), dispute, "mediation-consent")
        await scenario.do(scenario.mediator(), dispute, "assignment", **NO_CONFLICT)
        await scenario.do(scenario.unit(0), dispute, "challenge")

        offer = (
            await scenario.do(scenario.unit(0), dispute, "offer", to=[scenario.units[1]], **TEXT)
        )["version"]
        await scenario.do(scenario.unit(1), dispute, "acceptance", offer=offer)

        # Up to 0.3.0, the author could have left before the acceptance.
        async with raw_connection(postgres.server.url("cases", "cases")) as db:
            left = "UPDATE participants SET until = since WHERE matter_id = $1 AND holder = $2"
            assert await db.execute(left, dispute["id"], scenario.units[0]) == "UPDATE 1"

        party = PortalClient.of_unit(suite, scenario.units[1])
        agreement = await party.text(f"{page_of(dispute)}/settlements/{offer}")
        assert await name_of(scenario, 0) in agreement
        assert await name_of(scenario, 1) in agreement
        assert await name_of(scenario, 2) not in agreement
        assert "It settles only the matters above" in agreement
        assert "ediat" not in agreement


async def test_a_scheduled_correction_cites_the_original_and_frees_its_number_when_blocked(suite):
    async with association(suite, 1) as scenario:
        secretary = PortalClient(suite, "li", Role.SECRETARY)
        api = secretary.api
        body = {"zh": "请参加。\n特此通知。"}
        original = await api.post("/v1/circulars", a_circular(body=body, reply_slip="姓名"), 201)
        await api.act(original, "issue", {"document_number": "YIA/1"})
        correction = await api.act(original, "correction", {}, 201)
        day = date.fromisoformat((await api.get("/v1/register"))["as_of"]) + timedelta(days=40)

        await api.act(
            correction,
            "scheduling",
            {"issue_at": f"{day}T10:00:00+08:00", "document_number": "YIA/2"},
        )

        due = date.fromisoformat(
            (await api.get(f"{path_of(correction)}/preview?on={day}"))["acknowledge_by"]["on"]
        )
        letter = await secretary.text(page_of(correction), "zh")
        assert due > day
        assert "《关于用户信息保护的通知》（YIA/1）" in letter
        assert (
            f"请于{due.year}年{due.month}月{due.day}日前（含当日）反馈回执。 特此通知。" in letter
        )

        await scenario.with_role(Role.REGISTRAR).approve(
            await api.act(original, "blocking", {"reasons": "发错了。"}, 202)
        )
        assert (await api.get("/v1/circulars/next-document-number"))["document_number"] == "YIA/2"
