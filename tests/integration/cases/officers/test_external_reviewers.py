"""An external decision-maker can access only one case, and the matters of an officer who leaves become unassigned."""

from typing import Any

import pytest

from deploy.demo.association import NO_CONFLICT
from deploy.demo.caller import Caller
from shared.kernel.actor import Role, Scope, Subject
from tests.support.cases.agenda import AGENDA, agenda_items, create_calendar_feed
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages
from tests.support.cases.violation_case import (
    CASES,
    COMPLETE_RESPONSE,
    DECISION,
    FINDINGS,
    STATEMENT,
    C,
    Case,
)
from tests.support.staff import set_officer
from tests.support.suite import ISSUER

LAWYER = "zhou@law.example"
INVESTIGATION = [("violation-cases", "investigation_term", True)]


def assignment_as(capacity: str) -> dict[str, Any]:
    return {"capacity": capacity, **NO_CONFLICT}


async def can_read(caller: Caller, path: str) -> bool:
    return {200: True, 404: False}[(await caller.request("GET", path)).status_code]


async def notified_addresses(office: CaseOffice) -> list[str]:
    """Run the timer and return the addresses of the external decision-makers notified so far."""
    await office.run_timer("call_outsiders")
    return [one["email"] for one in await office.published_events("cases.work.outsider_awaited.v1")]


async def with_officers(office: CaseOffice, *numbers: int) -> None:
    for number in numbers:
        await set_officer(office, f"officer {number}", Role.CASE_OFFICER)


@pytest.mark.slow
async def test_external_decider_sees_one_case_is_notified_and_then_loses_access(
    office: CaseOffice, pages: CasePages
) -> None:
    await with_officers(office, 1, 5)
    case, other = await Case.open(office), await Case.open(office)
    lawyer, files = office.app.as_(LAWYER), []
    for one in (case, other):
        file = await office.officer(5).post("/v1/documents", content=one.id.encode(), expect=201)
        await one.as_officer(
            5, "note", {**STATEMENT, "documents": [{"id": file["id"], "title": "证据"}]}
        )
        files.append(f"/v1/documents/{file['id']}")
    await case.serve()
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    assert (await office.officer(1).get(case.path))["lacks_officer"] is None
    assert (await case.as_officer(1, "findings", FINDINGS))["lacks_officer"] == "decider"
    assert (await case.unit.get(case.path))["lacks_officer"] is None
    assert not await can_read(lawyer, case.path)

    await set_officer(office, LAWYER, case=case.id)
    assert (await office.officer(1).get(case.path))["lacks_officer"] is None
    (shown,) = await lawyer.list_all(CASES)
    assert (shown["allowed_actions"], shown["next_action"]) == (["assignment"], "assignment")
    docket = f"{case.path}/docket"
    assert await lawyer.list_all(docket) == await office.officer(1).list_all(docket)
    assert [await can_read(lawyer, file) for file in files] == [True, False]
    for path in (other.path, f"{other.path}/docket", "/v1/case-results", "/v1/inspections"):
        assert not await can_read(lawyer, path), path
    calendar = await create_calendar_feed(lawyer)
    assert await agenda_items(office.public, calendar) == INVESTIGATION
    assert await notified_addresses(office) == await notified_addresses(office) == [LAWYER]
    for action in ("note", "discontinuance"):
        await case.do(lawyer, action, expect=403)
    refused = await case.do(lawyer, "assignment", assignment_as("investigator"), 403)
    assert refused["code"] == "outsiders_only_judge"

    await decide_after_notification(office, case, calendar)
    await case.publish(STATEMENT["text"], by=1)
    assert not await can_read(lawyer, case.path)
    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)
    assert [await can_read(lawyer, path) for path in (case.path, files[0])] == [False, False]
    page = await pages.open(("officer 1", Role.CASE_OFFICER), case.path)
    assert "No officer is eligible for this role: Appeal officer." in page
    assert f"only_case={case.id}" in page


async def decide_after_notification(office: CaseOffice, case: Case, calendar: str) -> None:
    lawyer, docket = office.app.as_(LAWYER), f"{case.path}/docket"
    await case.do(lawyer, "assignment", assignment_as("decider"))
    assert (await lawyer.list_all(docket))[-1]["capacity"] == "organ"
    await office.advance_days(1)
    assert await notified_addresses(office) == [LAWYER], "the respondent still has time"
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    assert await notified_addresses(office) == [LAWYER] * 2
    await case.do(lawyer, "decision", DECISION)
    assert await agenda_items(office.public, calendar) == [], "the officers publish"


