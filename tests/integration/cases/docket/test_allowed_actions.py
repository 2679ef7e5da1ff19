"""A matter offers only the actions that currently apply, and its page shows the next action first."""

from datetime import date, timedelta
from typing import Any

from lxml import html

from deploy.demo.association import CONDUCT, NO_CONFLICT
from deploy.demo.caller import Caller
from shared.kernel.actor import Role
from shared.kernel.ids import short_id
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages
from tests.support.cases.violation_case import (
    ANY_VERSION,
    COMPLETE_RESPONSE,
    DECISION,
    FINDINGS,
    STATEMENT,
    C,
    Case,
)

A, B = 0, 1
ALWAYS = {"note", "session", "joining", "discontinuance", "extension", "service"}


async def next_and_allowed_actions(caller: Caller, path: str) -> tuple[str | None, set[str]]:
    matter = await caller.get(path)
    return matter["next_action"], set(matter["allowed_actions"])


async def test_case_offers_each_action_only_while_it_applies(office: CaseOffice) -> None:
    case = await Case.open(office)

    async def of_officer(number: int) -> tuple[str | None, set[str]]:
        next_action, allowed = await next_and_allowed_actions(office.officer(number), case.path)
        return next_action, allowed - ALWAYS

    assert await of_officer(1) == ("assignment", {"assignment"})
    await case.assign(1, "investigator")
    assert await of_officer(1) == ("service", set())
    assert await of_officer(2) == (None, {"assignment"})
    await case.as_officer(1, "service")
    assert await of_officer(1) == (None, set())  # The response deadline is still running.
    asks = ("response", {"response", "challenge", "extension-request"})
    assert await next_and_allowed_actions(case.unit, case.path) == asks

    until = date.fromisoformat((await case.deadline("response"))[0]) + timedelta(days=5)
    term = {**STATEMENT, "deadline": "violation.response_term"}
    await case.do(case.unit, "extension-request", {**term, "until": str(until)})
    assert await of_officer(1) == (None, {"extension-refusal"})
    await case.as_officer(1, "extension-refusal", term)
    assert await of_officer(1) == (None, set())

    about = {**STATEMENT, "capacity": "investigator"}
    await case.do(case.unit, "challenge", about)
    assert await of_officer(3) == ("assignment", {"assignment", "rejection"})
    await case.assign(3, "investigator")
    assert await of_officer(3) == ("confirmation", {"confirmation", "rejection"})
    await case.as_officer(3, "confirmation")
    await case.as_officer(3, "rejection", about)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    assert await next_and_allowed_actions(case.unit, case.path) == (None, {"response"})
    assert await of_officer(3) == ("findings", {"findings"})

    await case.as_officer(3, "findings", FINDINGS)
    assert (await of_officer(5))[0] is None  # The officer who opened the case cannot decide it.
    assert (await of_officer(2))[0] == "assignment"
    await case.assign(2, "decider")
    assert await of_officer(2) == (None, {"returning"})
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    assert await of_officer(2) == ("decision", {"returning", "decision"})
    await case.as_officer(2, "decision", DECISION)
    assert await of_officer(2) == ("publication", {"publication", "reopening"})


async def test_dispute_offers_acceptance_and_refusal_only_for_open_proposals(
    office: CaseOffice, pages: CasePages
) -> None:
    filed = {"parties": [office.units[B], office.units[C]], "text": "抓取数据"}
    id = (await office.unit(A).post("/v1/disputes", filed, expect=201))["id"]
    path, usual = f"/v1/disputes/{id}", {"response", "offer", "extension", "withdrawal"}

    async def of_unit(place: int) -> tuple[str | None, set[str]]:
        next_action, allowed = await next_and_allowed_actions(office.unit(place), path)
        return next_action, allowed - usual - {"mediation-consent"}

    assert [await of_unit(A), await of_unit(B)] == [(None, set()), ("response", set())]
    await office.unit(A).post(f"{path}/offer", {"text": "赔偿一万元"})
    assert await of_unit(A) == (None, set())
    assert await of_unit(B) == ("acceptance", {"acceptance", "offer-refusal"})
    assert "赔偿一万元" in await pages.text(B, f"{path}/acceptance")
    await office.unit(B).post(f"{path}/acceptance", {"offer": 2})
    assert await of_unit(B) == (None, {"offer-refusal"})
    assert "<blockquote>赔偿一万元</blockquote>" in await pages.open(C, path)
    await office.unit(C).post(f"{path}/offer-refusal", {"offer": 2})
    await office.unit(A).post(f"{path}/mediation-consent")
    assert await of_unit(B) == ("mediation-consent", {"mediation-refusal"})
    await office.unit(B).post(f"{path}/mediation-refusal")
    assert await of_unit(B) == (None, set())
    for place in (B, C):
        await office.unit(place).post(f"{path}/mediation-consent")
    assert "challenge" not in (await of_unit(B))[1]
    mediator = office.app.as_("a mediator", Role.MEDIATOR)
    await mediator.post(f"{path}/assignment", NO_CONFLICT)
    assert "challenge" in (await of_unit(B))[1]
    await office.unit(B).post(f"{path}/challenge")
    assert await next_and_allowed_actions(mediator, path) == (None, set())

    page = await pages.open(B, path)
    assert "<h1>抓取数据</h1>" in page
    assert "<title>抓取数据 · " in page
    assert short_id(id) in page
    listed = await pages.text(B, "/v1/disputes")
    assert ("抓取数据" in listed, short_id(id) in listed) == (True, True)


