"""What an appeal, and the ruling on it, do to a cancelled membership (Art. 23)."""

import pytest

from services.cases.docket.domain.acts import Effect
from services.cases.memberships.usecases import (
    record_cancellation_effect,
    record_counted_cancellation,
)
from shared.contracts.cases import CancellationDecided, CancellationStayed, MeasureAnnulled
from shared.contracts.membership import Ending
from shared.kernel.actor import Role
from tests.support.cases.deadlines import advance_days, day_in, iso_day_in, suspend
from tests.support.cases.letters import record_letter
from tests.support.cases.postings import unposted_kinds
from tests.support.cases.violation_case import COMPLETE_RESPONSE, FINDINGS, STATEMENT, C, Case

pytestmark = pytest.mark.asyncio(loop_scope="session")

APPEAL = "reconsideration-request"
REVIEWER = ("officer 3", Role.CASE_OFFICER)


async def expelled(office, in_days=None):
    """Return a case whose decision cancels the membership at once, or in some days."""
    case = await Case.open(office)
    await case.serve()
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", {**FINDINGS, "intended": "cancellation"})
    await advance_days(office, 16)
    await case.assign(2, "decider")

    day = in_days and await iso_day_in(office, in_days)
    await case.as_officer(
        2, "decision", {**STATEMENT, "measure": "cancellation", "effective_on": day}
    )
    return case


async def end_membership(case, days_ago=0):
    """Report that the register has carried out the case's cancellation."""
    office = case.office
    day = await day_in(office, -days_ago)
    office.register.end(office.units[C], Ending.CANCELLED, since=day, case=case.id)
    await office.follow_register()


async def report_as_moot(case, ended_by):
    async with case.office.database.begin() as tx:
        await record_cancellation_effect(tx, case.id, Effect("moot", ended_by=ended_by))


async def appeal(case):
    await case.do(case.unit, APPEAL, COMPLETE_RESPONSE)
    await case.assign(3, "reviewer")


async def appealed_three_days_after_the_ending(office):
    case = await expelled(office)
    await end_membership(case)
    await advance_days(office, 3)
    await appeal(case)
    return case


async def readmit(case, in_days, expect=200):
    ruling = {
        **STATEMENT,
        "outcome": "annulled",
        "cancellation": "readmitted",
        "readmitted_from": await iso_day_in(case.office, in_days),
    }
    return await case.as_officer(3, "reconsideration", ruling, expect)


async def ended_on(case):
    return (await case.office.officer().get(f"{case.path}/standing"))["ended_on"]


async def actions_in(case):
    docket = await case.office.officer().list_all(f"{case.path}/docket")
    return [entry["action"] for entry in docket]


# The day of readmission


@pytest.mark.parametrize("in_days", [1, -4], ids=["in the future", "before the ending"])
async def test_a_day_of_readmission_that_the_register_would_refuse_is_refused(office, in_days):
    case = await appealed_three_days_after_the_ending(office)

    problem = await readmit(case, in_days, expect=422)

    assert problem["code"] == "readmission_out_of_range"
    assert problem["earliest_on"] == await iso_day_in(office, -3)
    assert problem["latest_on"] == await iso_day_in(office, 0)
    assert await office.published_events(MeasureAnnulled.type) == []


@pytest.mark.parametrize("in_days", [0, -3], ids=["today", "the day of the ending"])
@pytest.mark.slow
async def test_a_readmission_can_begin_from_the_ending_up_to_today(office, in_days):
    case = await appealed_three_days_after_the_ending(office)

    await readmit(case, in_days)

    (annulment,) = await office.published_events(MeasureAnnulled.type)
    assert annulment["readmitted_from"] == await iso_day_in(office, in_days)


@pytest.mark.slow
async def test_any_day_of_readmission_is_accepted_if_the_membership_never_ended(office):
    case = await expelled(office, in_days=5)
    await appeal(case)

    await readmit(case, in_days=30)

    assert await unposted_kinds(office) == []


@pytest.mark.slow
async def test_the_register_is_told_that_a_membership_never_ended_if_the_ruling_says_so(office):
    case = await expelled(office, in_days=5)
    await appeal(case)

    await readmit(case, in_days=0)

    (annulment,) = await office.published_events(MeasureAnnulled.type)
    assert (annulment["outcome"], annulment["readmitted_from"]) == ("never_ceased", None)


@pytest.mark.slow
async def test_any_day_of_readmission_is_accepted_if_the_company_has_rejoined(office):
    case = await appealed_three_days_after_the_ending(office)
    office.register.accede(office.units[C])
    await office.follow_register()

    await readmit(case, in_days=30)


@pytest.mark.slow
async def test_any_day_of_readmission_is_accepted_if_another_cancellation_takes_over(office):
    second = await expelled(office)
    case = await appealed_three_days_after_the_ending(office)
    await report_as_moot(second, ended_by="cancelled")

    await readmit(case, in_days=30)


async def test_the_ruling_that_readmits_a_member_must_be_posted(office):
    case = await appealed_three_days_after_the_ending(office)

    await readmit(case, in_days=0)

    assert await unposted_kinds(office) == ["reconsideration"]


