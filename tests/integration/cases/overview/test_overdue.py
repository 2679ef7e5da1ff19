"""The totals of what the association is late with."""

from shared.kernel.actor import Role
from tests.support.cases.deadlines import advance_days, suspend
from tests.support.cases.reports import report_body
from tests.support.cases.violation_case import Case

PATH = "/v1/cases-figures/overdue"


async def test_each_secretary_gets_totals_by_officer_that_name_no_matter(office):
    secretaries = [office.app.as_(name, Role.SECRETARY) for name in ("li", "wang")]
    await office.unit(0).post("/v1/reports", report_body(office), expect=201)
    cases = [await Case.open(office, respondent) for respondent in (2, 3, 4, 5)]
    for case in cases[1:]:
        await case.assign(1, "investigator")
    await cases[3].as_officer(1, "service", {"text": "请答辩。"})
    await suspend(cases[3], 200)
    assert await secretaries[0].get(PATH) == {"totals": [], "suspended_cases": 1}

    await advance_days(office, 150)
    first, second = [await one.get(PATH) for one in secretaries]
    assert first == second
    assert [
        (one["kind"], one["officer"] and one["officer"]["sub"], one["count"])
        for one in first["totals"]
    ] == [("report", None, 1), ("violation_case", "officer 1", 2), ("violation_case", None, 1)]
    assert "cas_" not in str(first)

    await advance_days(office, 60)
    later = await secretaries[0].get(PATH)
    assert later["suspended_cases"] == 0
    assert later["totals"][0]["longest_days"] == first["totals"][0]["longest_days"] + 60
