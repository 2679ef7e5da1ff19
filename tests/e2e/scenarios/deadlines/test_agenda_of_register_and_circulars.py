"""The 90-day agendas of the register and of circulars list exactly what happens automatically if no user acts."""

import re
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from deploy.demo.caller import Caller, path_of
from shared.kernel.actor import Role
from shared.kernel.time_limits import civil_day
from tests.support.deployment.topologies import Suite
from tests.support.postgres import ZONE
from tests.support.requests.world import application_fields
from tests.support.scenario import Scenario, association
from tests.support.scenarios.automatic_actions import (
    TIME_TOLERANCE,
    AutomaticAction,
    unmatched_actions,
)
from tests.support.scenarios.register_samples import IDENTIFIERS

pytestmark = pytest.mark.asyncio(loop_scope="module")

LEAVES, ENDS, RENAMED, STAYS = range(4)
AGENDAS = "membership-agenda", "notifications-agenda"


async def test_register_and_circular_agendas_match_the_automatic_actions(suite: Suite) -> None:
    async with association(suite, 4) as scenario:
        applications, circulars = await start_all_deadlines(scenario)
        readers = [
            scenario.with_role(Role.REGISTRAR),
            scenario.with_role(Role.SECRETARY),
            scenario.person(),
        ]
        readers += map(scenario.unit, range(4))
        began = await now_of(scenario)
        until, listed = await scheduled_actions(readers)

        await scenario.advance_days(91)
        happened = {
            *await changes_of(scenario, applications, circulars),
            *await reminders_of(scenario, began),
        }
        happened = {act for act in happened if began < act[2] < until + TIME_TOLERANCE}

        assert unmatched_actions(happened, listed) == set()
        assert unmatched_actions(listed, happened) == set()
        assert {action for _, action, _ in listed} == {
            "closing",
            "end_of_membership",
            "particulars",
            "bulletin",
            "issue",
            "reminder",
        }


async def now_of(scenario: Scenario) -> datetime:
    return datetime.fromisoformat((await scenario.person().get("/v1/test-clock"))["now"])


async def start_all_deadlines(scenario: Scenario) -> tuple[list[Any], list[Any]]:
    """Set up every kind of automatic action in the two services. Return the applications and the circulars."""
    registrar, secretary = scenario.with_role(Role.REGISTRAR), scenario.with_role(Role.SECRETARY)
    today = civil_day(await now_of(scenario), ZONE)
    applications = []
    for identifier in IDENTIFIERS:
        body = {**application_fields(f"person-{scenario.units[0]}"), "identifier": identifier}
        applications.append(await scenario.person().post("/v1/applications", body, expect=201))
    await registrar.post(f"{path_of(applications[0])}/approval", headers={"If-Match": "*"})

    leaving = {"effective_on": str(today + timedelta(days=40))}
    member = f"/v1/members/{scenario.units[LEAVES]}"
    await scenario.unit(LEAVES).post(f"{member}/withdrawal", leaving, headers={"If-Match": "*"})
    ended = f"/v1/members/{scenario.units[ENDS]}"
    shown = await registrar.post(
        f"{ended}/dissolution", {"evidence": "2026-118"}, headers={"If-Match": "*"}
    )
    (announced,) = shown["details"]["announced_endings"]
    second = scenario.as_("another registrar", Role.REGISTRAR)
    await second.post(f"/v1/endings/{announced['id']}/confirmation")
    name = {"legal_name_zh": "北京更名网络有限公司", "valid_from": str(today + timedelta(days=50))}
    path = f"/v1/members/{scenario.units[RENAMED]}"
    await registrar.request("PATCH", path, name, headers={"If-Match": "*"}, expect=200)

    circulars = []
    for act, body in (
        ("issue", None),
        ("scheduling", {"issue_at": (await now_of(scenario) + timedelta(days=5)).isoformat()}),
    ):
        draft = {
            "category": "regulation",
            "title": {"zh": "通知"},
            "body": {"zh": "请执行。"},
            "audience": {"kind": "all"},
            "acknowledgement_required": True,
        }
        made = await secretary.post("/v1/circulars", draft, expect=201)
        circulars.append(
            await secretary.post(f"{path_of(made)}/{act}", body, headers={"If-Match": "*"})
        )
    return applications, circulars


async def scheduled_actions(readers: list[Caller]) -> tuple[datetime, set[AutomaticAction]]:
    """Return the end of the agenda period and the automatic actions on the agenda of any of ``readers``."""
    until, listed = datetime.max.replace(tzinfo=UTC), set[AutomaticAction]()
    for reader in readers:
        for agenda in AGENDAS:
            answer = await reader.request("GET", f"/v1/{agenda}?days=90")
            if answer.status_code == 404:
                continue
            until = datetime.fromisoformat(answer.json()["until"])
            for due in answer.json()["items"]:
                path = re.sub(r".*/v1/", "", due["url"])
                if path.startswith("inbox/"):
                    path = re.sub(r".*/v1/", "", (await reader.get(f"/v1/{path}"))["link"])
                acts = [(due["then"], due["ends_at"])] if due["then"] not in (None, "late") else []
                acts += [("reminder", at) for at in due["reminders"]]
                listed |= {(path, what, datetime.fromisoformat(at)) for what, at in acts}
    return until, {act for act in listed if act[2] <= until}


async def changes_of(
    scenario: Scenario, applications: list[Any], circulars: list[Any]
) -> set[AutomaticAction]:
    """Return the last change to each of the scenario's resources. All of these changes were automatic."""
    registrar, secretary = scenario.with_role(Role.REGISTRAR), scenario.with_role(Role.SECRETARY)
    found = set[AutomaticAction]()
    for application in applications:
        shown = await registrar.get(path_of(application))
        if shown["status"] == "closed":
            at = datetime.fromisoformat(shown["updated_at"])
            found.add((f"applications/{shown['id']}", "closing", at))
    endings = {e["member_id"]: e["id"] for e in (await registrar.get("/v1/endings"))["items"]}
    for place, what in (
        (LEAVES, "end_of_membership"),
        (ENDS, "end_of_membership"),
        (RENAMED, "particulars"),
    ):
        shown = await registrar.get(f"/v1/members/{scenario.units[place]}")
        ending = endings.get(shown["id"])
        path = f"endings/{ending}" if ending else f"members/{shown['id']}"
        found.add((path, what, datetime.fromisoformat(shown["updated_at"])))
    for bulletin in (await registrar.get("/v1/bulletins"))["items"]:
        found.add(("bulletins", "bulletin", datetime.fromisoformat(bulletin["published_at"])))
    for circular in circulars:
        at = datetime.fromisoformat((await secretary.get(path_of(circular)))["issued_at"])
        found.add((f"circulars/{circular['id']}", "issue", at))
    return found


async def reminders_of(scenario: Scenario, began: datetime) -> set[AutomaticAction]:
    """Return the acknowledgement reminders that one unit has received since ``began``."""
    found = set[AutomaticAction]()
    for notice in (await scenario.unit(STAYS).get("/v1/inbox?limit=200"))["items"]:
        at = datetime.fromisoformat(notice["issued_at"])
        if at > began and "acknowledgement_due" in notice["kind"]:
            found.add((re.sub(r".*/v1/", "", notice["link"]), "reminder", at))
    return found
