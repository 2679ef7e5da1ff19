"""A termination takes effect on the day after its deadline, and a deadline on a holiday moves to a working day."""

from datetime import date, timedelta

import pytest

from shared.kernel.time_limits import end_of, next_working_day
from tests.support.membership.claim_codes import second_registrar
from tests.support.membership.member_changes import OBJECTION, member_status, record_ending
from tests.support.membership.office import DAY, MembershipOffice
from tests.support.membership.rulebooks import rulebook_in_force
from tests.support.postgres import ZONE


async def advance_until_deadline_is_holiday(
    office: MembershipOffice, days: int, **terms: int
) -> date:
    """Enable China's holidays and advance the clock until a period of ``days`` days would end on a non-working day.

    Return the next working day, which is the actual deadline.
    """
    await office.deliver(
        office.amendments, rulebook_in_force(await office.now(), 2, holidays__CN=1, **terms)
    )
    last = first = await office.today() + days * DAY
    while next_working_day(last, "CN") == last:
        last += DAY
    if last > first:
        await office.advance(last - first)
    return next_working_day(last, "CN")


async def advance_to_evening(office: MembershipOffice, day: date) -> None:
    await office.clock.advance_to(end_of(day, ZONE) - timedelta(hours=1))


async def test_a_unit_can_object_on_the_tenth_day(office: MembershipOffice) -> None:
    unit = await office.member()
    ending, tenth = await record_ending(office, unit), await office.today() + 10 * DAY
    await second_registrar(office).post(f"{ending}/confirmation")
    (due,) = (await office.chair(unit).get("/v1/membership-agenda"))["items"]
    assert due["due_on"] == f"{tenth}"
    await advance_to_evening(office, tenth)
    await office.chair(unit).post(f"{ending}/objection", OBJECTION)


@pytest.mark.slow
async def test_objection_deadline_on_a_holiday_moves_to_the_next_working_day(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    last = await advance_until_deadline_is_holiday(office, 10)
    ending = await record_ending(office, unit)
    confirmed = await second_registrar(office).post(f"{ending}/confirmation")
    assert confirmed["effective_on"] == f"{last + DAY}"


@pytest.mark.slow
async def test_withdrawal_takes_effect_after_the_full_notice_period(
    office: MembershipOffice,
) -> None:
    unit, by_letter = await office.member(), await office.member()
    last = await advance_until_deadline_is_holiday(office, 30, withdrawal__notice_term=30)
    assert (await office.withdraw(unit, last, expect=422))["earliest_on"] == f"{last + DAY}"
    await office.withdraw(unit)
    recorded = await office.registrar.get(
        await record_ending(office, by_letter, "written-withdrawal")
    )
    assert recorded["effective_on"] == f"{last + DAY}"
    await advance_to_evening(office, last)
    assert await member_status(office, unit) == "member"
    await office.advance(timedelta(hours=1))
    assert await member_status(office, unit) == "ceased"


async def test_confirmation_preserves_an_already_announced_effective_date(
    office: MembershipOffice,
) -> None:
    """Released versions announced the tenth day as the effective date."""
    unit = await office.member()
    ending, tenth = await record_ending(office, unit), await office.today() + 10 * DAY
    await office.execute(
        "UPDATE endings SET effective_on = effective_on - 1, effective_at = effective_at - interval '24 hours'"
    )
    confirmed = await second_registrar(office).post(f"{ending}/confirmation")
    assert confirmed["effective_on"] == f"{tenth}"