async def test_party_keeps_its_next_action_until_it_has_performed_it(
    office: CaseOffice,
) -> None:
    filed = {"parties": [office.units[B], office.units[C]], "text": "抓取数据"}
    path = f"/v1/disputes/{(await office.unit(A).post('/v1/disputes', filed, expect=201))['id']}"

    async def turn(place: int) -> tuple[str | None, str | None]:
        (due,) = (await office.unit(place).get("/v1/cases-agenda"))["items"]
        return (await next_and_allowed_actions(office.unit(place), path))[0], due["waits_for"]

    (term,) = (await office.unit(B).get(path))["deadlines"]
    until = date.fromisoformat(term["due_on"]) + timedelta(days=5)
    later = {**STATEMENT, "deadline": term["rule"], "until": str(until)}
    await office.unit(B).post(f"{path}/extension", later)
    assert [await turn(A), await turn(B)] == [(None, "other_party"), ("response", None)]

    offer = {"offer": (await office.unit(A).post(f"{path}/offer", STATEMENT))["version"]}
    await office.unit(B).post(f"{path}/acceptance", offer)
    assert await turn(B) == (None, "other_party")
    await office.unit(C).post(f"{path}/withdrawal", STATEMENT, headers=ANY_VERSION)
    assert await turn(B) == ("offer", None)
    assert (await office.unit(B).post(f"{path}/acceptance", offer))["status"] == "consultation"


async def test_investigator_of_a_joined_case_is_not_asked_to_decide(office: CaseOffice) -> None:
    joined, case = await Case.open(office), await Case.open(office)
    await joined.assign(3, "investigator")
    await joined.as_officer(3, "service")
    await case.assign(1, "investigator")
    await case.as_officer(1, "service")
    await joined.as_officer(3, "joining", {**STATEMENT, "case_id": case.id})
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", FINDINGS)
    assert [(await next_and_allowed_actions(office.officer(n), case.path))[0] for n in (2, 3)] == [
        "assignment",
        None,
    ]


async def test_report_refused_twice_allows_no_objection_and_has_no_deadline(
    office: CaseOffice,
) -> None:
    conduct = {**CONDUCT, "citation": "第十三条"}
    told = {**STATEMENT, "respondent": office.units[C], "allegations": [conduct]}
    path = f"/v1/reports/{(await office.unit(A).post('/v1/reports', told, expect=201))['id']}"
    await office.officer(1).post(f"{path}/question", STATEMENT)
    assert (await next_and_allowed_actions(office.unit(A), path))[0] == "response"
    await office.officer(1).post(f"{path}/refusal", STATEMENT, headers=ANY_VERSION)
    assert await next_and_allowed_actions(office.unit(A), path) == (None, {"objection"})
    await office.unit(A).post(f"{path}/objection", STATEMENT)
    await office.officer(2).post(f"{path}/refusal", STATEMENT, headers=ANY_VERSION)
    report = await office.unit(A).get(path)
    assert report["allowed_actions"] == []
    assert "running" not in [term["status"] for term in report["deadlines"]]


async def test_case_page_has_one_primary_button_and_collapses_rare_actions(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    await case.assign(1, "investigator")

    async def buttons(who: Any) -> tuple[list[str], ...]:
        page = html.fromstring(await pages.open(who, case.path))
        places = ("a[@class='btn primary']", "div[@class='links']/a", "details/a")
        links = (page.xpath(f"//main//{place}/@href") for place in places)
        return tuple([link.rpartition("/")[2] for link in found] for found in links)

    investigator = ("officer 1", Role.CASE_OFFICER)
    usual = ["session", "note", "extension"]
    assert await buttons(investigator) == (["service"], usual, ["discontinuance"])
    await Case.open(office)
    assert "joining" in (await buttons(investigator))[2]
    await case.as_officer(1, "service", {"text": "请说明数据来源。"})
    assert await buttons(C) == (["response"], ["extension-request", "challenge"], [])
    page, last_day = await pages.text(C, case.path), (await case.deadline("response"))[0]
    due = f"Due {date.fromisoformat(last_day):%-d %B %Y}"
    order = ("Your turn", due, "Write your response", "请说明数据来源。", "Member and officers")
    assert sorted(order, key=page.index) == list(order)
