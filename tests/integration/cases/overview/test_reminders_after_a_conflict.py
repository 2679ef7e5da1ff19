"""A declared conflict of interest silences the shared inbox, so each officer who can see the matter is e-mailed."""

from collections import Counter

import pytest

from deploy.demo.association import NO_CONFLICT
from services.cases.overview.usecases.reminders import next_morning_at
from shared.contracts.cases import AccountReminded, OfficerReminded
from shared.kernel.actor import Role
from shared.timers import seconds_until_due
from tests.support.cases.disputes import A, file_dispute
from tests.support.cases.office import CaseOffice
from tests.support.cases.officer_alerts import advance_and_list_reminders, alerted_stages
from tests.support.cases.reports import file_report
from tests.support.cases.submissions import address_of, caller_for, employ, post
from tests.support.cases.violation_case import C, Case

pytestmark = pytest.mark.slow


async def declare_conflict(office: CaseOffice, person: str) -> None:
    conflict = {"unit": office.units[C], "reason": "亲属"}
    await caller_for(office, person).post("/v1/recusals", conflict, expect=201)


async def reminders_by_address(office: CaseOffice) -> Counter[str]:
    return Counter(event["email"] for event in await office.published_events(OfficerReminded.type))


async def test_the_other_officers_are_reminded_of_a_deadline_as_often_as_the_inbox_would_be(
    office: CaseOffice,
) -> None:
    await employ(office, "officer 1", "officer 2", "officer 3", "mediator 1")
    await declare_conflict(office, "officer 3")
    for reporter in (0, 1):
        await file_report(office, office.unit(reporter))
    await advance_and_list_reminders(office, 2)
    before = await reminders_by_address(office)

    assert await advance_and_list_reminders(office, 13) == []

    # Screening is due on day 15, so the reminders come seven and three days before, and on that day.
    assert await reminders_by_address(office) - before == {
        address_of("officer 1"): 3,
        address_of("officer 2"): 3,
    }


async def test_the_timer_sleeps_when_nobody_can_be_reminded(office: CaseOffice) -> None:
    await employ(office, "officer 3")
    await declare_conflict(office, "officer 3")
    await file_report(office, office.unit(0))

    await advance_and_list_reminders(office, 1)

    assert await reminders_by_address(office) == {}
    assert await seconds_until_due(next_morning_at, office.app.database) > 0


@pytest.mark.parametrize(
    ("is_taken", "reminded"), [(False, ["mediator 1", "mediator 2"]), (True, ["mediator 1"])]
)
async def test_a_mediation_reaches_all_other_mediators_only_until_one_takes_it(
    office: CaseOffice, is_taken: bool, reminded: list[str]
) -> None:
    await employ(office, "mediator 1", "mediator 2", "mediator 3", "officer 1")
    await declare_conflict(office, "mediator 3")
    path = await file_dispute(office, C)
    for party in (A, C):
        await post(office.unit(party), f"{path}/mediation-consent", None)
    if is_taken:
        await post(caller_for(office, "mediator 1"), f"{path}/assignment", NO_CONFLICT)

    await advance_and_list_reminders(office, 2, "mediator")

    assert sorted(await reminders_by_address(office)) == list(map(address_of, reminded))


async def test_a_text_that_awaits_approval_reaches_the_other_officers(office: CaseOffice) -> None:
    await employ(office, "officer 6", "officer 7")
    await declare_conflict(office, "officer 7")
    case = await Case.open(office)
    await case.decide("circular")

    await case.as_officer(1, "publication", {"text": {"zh": "另写的正文。"}})

    assert await alerted_stages(office) == []
    assert await reminders_by_address(office) == {address_of("officer 6"): 1}


LI, WANG, ZHAO = (f"{name}@association.example" for name in ("li", "wang", "zhao"))
"""Accounts at an external identity provider, which have no officer record."""


async def sign_in(office: CaseOffice, account: str, role: Role = Role.CASE_OFFICER) -> None:
    await office.app.as_(account, role).request("GET", "/v1/cases-agenda")


async def report_a_member_with_a_conflict(office: CaseOffice) -> None:
    """Let Zhao declare a conflict with a member, report that member, and wait for the next morning."""
    await declare_conflict(office, ZHAO)
    await file_report(office, office.unit(0))
    await advance_and_list_reminders(office, 2)


async def test_with_a_provider_those_who_signed_in_with_the_role_are_reminded(
    office: CaseOffice,
) -> None:
    await sign_in(office, LI)
    await sign_in(office, WANG, Role.MEDIATOR)

    await report_a_member_with_a_conflict(office)

    assert list(await reminders_by_address(office)) == [LI]


async def test_an_account_that_is_no_address_is_reminded_too(office: CaseOffice) -> None:
    await sign_in(office, "7c1f0b52")

    await report_a_member_with_a_conflict(office)

    events = await office.published_events(AccountReminded.type)
    assert {event["sub"] for event in events} == {"7c1f0b52"}


async def test_an_officer_who_signs_in_without_the_role_is_not_reminded(office: CaseOffice) -> None:
    await sign_in(office, LI)
    await sign_in(office, LI, Role.SECRETARY)

    await report_a_member_with_a_conflict(office)

    assert await reminders_by_address(office) == {}


async def test_an_officer_who_stays_away_for_a_year_is_not_reminded(office: CaseOffice) -> None:
    await sign_in(office, LI)
    await declare_conflict(office, ZHAO)
    await advance_and_list_reminders(office, 366)

    await file_report(office, office.unit(0))
    await advance_and_list_reminders(office, 2)

    assert await reminders_by_address(office) == {}


async def test_the_remembered_roles_are_in_the_officers_personal_data(office: CaseOffice) -> None:
    officer = office.app.as_(LI, Role.CASE_OFFICER, Role.MEDIATOR)

    places = (await officer.get("/v1/cases-personal-data"))["places"]

    assert {(place["data"]["role"], place["kept_because"]) for place in places} == {
        ("case_officer", "in_use"),
        ("mediator", "in_use"),
    }