@pytest.mark.slow
async def test_the_form_does_not_ask_about_a_membership_that_never_ended(office, pages):
    case = await expelled(office, in_days=5)
    await appeal(case)
    path = f"{case.path}/reconsideration"
    assert "readmitted" not in await pages.text(REVIEWER, path)

    await pages.complete(REVIEWER, path, {"outcome": "annulled", "text": "证据不足。"})

    (annulment,) = await office.published_events(MeasureAnnulled.type)
    assert annulment["outcome"] == "never_ceased"


@pytest.mark.slow
async def test_the_form_asks_how_an_ended_membership_is_restored(office, pages):
    case = await appealed_three_days_after_the_ending(office)

    form = await pages.text(REVIEWER, f"{case.path}/reconsideration")

    assert "The organization is readmitted" in form


@pytest.mark.slow
async def test_a_ruling_does_not_speak_of_readmission_if_the_membership_never_ended(office, pages):
    case = await expelled(office, in_days=5)
    await appeal(case)

    await readmit(case, in_days=0)

    page = await pages.text(C, case.path)
    assert "readmitted" not in page
    assert "has not ended the membership" in page


# Appeals by post


@pytest.mark.parametrize(
    ("days_after_ending", "days_before_ending", "stays"),
    [(0, 1, True), (7, 1, True), (8, 1, False), (1, 0, False)],
    ids=["the next morning", "seven days later", "eight days later", "arrived on the day"],
)
async def test_a_letter_stays_an_expulsion_if_it_arrived_before_and_is_recorded_within_a_week(
    office, days_after_ending, days_before_ending, stays
):
    case = await expelled(office, in_days=3)
    await advance_days(office, 3)
    await end_membership(case)
    await advance_days(office, days_after_ending)

    await record_letter(case, APPEAL, days_ago=days_after_ending + days_before_ending)

    assert bool(await office.published_events(CancellationStayed.type)) is stays
    assert (await ended_on(case) is None) is stays


async def test_an_ending_that_crosses_the_stay_is_not_recorded_in_the_case(office):
    case = await expelled(office, in_days=3)
    await advance_days(office, 3)
    await record_letter(case, APPEAL, days_ago=1)

    await end_membership(case)

    assert "effect" not in await actions_in(case)


@pytest.mark.slow
async def test_a_letter_does_not_undo_the_expulsion_of_a_company_that_has_rejoined(office):
    case = await expelled(office, in_days=3)
    await advance_days(office, 3)
    await end_membership(case)
    office.register.accede(office.units[C])
    await office.follow_register()

    await record_letter(case, APPEAL, days_ago=1)

    assert await office.published_events(CancellationStayed.type) == []


async def stayed_before_the_ending_was_reported(office):
    """Return a case whose appeal by post was recorded while the register's news was held up, and the day of the ending."""
    case = await expelled(office, in_days=3)
    await advance_days(office, 3)
    await record_letter(case, APPEAL, days_ago=1)
    await end_membership(case)
    return case, await day_in(office, 0)


async def report_as_counted(case, day):
    async with case.office.database.begin() as tx:
        await record_counted_cancellation(tx, case.id, day)


@pytest.mark.slow
async def test_the_case_records_the_ending_if_the_company_rejoined_before_the_stay(office, pages):
    case, day = await stayed_before_the_ending_was_reported(office)
    office.register.accede(office.units[C])
    await office.follow_register()

    for _ in range(2):
        await report_as_counted(case, day)

    docket = await office.officer().list_all(f"{case.path}/docket")
    assert [entry["action"] for entry in docket].count("effect") == 1
    assert await ended_on(case) == str(day)
    assert "<b>End of membership:" in await pages.open(REVIEWER, case.path)


@pytest.mark.slow
async def test_the_case_records_no_ending_that_its_stay_will_undo(office):
    case, day = await stayed_before_the_ending_was_reported(office)

    await report_as_counted(case, day)

    assert await ended_on(case) is None


@pytest.mark.slow
async def test_an_ending_that_is_reversed_and_repeated_on_the_same_day_is_recorded_again(office):
    case = await expelled(office)
    await end_membership(case)
    office.register.reinstate(office.units[C])

    await end_membership(case)

    assert (await actions_in(case)).count("effect") == 2


# A cancellation that another one came before


@pytest.mark.slow
async def test_a_moot_cancellation_moves_with_the_deadline_to_appeal(office):
    case = await expelled(office, in_days=40)
    await report_as_moot(case, ended_by="cancelled")

    await suspend(case, days=60)

    *_, latest = await office.published_events(CancellationDecided.type)
    assert latest["effective_at"][:10] > await iso_day_in(office, 60)


@pytest.mark.slow
async def test_a_case_says_once_that_its_cancellation_is_moot(office):
    case = await expelled(office)

    await report_as_moot(case, ended_by="withdrawn")
    await report_as_moot(case, ended_by="withdrawn")

    assert (await actions_in(case)).count("effect") == 1
