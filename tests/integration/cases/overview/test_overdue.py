"""The totals of what the association is late with."""

from shared.kernel.actor import Role
from tests.support.cases.deadlines import advance_days, suspend
from tests.support.cases.reports import report_body
from tests.support.cases.violation_case import Case

PATH = "/v1/cases-figures/overdue"
CASE_ID_PREFIX = "cas_"


async def assert_each_secretary_gets_the_same_totals_by_officer(secretaries):
    """The suspended case is not overdue, and so is missing from officer 1's total."""
    first, second = [await one.get(PATH) for one in secretaries]

    assert first == second
    assert [
        (one["kind"], one["officer"] and one["officer"]["sub"], one["count"])
        for one in first["totals"]
    ] == [("report", None, 1), ("violation_case", "officer 1", 2), ("violation_case", None, 1)]
    return first


def assert_no_case_is_named(figures):
    assert CASE_ID_PREFIX not in str(figures)


async def assert_the_figures_follow_the_clock(office, secretary, first):
    await advance_days(office, 60)

    later = await secretary.get(PATH)
    assert later["suspended_cases"] == 0, "the suspension of 200 days has ended"
    assert later["totals"][0]["longest_days"] == first["totals"][0]["longest_days"] + 60


async def test_secretaries_get_anonymous_totals_of_overdue_work(office):
    secretaries = [office.app.as_(name, Role.SECRETARY) for name in ("li", "wang")]
    await office.unit(0).post("/v1/reports", report_body(office), expect=201)
    _unassigned, *assigned, suspended = [await Case.open(office, unit) for unit in (2, 3, 4, 5)]
    for case in (*assigned, suspended):
        await case.assign(1, "investigator")
    await suspended.as_officer(1, "service", {"text": "请答辩。"})
    await suspend(suspended, 200)
    assert await secretaries[0].get(PATH) == {"totals": [], "suspended_cases": 1}

    await advance_days(office, 150)  # past the deadlines for screening and investigation

    figures = await assert_each_secretary_gets_the_same_totals_by_officer(secretaries)
    assert_no_case_is_named(figures)
    await assert_the_figures_follow_the_clock(office, secretaries[0], figures)
