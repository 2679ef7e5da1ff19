"""Correcting officers' mistakes, and which officers may decide a case (Art. 22, 23)."""

from datetime import date, timedelta
from typing import Any

import pytest

from deploy.demo.association import CONDUCT, NO_CONFLICT, finding
from deploy.demo.caller import Caller
from services.cases.docket.domain.acts import Effect
from services.cases.memberships.usecases import record_cancellation_effect
from shared.kernel.actor import Role
from tests.support.cases.office import CaseOffice
from tests.support.cases.reports import file_report
from tests.support.cases.violation_case import (
    ANY_VERSION,
    COMPLETE_RESPONSE,
    DECISION,
    FINDINGS,
    STATEMENT,
    C,
    Case,
)

A, B, D = 0, 1, 3


async def current_holders(case: Case, capacity: str) -> list[str]:
    """Return the officers who currently hold this capacity in the case."""
    shown = await case.office.officer(5).get(case.path)
    return [
        participant["subject"]["sub"]
        for participant in shown["participants"]
        if participant["capacity"] == capacity and participant["until"] is None
    ]


async def test_an_investigator_who_was_ill_takes_the_case_back(office: CaseOffice) -> None:
    case = await Case.open(office)
    await case.assign(1, "investigator")
    await case.assign(4, "investigator")
    await case.assign(1, "investigator")
    assert await current_holders(case, "investigator") == ["officer 1"]
    assert (await case.assign(4, "decider", expect=409))["code"] == "capacity_not_needed"


async def test_unserved_case_is_discontinued_silently_and_its_report_is_screened_again(
    office: CaseOffice,
) -> None:
    """A second officer discontinues the case. As it was not served, the respondent never sees it and nothing is
    published.
    """
    report = await file_report(office, office.unit(A))
    opening = {**STATEMENT, "allegations": [CONDUCT]}
    opened = await office.officer(5).post(f"{report}/opening", opening, headers=ANY_VERSION)
    case = Case(office, f"/v1/violation-cases/{opened['case_id']}")
    alone = await case.as_officer(5, "discontinuance", expect=403)
    assert alone["code"] == "took_part"
    ended = await case.as_officer(1, "discontinuance", {"text": "选错了单位。"})
    assert (ended["status"], ended["allowed_actions"]) == ("discontinued", [])
    assert (await case.unit.request("GET", case.path)).status_code == 404
    await case.as_officer(1, "publication", {"text": {"zh": "结果。"}}, expect=409)

    back = await office.officer(5).get(report)
    assert (back["status"], back["case_id"]) == ("received", None)
    refusal = await office.officer(5).post(f"{report}/refusal", STATEMENT, headers=ANY_VERSION)
    assert refusal["status"] == "refused"


async def test_discontinuance_of_a_served_case_is_published_anonymously(
    office: CaseOffice,
) -> None:
    case = await Case.open(office)
    await case.serve()

    ended = await case.as_officer(2, "discontinuance", {"text": "重复立案。"})

    assert ended["status"] == "decided"
    refused = await case.do(case.unit, "reconsideration-request", STATEMENT, expect=409)
    assert refused["code"] == "not_decided"

    result = await case.publish("案件终止。")

    assert result["member_id"] is None
    assert result["measure"] is None
    assert result["provisions"] == ["art_13"]
    assert (await case.unit.get(case.path))["status"] == "published"


