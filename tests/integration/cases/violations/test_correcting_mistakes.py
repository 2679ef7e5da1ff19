"""Correcting officers' mistakes, and which officers may decide a case (Art. 22, 23)."""

from datetime import date, timedelta
from typing import Any

import pytest
import pytest_asyncio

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
OPENER = 5  # the officer who opens a case in ``Case.open``
DUPLICATE_OPENER, CHALLENGED = 6, 4  # the opener and the investigator of the case ``duplicate``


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


async def assert_the_opener_cannot_discontinue(case: Case) -> None:
    alone = await case.as_officer(OPENER, "discontinuance", expect=403)

    assert alone["code"] == "took_part"


async def assert_a_colleague_discontinues_without_notice_or_result(case: Case) -> None:
    ended = await case.as_officer(1, "discontinuance", {"text": "选错了单位。"})

    assert (ended["status"], ended["allowed_actions"]) == ("discontinued", [])
    assert (await case.unit.request("GET", case.path)).status_code == 404
    await case.as_officer(1, "publication", {"text": {"zh": "结果。"}}, expect=409)


async def assert_the_report_is_screened_again(officer: Caller, report: str) -> None:
    back = await officer.get(report)
    assert (back["status"], back["case_id"]) == ("received", None)

    refusal = await officer.post(f"{report}/refusal", STATEMENT, headers=ANY_VERSION)
    assert refusal["status"] == "refused"


async def test_a_second_officer_can_undo_the_opening_of_an_unserved_case(
    office: CaseOffice,
) -> None:
    report = await file_report(office, office.unit(A))
    opening = {**STATEMENT, "allegations": [CONDUCT]}
    opened = await office.officer(OPENER).post(f"{report}/opening", opening, headers=ANY_VERSION)
    case = Case(office, f"/v1/violation-cases/{opened['case_id']}")

    await assert_the_opener_cannot_discontinue(case)
    await assert_a_colleague_discontinues_without_notice_or_result(case)
    await assert_the_report_is_screened_again(office.officer(OPENER), report)


async def assert_the_discontinuance_cannot_be_appealed(case: Case) -> None:
    refused = await case.do(case.unit, "reconsideration-request", STATEMENT, expect=409)

    assert refused["code"] == "not_decided"


async def assert_the_result_is_published_anonymously(case: Case) -> None:
    result = await case.publish("案件终止。")

    assert result["member_id"] is None
    assert result["measure"] is None
    assert result["provisions"] == ["art_13"]
    assert (await case.unit.get(case.path))["status"] == "published"


async def test_discontinuance_of_a_served_case_is_final_and_needs_a_result(
    office: CaseOffice,
) -> None:
    case = await Case.open(office)
    await case.serve()

    ended = await case.as_officer(2, "discontinuance", {"text": "重复立案。"})

    assert ended["status"] == "decided"  # the status in which a case awaits publication
    await assert_the_discontinuance_cannot_be_appealed(case)
    await assert_the_result_is_published_anonymously(case)


async def join(case: Case, into: Case, expect: int = 200) -> Any:
    return await case.as_officer(1, "joining", {**STATEMENT, "case_id": into.id}, expect)


@pytest_asyncio.fixture(loop_scope="session")
async def report(office: CaseOffice) -> str:
    """The path of a report by A."""
    return await file_report(office, office.unit(A))


@pytest_asyncio.fixture(loop_scope="session")
async def duplicate(office: CaseOffice, report: str) -> Case:
    """A served case that was opened on the report, and whose investigator the respondent has challenged."""
    opening = {**STATEMENT, "allegations": [CONDUCT]}
    opened = await office.officer(DUPLICATE_OPENER).post(
        f"{report}/opening", opening, headers=ANY_VERSION
    )
    case = Case(office, f"/v1/violation-cases/{opened['case_id']}")
    await case.assign(CHALLENGED, "investigator")
    await case.as_officer(CHALLENGED, "service")
    await case.do(case.unit, "challenge", {**STATEMENT, "capacity": "investigator"})
    return case


@pytest_asyncio.fixture(loop_scope="session")
async def remaining(office: CaseOffice, duplicate: Case) -> Case:
    """Another served case against the duplicate's respondent."""
    case = await Case.open(office)
    await case.serve()
    return case


