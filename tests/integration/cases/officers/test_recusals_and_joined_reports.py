"""The file of a case: joined reports, recusals and challenges (Art. 22)."""

from typing import Any

from deploy.demo.association import CONDUCT, NO_CONFLICT, TEXT
from deploy.demo.caller import Caller
from tests.support.cases.office import CaseOffice
from tests.support.cases.reports import file_report
from tests.support.cases.violation_case import Case

A, B, C, D = range(4)
STATEMENT = {"text": "说明。"}


async def act(caller: Caller, path: str, action: str, **body: Any) -> Any:
    return await caller.post(f"{path}/{action}", {**STATEMENT, **body}, headers={"If-Match": "*"})


async def assert_a_recusal_from_the_reporter_hides_the_case(office: CaseOffice, case: Any) -> None:
    officer, conflict = office.officer(4), {"unit": office.units[A], "reason": "亲属关系。"}

    await officer.post("/v1/recusals", conflict, expect=201)

    answer = await officer.request("GET", f"/v1/violation-cases/{case['id']}")
    assert answer.status_code == 404


async def test_a_moved_report_hides_its_new_case_from_officers_recused_from_the_reporter(
    office: CaseOffice,
) -> None:
    """The reporter objects to the first case, so the report moves to the second. That case now involves both units."""
    allegations = {"allegations": [{**CONDUCT, "citation": "第十三条"}]}
    report = {"respondent": office.units[C], "text": TEXT, **allegations}
    filed = await office.unit(A).post("/v1/reports", report, expect=201)
    path = f"/v1/reports/{filed['id']}"
    opening = {"respondent": office.units[C], **STATEMENT, "allegations": [CONDUCT]}
    cases = [
        await office.officer(3).post("/v1/violation-cases", opening, expect=201) for _ in range(2)
    ]
    await act(office.officer(1), path, "joining", case_id=cases[0]["id"])
    await act(office.unit(A), path, "objection")

    moved = await act(office.officer(2), path, "joining", case_id=cases[1]["id"])

    assert moved["case_id"] == cases[1]["id"]
    other = await office.officer(3).get(f"/v1/violation-cases/{cases[1]['id']}")
    assert other["units"] == sorted([office.units[A], office.units[C]])
    await assert_a_recusal_from_the_reporter_hides_the_case(office, cases[1])


async def test_officer_sees_the_case_again_after_a_rejected_challenge_but_stays_replaced(
    office: CaseOffice,
) -> None:
    opening = {"respondent": office.units[C], **STATEMENT, "allegations": [CONDUCT]}
    case = await office.officer(3).post("/v1/violation-cases", opening, expect=201)
    path, take = f"/v1/violation-cases/{case['id']}", {"capacity": "investigator"}

    async def assign(officer: int) -> None:
        body = {**take, **NO_CONFLICT}
        await office.officer(officer).post(f"{path}/assignment", body)

    challenged, first_replacement, last_replacement = 1, 2, 4
    await assign(challenged)
    await act(office.officer(challenged), path, "service")
    await act(office.unit(C), path, "challenge", **take)
    await assign(first_replacement)
    await assign(last_replacement)

    await act(office.officer(3), path, "rejection", **take)

    assert (await office.officer(challenged).request("GET", path)).status_code == 200
    present = [
        participant["subject"]["sub"]
        for participant in (await office.officer(3).get(path))["participants"]
        if participant["capacity"] == "investigator" and participant["until"] is None
    ]
    assert present == [f"officer {last_replacement}"]


async def test_report_joined_to_a_published_case_is_answered_at_once(office: CaseOffice) -> None:
    case = await Case.open(office)
    await case.decide("circular")
    await case.publish()
    report = await file_report(office, office.unit(A))

    joined = await act(office.officer(3), report, "joining", case_id=case.id)

    assert (joined["status"], joined["case_id"]) == ("answered", case.id)
