"""The 90-day agendas of cases and ballots list exactly what happens automatically if no user acts."""

import re
from datetime import UTC, datetime
from typing import Any

import pytest

from deploy.demo.caller import Caller, path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.scenario import Scenario, association
from tests.support.scenarios.automatic_actions import (
    TIME_TOLERANCE,
    AutomaticAction,
    unmatched_actions,
)
from tests.support.scenarios.proposals import propose

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B, C, D, E = range(5)
MEMBERS = 12  # Enough members that a single one cannot call a ballot.


ACTION_BY_NOTICE_KIND = {
    "opened": "opening",
    "decided": "close",
    "ended": "lapse",
    "reminder_due": "reminder",
    "promulgation_due": "reminder",
    "promulgation_overdue": "promulgation",
}


@pytest.mark.soak
async def test_agenda_matches_the_automatic_actions_of_the_next_90_days(suite: Suite) -> None:
    async with association(suite, MEMBERS) as scenario:
        matters = await start_all_deadlines(scenario)
        readers = [scenario.with_role(Role.SECRETARY), scenario.officer(1), scenario.mediator(1)]
        readers += [scenario.unit(place) for place in range(MEMBERS)]
        began = datetime.fromisoformat((await readers[0].get("/v1/test-clock"))["now"])
        until, listed = await scheduled_actions(readers)
        await scenario.advance_days(91)
        happened = await docket_actions(scenario, matters, began) | await notified_actions(
            scenario, began
        )
        happened = {act for act in happened if act[2] < until + TIME_TOLERANCE}
        assert len(listed) > 20
        assert unmatched_actions(happened, listed) == set()
        assert unmatched_actions(listed, happened) == set()


async def start_all_deadlines(scenario: Scenario) -> list[dict[str, Any]]:
    """Create a matter in each stage that has a deadline and a proposal in each ballot stage. Return the matters."""
    secretary, decider = scenario.with_role(Role.SECRETARY), scenario.officer(2)
    adopted = await propose(scenario, secretary, "art_5")
    await scenario.advance_days(16)
    for place in range(MEMBERS):
        vote = {"choice": "for"}
        await scenario.unit(place).request("PUT", f"/v1/{adopted}/vote", vote, expect=200)
    decided = await scenario.investigate(await scenario.case(C))
    await propose(scenario, secretary, "art_6")
    heard = await scenario.investigate(await scenario.case(D))
    await scenario.assign(2, decided, "decider")
    await scenario.do(decider, decided, "decision", text="依第二十三条。", measure="circular")
    await propose(scenario, secretary, "art_7")
    await propose(scenario, scenario.unit(A), "art_8")
    served = await scenario.case(E)
    await scenario.assign(1, served, "investigator")
    await scenario.do(scenario.officer(1), served, "service", text="请陈述意见。")
    report, refused = await scenario.report(A, B), await scenario.report(A, C)
    await scenario.do(scenario.officer(1), refused, "refusal", text="证据不足。")
    talks, mediated = await scenario.dispute(A, B), await scenario.dispute(A, C)
    for place in (A, C):
        await scenario.do(scenario.unit(place), mediated, "mediation-consent")
    asked = {"text": "请自查。", "provisions": ["art_13"], "audience": {"kind": "all"}}
    inspection = await scenario.officer(1).post("/v1/inspections", asked, expect=201)
    others = await scenario.case(B), report, refused, talks, mediated, inspection
    return [decided, heard, served, *others]


async def scheduled_actions(readers: list[Caller]) -> tuple[datetime, set[AutomaticAction]]:
    """Return the end of the agenda period and the automatic actions on the agenda of any of ``readers``."""
    until, listed = datetime.max.replace(tzinfo=UTC), set[AutomaticAction]()
    for reader in readers:
        for service in ("cases", "amendments"):
            answer = await reader.request("GET", f"/v1/{service}-agenda?days=90")
            if answer.status_code == 404:
                continue
            agenda = answer.json()
            until = datetime.fromisoformat(agenda["until"])
            for due in agenda["items"]:
                path = re.sub(r".*/v1/", "", due["url"])
                acts = [(due["then"] or "overdue", due["ends_at"])]
                if due["rule"] in ("violation.objection_term", "violation.reconsideration_term"):
                    acts = []  # These deadlines expire without any automatic action.
                acts += [("reminder", at) for at in due["reminders"]]
                listed |= {(path, what, datetime.fromisoformat(at)) for what, at in acts}
    return until, {act for act in listed if act[2] <= until}


async def docket_actions(
    scenario: Scenario, matters: list[dict[str, Any]], began: datetime
) -> set[AutomaticAction]:
    """Return the docket entries that the service has created automatically since ``began``."""
    found = set[AutomaticAction]()
    for matter in matters:
        for caller in (scenario.officer(1), *map(scenario.unit, (A, B, C, D, E))):
            answer = await caller.request("GET", f"{path_of(matter)}/docket?limit=200")
            for entry in answer.json()["items"] if answer.status_code == 200 else ():
                at = datetime.fromisoformat(entry["entered_at"])
                if entry["capacity"] is None and at > began:
                    found.add((path_of(matter).removeprefix("/v1/"), entry["action"], at))
    return found


async def notified_actions(scenario: Scenario, began: datetime) -> set[AutomaticAction]:
    """Return the proposal actions that a member or the secretary has been notified of since ``began``."""
    found = set[AutomaticAction]()
    for reader in (scenario.unit(A), scenario.with_role(Role.SECRETARY)):
        for notice in (await reader.get("/v1/inbox?limit=200"))["items"]:
            at = datetime.fromisoformat(notice["issued_at"])
            _, about, what, *_ = notice["kind"].split(".")
            if about == "proposal" and at > began:
                path = re.sub(r".*/v1/", "", notice["link"])
                found.add((path, ACTION_BY_NOTICE_KIND[what], at))
    return found