async def advance_to_the_decision(case: Case) -> None:
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", FINDINGS)
    await case.office.advance_days(15)  # the time for the hearing


@pytest.mark.slow
async def test_a_served_case_joins_only_another_served_case_of_its_respondent(
    office: CaseOffice, duplicate: Case
) -> None:
    unserved = await Case.open(office)
    of_another_respondent = await Case.open(office, respondent=D)

    assert (await join(duplicate, of_another_respondent, 422))["code"] == "source_unknown"
    assert (await join(duplicate, duplicate, 422))["code"] == "source_unknown"
    assert (await join(duplicate, unserved, 409))["code"] == "not_served"


async def test_the_remaining_case_takes_over_a_joined_case_with_its_report(
    office: CaseOffice, report: str, duplicate: Case, remaining: Case
) -> None:
    joined = await join(duplicate, remaining)

    assert (joined["status"], joined["case_id"]) == ("joined", remaining.id)
    shown = await office.officer(OPENER).get(remaining.path)
    assert set(shown["reports"]) == {report.rpartition("/")[2], duplicate.id}
    assert (await duplicate.unit.get(duplicate.path))["status"] == "joined"


async def test_an_officer_who_was_challenged_in_a_joined_case_cannot_see_the_remaining_case(
    office: CaseOffice, duplicate: Case, remaining: Case
) -> None:
    await join(duplicate, remaining)

    assert (await office.officer(CHALLENGED).request("GET", remaining.path)).status_code == 404


@pytest.mark.slow
async def test_the_opener_of_a_joined_case_cannot_decide_the_remaining_case(
    duplicate: Case, remaining: Case
) -> None:
    await join(duplicate, remaining)
    await advance_to_the_decision(remaining)

    refused = await remaining.assign(DUPLICATE_OPENER, "decider", expect=403)

    assert refused["code"] == "took_part"


@pytest.mark.slow
async def test_the_result_of_the_remaining_case_answers_the_report_of_a_joined_case(
    office: CaseOffice, report: str, duplicate: Case, remaining: Case
) -> None:
    await join(duplicate, remaining)
    await advance_to_the_decision(remaining)
    await remaining.assign(2, "decider")
    await remaining.as_officer(2, "decision", DECISION)

    await remaining.publish()

    assert (await office.unit(A).get(report))["status"] == "answered"


async def assert_only_its_author_withdraws_a_recusal_and_only_once(
    office: CaseOffice, declared: Any
) -> None:
    officer, colleague = office.officer(1), office.officer(2)
    path, why = f"/v1/recusals/{declared['id']}/withdrawal", {"reason": "选错了单位。"}

    assert declared["allowed_actions"] == ["withdrawal"]
    await colleague.request("POST", path, why, expect=404)
    await officer.request("POST", path, why, expect=204)
    await officer.request("POST", path, why, expect=404)


async def assert_the_list_shows_the_reason_and_protects_automatic_recusals(officer: Caller) -> None:
    """An assignment recuses the officer from the unit's disputes, and that recusal cannot be withdrawn."""
    by_reason = {one["reason"]: one for one in (await officer.get("/v1/recusals"))["items"]}

    assert by_reason["亲属关系。"]["lifted_because"] == "选错了单位。"
    assert by_reason["assigned to a violation_case"]["allowed_actions"] == []


async def assert_colleagues_see_the_reason_in_the_next_assignment(office: CaseOffice) -> None:
    again = await Case.open(office)

    await again.assign(1, "investigator")

    taken = (await office.officer(OPENER).get(f"{again.path}/docket"))["items"][-1]["details"]
    assert taken["conflict_taken_back"] == "选错了单位。"


async def test_mistaken_recusal_can_be_withdrawn_and_the_reason_is_recorded(
    office: CaseOffice,
) -> None:
    case, officer = await Case.open(office), office.officer(1)
    await case.assign(1, "investigator")
    conflict = {"unit": office.units[C], "reason": "亲属关系。"}
    declared = await officer.post("/v1/recusals", conflict, expect=201)
    assert (await officer.request("GET", case.path)).status_code == 404

    await assert_only_its_author_withdraws_a_recusal_and_only_once(office, declared)

    assert await current_holders(case, "investigator") == ["officer 1"]
    await assert_the_list_shows_the_reason_and_protects_automatic_recusals(officer)
    await assert_colleagues_see_the_reason_in_the_next_assignment(office)


