"""Changing rules, replacing the convention text and readmitting a unit need two officers.

An officer who represents a unit cannot approve requests that concern that unit.
"""

from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.caller import Caller, path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.scenario import Scenario, association
from tests.support.scenarios.house_rules import rule_change, rule_value
from tests.support.scenarios.inbox import wait_for_notices
from tests.support.scenarios.register_samples import EVIDENCE

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B = range(2)


def officers_needed(count: int) -> dict[str, Any]:
    return rule_change("organ.four_eyes", numerator=count, denominator=2, of="officers")


@dataclass(frozen=True)
class RuleChange:
    """What could be seen while a change waited for approval, and afterwards."""

    pending: Any
    approvers_page: str
    days_while_pending: int
    days_after_approval: int
    members_notices: list[str]


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def change(suite: Suite) -> RuleChange:
    """Two officers shorten the time to respond to a dispute from 30 days to 20."""
    async with association(suite, 1) as scenario:
        secretary, key = scenario.with_role(Role.SECRETARY), "dispute.answer_term"
        second = PortalClient(suite, "second", Role.REGISTRAR)
        pending = await secretary.post("/v1/interpretations", rule_change(key, days=20), expect=409)
        page, before = await second.text(page_of(pending)), await rule_value(scenario, key)

        await second.api.approve(pending)
        after = await rule_value(scenario, key)
        notices = await wait_for_notices(scenario.unit(A), "amendments.rules.", 1)
        return RuleChange(pending, page, before["days"], after["days"], notices)


async def test_a_house_rule_changes_only_on_approval(change: RuleChange) -> None:
    assert change.pending["code"] == "awaits_second_officer"
    assert (change.days_while_pending, change.days_after_approval) == (30, 20)


async def test_the_approver_sees_both_values_and_the_interpretation(change: RuleChange) -> None:
    page = change.approvers_page

    assert all(words in page for words in ("Response to a dispute", "30 days", "20 days"))
    assert all(words in page for words in ("Article 18", "内部分工。", "工作需要。"))


async def test_members_are_notified_of_the_old_and_the_new_value(change: RuleChange) -> None:
    (notice,) = change.members_notices

    assert "Response to a dispute (Art. 21): “30 days” becomes “20 days”" in notice