async def test_two_cases_about_the_same_facts_are_joined(office: CaseOffice) -> None:
    """The remaining case answers the reports of both. An officer who was challenged in one case sees neither."""
    report = await file_report(office, office.unit(A))
    opening = {**STATEMENT, "allegations": [CONDUCT]}
    opened = await office.officer(6).post(f"{report}/opening", opening, headers=ANY_VERSION)
    first, second = (
        await Case.open(office),
        Case(office, f"/v1/violation-cases/{opened['case_id']}"),
    )
    other = await Case.open(office, respondent=D)
    await second.assign(4, "investigator")
    await second.as_officer(4, "service")
    await second.do(second.unit, "challenge", {**STATEMENT, "capacity": "investigator"})

    async def join(into: Case, expect: int = 200) -> Any:
        return await second.as_officer(1, "joining", {**STATEMENT, "case_id": into.id}, expect)

    assert (await join(other, 422))["code"] == "source_unknown"
    assert (await join(second, 422))["code"] == "source_unknown"
    assert (await join(first, 409))["code"] == "not_served"
    await first.serve()
    joined = await join(first)
    assert (joined["status"], joined["case_id"]) == ("joined", first.id)
    shown = await office.officer(5).get(first.path)
    assert set(shown["reports"]) == {report.rpartition("/")[2], second.id}
    assert (await office.officer(4).request("GET", first.path)).status_code == 404
    assert (await second.unit.get(second.path))["status"] == "joined"

    await first.do(first.unit, "response", COMPLETE_RESPONSE)
    await first.as_officer(1, "findings", FINDINGS)
    await office.advance_days(15)
    assert (await first.assign(6, "decider", expect=403))["code"] == "took_part"
    await first.assign(2, "decider")
    await first.as_officer(2, "decision", DECISION)
    await first.publish()
    assert (await office.unit(A).get(report))["status"] == "answered"


async def test_mistaken_recusal_can_be_withdrawn_and_the_reason_is_recorded(
    office: CaseOffice,
) -> None:
    """The officer stays on the case, and colleagues see the reason in the next case that the officer takes on."""
    case = await Case.open(office)
    await case.assign(1, "investigator")
    officer = office.officer(1)
    conflict = {"unit": office.units[C], "reason": "亲属关系。"}
    declared = await officer.post("/v1/recusals", conflict, expect=201)
    assert declared["allowed_actions"] == ["withdrawal"]
    assert (await officer.request("GET", case.path)).status_code == 404
    path, why = f"/v1/recusals/{declared['id']}/withdrawal", {"reason": "选错了单位。"}
    await office.officer(2).request("POST", path, why, expect=404)
    await officer.request("POST", path, why, expect=204)
    await officer.request("POST", path, why, expect=404)
    assert await current_holders(case, "investigator") == ["officer 1"]
    by_reason = {one["reason"]: one for one in (await officer.get("/v1/recusals"))["items"]}
    assert by_reason["亲属关系。"]["lifted_because"] == "选错了单位。"
    assert by_reason["assigned to a violation_case"]["allowed_actions"] == []

    again = await Case.open(office)
    await again.assign(1, "investigator")
    taken = (await office.officer(5).get(f"{again.path}/docket"))["items"][-1]["details"]
    assert taken["conflict_taken_back"] == "选错了单位。"


async def test_another_mediator_can_replace_a_recused_mediator(office: CaseOffice) -> None:
    """Withdrawing the recusal does not return the dispute to the first mediator once it is reassigned (Art. 21)."""
    filed = {"parties": [office.units[B]], "text": "争议。"}
    dispute = await office.unit(A).post("/v1/disputes", filed, expect=201)
    path = f"/v1/disputes/{dispute['id']}"
    for party in (A, B):
        await office.unit(party).post(f"{path}/mediation-consent")
    first, second = (office.app.as_(f"mediator {n}", Role.MEDIATOR) for n in (1, 2))
    await first.post(f"{path}/assignment", NO_CONFLICT)

    conflict = {"unit": office.units[B], "reason": "曾任职。"}
    recusal = await first.post("/v1/recusals", conflict, expect=201)
    await second.post(f"{path}/assignment", NO_CONFLICT)
    withdrawal = f"/v1/recusals/{recusal['id']}/withdrawal"
    await first.request("POST", withdrawal, {"reason": "误选。"}, expect=204)

    await first.post(f"{path}/session", STATEMENT, expect=403)
    await second.post(f"{path}/session", STATEMENT)


async def test_officer_involved_in_a_case_cannot_decide_or_review_it(office: CaseOffice) -> None:
    """Officer 5 opened it, officer 4 wrote its allegations and left, and officer 6 published the result."""
    case = await Case.open(office)
    await case.assign(4, "investigator")
    await case.as_officer(4, "service")
    await case.assign(1, "investigator")
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", FINDINGS)
    await office.advance_days(15)

    assert (await case.assign(5, "decider", expect=403))["code"] == "took_part"
    assert (await case.assign(4, "decider", expect=403))["code"] == "has_another_capacity"

    await case.assign(2, "decider")
    await case.as_officer(2, "decision", DECISION)
    await case.as_officer(6, "publication", {"text": {"zh": "结果。"}})
    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)

    assert (await case.assign(6, "reviewer", expect=403))["code"] == "took_part"
    await case.assign(3, "reviewer")
    await case.as_officer(3, "reconsideration", {**STATEMENT, "outcome": "confirmed"})