async def test_withdrawing_a_recusal_does_not_take_a_dispute_back_from_the_new_mediator(
    office: CaseOffice,
) -> None:
    """Art. 21."""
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
    former_investigator, investigator, decider, publisher, uninvolved = 4, 1, 2, 6, 3
    case = await Case.open(office)
    await case.assign(former_investigator, "investigator")
    await case.as_officer(former_investigator, "service")
    await case.assign(investigator, "investigator")
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(investigator, "findings", FINDINGS)
    await office.advance_days(15)  # the time for the hearing

    assert (await case.assign(OPENER, "decider", expect=403))["code"] == "took_part"
    refused = await case.assign(former_investigator, "decider", expect=403)
    assert refused["code"] == "has_another_capacity"

    await case.assign(decider, "decider")
    await case.as_officer(decider, "decision", DECISION)
    await case.as_officer(publisher, "publication", {"text": {"zh": "结果。"}})
    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)

    assert (await case.assign(publisher, "reviewer", expect=403))["code"] == "took_part"
    await case.assign(uninvolved, "reviewer")
    await case.as_officer(uninvolved, "reconsideration", {**STATEMENT, "outcome": "confirmed"})


async def assert_a_result_lists_its_editions_newest_first(office: CaseOffice, result: Any) -> None:
    unknown_result = "/v1/case-results/99"

    editions = await office.officer(5).get(f"/v1/case-results/{result['number']}/editions")

    assert [edition["text_zh"] for edition in editions["items"]] == [
        "经复议，未违反公约。",
        "违反第十三条。",
    ]
    await office.officer(5).get(f"{unknown_result}/editions", expect=404)


async def test_annulling_a_finding_without_a_measure_adds_an_edition_that_names_no_unit(
    office: CaseOffice,
) -> None:
    case = await Case.open(office)
    await case.decide(None, finding(1, adverse=False))
    assert (await case.publish("违反第十三条。"))["member_id"] == office.units[C]

    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)
    await case.assign(3, "reviewer")
    await case.as_officer(3, "reconsideration", {**STATEMENT, "outcome": "annulled"})
    result = await case.publish("经复议，未违反公约。", by=3)

    assert result["member_id"] is None
    assert result["edition"] == 2
    await assert_a_result_lists_its_editions_newest_first(office, result)


@pytest.mark.parametrize("is_published_first", [True, False])
@pytest.mark.slow
async def test_a_unit_that_left_before_its_cancellation_is_not_shown_as_cancelled(
    office: CaseOffice, *, is_published_first: bool
) -> None:
    """This holds for the result, for the statistics, and for a later edition of the result."""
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


async def extend(case: Case, term: Any, until: date, expect: int) -> Any:
    body = {"text": "等待鉴定。", "deadline": term["rule"], "until": until.isoformat()}
    return await case.as_officer(1, "extension", body, expect)


async def assert_a_longer_extension_is_refused(case: Case, term: Any, latest: date) -> None:
    refused = await extend(case, term, date(2099, 12, 31), 422)

    assert (refused["code"], refused["latest_on"]) == ("too_much_time", latest.isoformat())


async def assert_the_authority_sees_only_the_extension(case: Case, term: Any, latest: date) -> None:
    authority: Caller = case.office.app.as_("authority", Role.AUTHORITY)
    assert (await authority.request("GET", case.path)).status_code == 404

    await extend(case, term, latest, 200)

    (read,) = (await authority.get(f"{case.path}/docket"))["items"]
    assert (read["action"], read["text"]) == ("extension", "等待鉴定。")


async def test_the_organ_extends_its_own_deadline_by_at_most_90_days_and_under_oversight(
    office: CaseOffice,
) -> None:
    case = await Case.open(office)
    (term,) = (await office.officer(OPENER).get(case.path))["deadlines"]
    latest = date.fromisoformat(term["due_on"]) + timedelta(days=90)

    await assert_a_longer_extension_is_refused(case, term, latest)
    await assert_the_authority_sees_only_the_extension(case, term, latest)