async def test_the_author_cannot_approve_a_rule_change(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        secretary = scenario.with_role(Role.SECRETARY)
        body = rule_change("inspection.answer_term", days=45)
        pending = await secretary.post("/v1/interpretations", body, expect=409)

        await secretary.approve(pending, expect=403)

        await secretary.act(pending, "retraction")  # leaves no request pending for other tests


async def assert_disabling_cannot_take_effect_within_ten_days(secretary: Caller) -> date:
    """Return the earliest effective date."""
    today = date.fromisoformat((await secretary.get("/v1/register"))["as_of"])
    early = {"effective_on": f"{today + timedelta(days=9)}"}
    refused = await secretary.post("/v1/interpretations", officers_needed(1) | early, 409)
    assert refused["earliest_on"] == f"{today + timedelta(days=10)}"
    return date.fromisoformat(refused["earliest_on"])


async def assert_the_approver_sees_a_switch_and_no_fraction(suite: Suite, pending: Any) -> None:
    page = await PortalClient(suite, "second", Role.REGISTRAR).text(page_of(pending))
    assert "Two-person approval Before on After off" in page
    assert "/2" not in page


async def assert_members_are_notified_of_the_request_and_its_approval(
    scenario: Scenario, second: Caller, pending: Any, earliest: date
) -> None:
    (entered,) = await wait_for_notices(scenario.unit(A), "amendments.rules.", 1)
    assert entered.startswith("Proposed change to the rules of procedure")

    await second.approve(pending)
    _, decided = await wait_for_notices(scenario.unit(A), "amendments.rules.", 2)
    assert decided.startswith(f"Rules of procedure change on {earliest.day} {earliest:%B %Y}")
    assert "a single staff member can change" in decided


async def assert_two_officers_are_needed_until_the_tenth_day(
    scenario: Scenario, secretary: Caller, second: Caller
) -> None:
    other = rule_change("inspection.answer_term", days=35)
    await second.approve(await secretary.post("/v1/interpretations", other, expect=409))

    await scenario.advance_days(9)
    assert (await rule_value(scenario, "organ.four_eyes"))["numerator"] == 2
    await scenario.advance_days(1)
    assert (await rule_value(scenario, "organ.four_eyes"))["numerator"] == 1


async def assert_one_officer_can_enable_it_again(scenario: Scenario, secretary: Caller) -> None:
    await secretary.post("/v1/interpretations", officers_needed(2), expect=201)
    *_, restored = await wait_for_notices(scenario.unit(A), "amendments.rules.", 4)
    assert "“off” becomes “on”" in restored


async def test_disabling_two_person_approval_takes_ten_days_notice_but_enabling_it_none(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        secretary, second = scenario.with_role(Role.SECRETARY), scenario.with_role(Role.REGISTRAR)
        earliest = await assert_disabling_cannot_take_effect_within_ten_days(secretary)

        pending = await secretary.post("/v1/interpretations", officers_needed(1), expect=409)

        await assert_the_approver_sees_a_switch_and_no_fraction(suite, pending)
        await assert_members_are_notified_of_the_request_and_its_approval(
            scenario, second, pending, earliest
        )
        await assert_two_officers_are_needed_until_the_tenth_day(scenario, secretary, second)
        await assert_one_officer_can_enable_it_again(scenario, secretary)


async def apply_for_readmission(scenario: Scenario) -> tuple[Any, Any]:
    """Withdraw the first member, and let a third party apply in its name. Return the member and the application."""
    unit = await scenario.public().get(f"/v1/members/{scenario.units[A]}")
    await scenario.unit(A).post(f"{path_of(unit)}/withdrawal")
    names = {key: unit[key] for key in ("legal_name_zh", "legal_name_en", "sectors")}
    person = {"legal_representative": "张磊", "contact_email": "x@free.example"}
    body = {"identifier": unit["identifier"], "accepts_rules": True}
    applied = await scenario.as_("stranger").post(
        "/v1/applications", {**body, "particulars": {**names, **person}}, expect=201
    )
    return unit, applied


async def test_a_former_member_is_readmitted_only_when_a_second_officer_approves(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        first = scenario.with_role(Role.REGISTRAR)
        unit, applied = await apply_for_readmission(scenario)

        pending = await first.act(applied, "approval", expect=409)
        assert (await first.get(path_of(applied)))["status"] == "submitted"

        await scenario.as_("second", Role.REGISTRAR).approve(pending)
        signed = await scenario.as_("stranger").act(applied, "instrument")
        assert signed["member_id"] == unit["id"]


async def test_the_approver_of_a_readmission_sees_the_applicants_address(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        second = PortalClient(suite, "second", Role.REGISTRAR)
        _, applied = await apply_for_readmission(scenario)

        pending = await scenario.with_role(Role.REGISTRAR).act(applied, "approval", expect=409)

        assert "x@free.example" in await second.text(page_of(pending))
        await second.api.approve(pending)  # leaves no request pending for other tests


async def test_the_applicant_or_a_former_representative_cannot_approve_a_readmission(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        unit, applied = await apply_for_readmission(scenario)
        pending = await scenario.with_role(Role.REGISTRAR).act(applied, "approval", expect=409)

        applicant, former_representative = "stranger", f"dev:{unit['id']}"
        for concerned in (applicant, former_representative):
            refused = await scenario.as_(concerned, Role.REGISTRAR).approve(pending, expect=403)
            assert refused["code"] == "officer_is_concerned"

        await scenario.as_("second", Role.REGISTRAR).approve(pending)  # an unconcerned officer can


async def test_the_approver_of_a_readmission_cannot_be_authorized_to_sign_it(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        _, applied = await apply_for_readmission(scenario)
        pending = await scenario.with_role(Role.REGISTRAR).act(applied, "approval", expect=409)
        await scenario.as_("second", Role.REGISTRAR).approve(pending)
        signer = {
            "name": "王强",
            "subject": {"sub": "second"},
            "valid_from": "2026-01-01T00:00:00Z",
        }

        refused = await scenario.as_("stranger").act(applied, "mandate", signer, expect=403)

        assert refused["code"] == "handled_by_representative"


async def enter_four_changes_that_need_approval(
    scenario: Scenario, first: Caller, unit: Any
) -> list[tuple[Any, str, Any, Caller]]:
    """Enter a correction, a revocation, a claim code and a merger for ``unit``.

    Return for each the resource, the action and body that approve it, and a registrar who represents a unit concerned.
    """
    own, successor = (scenario.as_(f"dev:{id}", Role.REGISTRAR) for id in scenario.units)
    await first.act(unit, "correction", {"member_since": "2002-03-26", **EVIDENCE})
    (mandate,) = await first.list_all(f"{path_of(unit)}/representatives")
    await first.act(mandate, "revocation", EVIDENCE)
    code = await first.post(f"{path_of(unit)}/claim-code", {"reasons": "已离职。"}, expect=201)
    batch = await first.get(f"/v1/claim-codes/{code['batch_id']}")
    await first.act(unit, "merger", {"successor_member_id": scenario.units[B], **EVIDENCE})
    ending, *_ = await first.list_all("/v1/endings")
    return [
        (unit, "correction-confirmation", None, own),
        (batch, "release", None, own),
        (ending, "confirmation", None, successor),
        (mandate, "revocation", EVIDENCE, own),
    ]


async def approve_all(second: Caller, waiting: list[tuple[Any, str, Any, Caller]]) -> None:
    for thing, action, body, _ in waiting:
        await second.act(thing, action, body)


async def test_a_pending_change_to_the_register_is_due_only_for_a_registrar_who_may_approve_it(
    suite: Suite,
) -> None:
    async with association(suite, 2) as scenario:
        first, second = scenario.with_role(Role.REGISTRAR), scenario.as_("second", Role.REGISTRAR)
        own = scenario.as_(f"dev:{scenario.units[A]}", Role.REGISTRAR)  # also represents the unit
        unit = await first.get(f"/v1/members/{scenario.units[A]}")
        waiting = await enter_four_changes_that_need_approval(scenario, first, unit)
        paths = {path_of(thing) for thing, *_ in waiting}

        async def due_for(registrar: Caller) -> set[str]:
            agenda = await registrar.get("/v1/membership-agenda?overdue=true&mine=true")
            return paths & {path_of(due) for due in agenda["items"]}

        assert [await due_for(one) for one in (first, own, second)] == [set(), set(), paths]

        await approve_all(second, waiting)
        assert await due_for(second) == set()


async def test_a_colleague_gets_a_notice_and_a_task_for_each_pending_change_to_the_register(
    suite: Suite,
) -> None:
    async with association(suite, 2) as scenario:
        first, second = scenario.with_role(Role.REGISTRAR), scenario.as_("second", Role.REGISTRAR)
        unit = await first.get(f"/v1/members/{scenario.units[A]}")

        waiting = await enter_four_changes_that_need_approval(scenario, first, unit)

        notices = await wait_for_notices(second, "membership.entry.", 4, unit["legal_name_en"])
        assert len(notices) == 4
        page = await PortalClient(suite, "second", Role.REGISTRAR).text("/agenda")
        assert page.count(unit["legal_name_en"]) == page.count("Two-person approval") == 4

        await approve_all(second, waiting)  # leaves no request pending for other tests


async def test_a_registrar_who_represents_a_unit_cannot_approve_a_change_that_concerns_it(
    suite: Suite,
) -> None:
    async with association(suite, 2) as scenario:
        first, second = scenario.with_role(Role.REGISTRAR), scenario.as_("second", Role.REGISTRAR)
        unit = await first.get(f"/v1/members/{scenario.units[A]}")
        waiting = await enter_four_changes_that_need_approval(scenario, first, unit)

        for thing, action, body, concerned in waiting:
            seen = await concerned.get(path_of(thing))
            assert action not in seen["allowed_actions"]
            assert [one["code"] for one in seen["withheld_actions"]] == ["officer_is_concerned"]
            refused = await concerned.act(thing, action, body, expect=403)
            assert refused["code"] == "officer_is_concerned"

            await second.act(thing, action, body)  # an unconcerned registrar can