async def test_a_wrong_finding_without_a_measure_is_annulled(office: CaseOffice) -> None:
    """Earlier editions of the result can still be read."""
    case = await Case.open(office)
    await case.decide(None, finding(1, adverse=False))
    assert (await case.publish("违反第十三条。"))["member_id"] == office.units[C]

    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)
    await case.assign(3, "reviewer")
    await case.as_officer(3, "reconsideration", {**STATEMENT, "outcome": "annulled"})
    result = await case.publish("经复议，未违反公约。", by=3)

    assert result["member_id"] is None
    assert result["edition"] == 2
    editions = await office.officer(5).get(f"/v1/case-results/{result['number']}/editions")
    assert [edition["text_zh"] for edition in editions["items"]] == [
        "经复议，未违反公约。",
        "违反第十三条。",
    ]
    await office.officer(5).get("/v1/case-results/99/editions", expect=404)


@pytest.mark.parametrize("is_published_first", [True, False])
@pytest.mark.slow
async def test_a_unit_that_left_before_its_cancellation_is_not_shown_as_cancelled(
    office: CaseOffice, *, is_published_first: bool
) -> None:
    case = await Case.open(office)
    await case.decide("cancellation")
    if is_published_first:
        assert (await case.publish())["measure"] == "cancellation"

    await leave_before_the_cancellation(office, case.id)
    result = (
        (await office.officer(5).get("/v1/case-results"))["items"][0]
        if is_published_first
        else await case.publish()
    )

    assert result["measure"] is None
    assert result["left_before_cancellation"] is True
    assert result["member_id"] == office.units[C]
    outcomes = (await office.officer(5).get("/v1/case-results/statistics"))["outcomes"]
    assert [outcome["measure"] for outcome in outcomes] == [None]

    corrected = {"text": {"zh": "该单位已先行退出。"}}
    await case.as_officer(2, "addendum", corrected)

    latest = (await office.officer(5).get("/v1/case-results"))["items"][0]
    assert latest["edition"] == 2
    assert latest["left_before_cancellation"] is True


@pytest.mark.slow
async def test_result_keeps_its_document_number_when_a_moot_cancellation_takes_effect(
    office: CaseOffice,
) -> None:
    case = await Case.open(office)
    await case.decide("cancellation")
    await leave_before_the_cancellation(office, case.id)
    await case.publish(document_number="RESULT/1")
    async with office.database.begin() as tx:
        await record_cancellation_effect(tx, case.id, Effect("ended"))

    (result,) = await office.officer(5).list_all("/v1/case-results")
    assert (result["edition"], result["document_number"]) == (2, "RESULT/1")


async def leave_before_the_cancellation(office: CaseOffice, case_id: str) -> None:
    """Apply the membership service's event that the unit withdrew before its cancellation."""
    async with office.database.begin() as tx:
        await record_cancellation_effect(tx, case_id, Effect("moot", ended_by="withdrawn"))


async def test_extensions_of_the_organ_are_limited_and_visible_to_the_authority(
    office: CaseOffice,
) -> None:
    case = await Case.open(office)
    (term,) = (await office.officer(5).get(case.path))["deadlines"]
    latest = date.fromisoformat(term["due_on"]) + timedelta(days=90)

    async def extend(until: date, expect: int) -> Any:
        body = {"text": "等待鉴定。", "deadline": term["rule"], "until": until.isoformat()}
        return await case.as_officer(1, "extension", body, expect)

    refused = await extend(date(2099, 12, 31), 422)
    assert (refused["code"], refused["latest_on"]) == ("too_much_time", latest.isoformat())
    authority: Caller = office.app.as_("authority", Role.AUTHORITY)
    assert (await authority.request("GET", case.path)).status_code == 404
    await extend(latest, 200)
    (read,) = (await authority.get(f"{case.path}/docket"))["items"]
    assert (read["action"], read["text"]) == ("extension", "等待鉴定。")