async def test_external_decider_who_represented_the_respondent_cannot_see_the_case(
    office: CaseOffice,
) -> None:
    case, unit = await Case.open(office), office.units[C]
    async with office.database.begin() as tx:
        office.register.now = tx.now
    office.register.appoint(unit, Subject(ISSUER, "voter"), Scope.VOTE)
    office.register.appoint(unit, Subject(ISSUER, "new address"), Scope.VOTE)
    office.register.remove(unit, office.register.appoint(unit, Subject(ISSUER, "until today")))
    office.register.appoint(office.units[0], Subject(ISSUER, "of another unit"))
    await office.sync_roster()
    seen = {}
    for sub in ("voter", "moved", "until today", "of another unit"):
        await set_officer(office, sub, case=case.id, account="new address" * (sub == "moved"))
        seen[sub] = await can_read(office.app.as_(sub, member="none"), case.path)
    assert [sub for sub in seen if seen[sub]] == ["of another unit"]
    assert not await can_read(office.app.as_("of another unit", member=office.units[0]), case.path)


async def test_no_officer_or_mediator_takes_on_a_matter_of_a_unit_that_they_represent(
    office: CaseOffice,
) -> None:
    case = await Case.open(office)
    dispute = await office.unit(0).post(
        "/v1/disputes", {**STATEMENT, "parties": [office.units[1]]}, 201
    )
    path = f"/v1/disputes/{dispute['id']}"
    for place in (0, 1):
        await office.unit(place).post(f"{path}/mediation-consent")
    for unit, sub in ((C, "officer 7"), (1, "voter")):
        office.register.appoint(office.units[unit], Subject(ISSUER, sub), Scope.VOTE)
    await office.sync_roster()
    refusals = (
        await case.do(office.officer(7), "assignment", assignment_as("investigator"), 403),
        await office.app.as_("voter", Role.MEDIATOR).post(f"{path}/assignment", NO_CONFLICT, 403),
    )
    assert [one["code"] for one in refusals] == ["represents_unit"] * 2
    await office.app.as_("neutral", Role.MEDIATOR).post(f"{path}/assignment", NO_CONFLICT)


async def test_case_is_unassigned_and_keeps_its_deadline_when_its_officer_leaves(
    office: CaseOffice,
) -> None:
    await with_officers(office, 1, 2, 3)
    case = await Case.open(office)
    own, colleague, recused = [await create_calendar_feed(office.officer(n)) for n in (1, 2, 3)]
    conflict = {"unit": office.units[C], "reason": "亲属关系。"}
    await office.officer(3).post("/v1/recusals", conflict, expect=201)

    async def calendars() -> list[Any]:
        return [await agenda_items(office.public, path) for path in (own, colleague, recused)]

    await case.serve()
    before = await case.deadline("investigation")
    assert await calendars() == [INVESTIGATION, [], []]
    await set_officer(office, "officer 1", Role.CASE_OFFICER, Role.REGISTRAR)
    assert await office.published_events("cases.work.returned.v1") == []
    await set_officer(office, "officer 1", Role.REGISTRAR)
    assert await calendars() == [[], INVESTIGATION, []]
    assert await case.deadline("investigation") == before
    assert [n["role"] for n in await office.published_events("cases.work.returned.v1")] == [
        "case_officer"
    ]

    await case.assign(2, "investigator")
    challenge = {**STATEMENT, "capacity": "investigator"}
    await case.do(case.unit, "challenge", challenge)
    await set_officer(office, "officer 2")
    rejected = await case.as_officer(5, "rejection", challenge)
    assert [p["capacity"] for p in rejected["participants"] if not p["until"]] == ["respondent"]


async def test_mediator_who_leaves_loses_access_and_another_takes_over(
    office: CaseOffice,
) -> None:
    await set_officer(office, "first", Role.MEDIATOR)
    file = await office.unit(0).post("/v1/documents", content=b"secret", expect=201)
    claim = {
        **STATEMENT,
        "parties": [office.units[1]],
        "documents": [{"id": file["id"], "title": "账"}],
    }
    dispute = await office.unit(0).post("/v1/disputes", claim, expect=201)
    path, document = f"/v1/disputes/{dispute['id']}", f"/v1/documents/{file['id']}"
    for place in (0, 1):
        await office.unit(place).post(f"{path}/mediation-consent")
    first, second = (office.app.as_(sub, Role.MEDIATOR) for sub in ("first", "second"))
    await first.post(f"{path}/assignment", NO_CONFLICT)
    assert await can_read(first, document)
    assert await agenda_items(second, AGENDA) == []
    await set_officer(office, "first")
    assert not await can_read(office.app.as_("first"), document)
    assert await agenda_items(second, AGENDA) == [("disputes", "mediation_term", True)]
    await second.post(f"{path}/assignment", NO_CONFLICT)
