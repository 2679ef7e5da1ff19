"""Recording public holidays, which postpones running deadlines in all services."""

from datetime import date, timedelta
from typing import Any

import pytest

from deploy.demo.caller import Caller, path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient
from tests.support.requests.world import application_fields
from tests.support.scenario import Scenario, association
from tests.support.scenarios.house_rules import rule_change, rule_value
from tests.support.scenarios.inbox import wait_for_notices
from tests.support.scenarios.proposals import propose
from tests.support.scenarios.register_samples import IDENTIFIERS

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B, ENDS, LEAVES = range(4)
ANY = {"If-Match": "*"}
DAY = timedelta(days=1)
SERVICES = ("cases", "amendments", "membership", "notifications")
Deadlines = dict[tuple[str, str], date]


async def set_rule(scenario: Scenario, key: str, days: int) -> None:
    if (await rule_value(scenario, key))["days"] != days:
        pending = await scenario.with_role(Role.SECRETARY).post(
            "/v1/interpretations", rule_change(key, days=days), expect=409
        )
        await scenario.with_role(Role.REGISTRAR).approve(pending)


async def record_days_off(scenario: Scenario, **body: Any) -> None:
    pending = await scenario.with_role(Role.SECRETARY).post("/v1/days-off", body, expect=202)
    await scenario.with_role(Role.REGISTRAR).approve(pending)


async def running_deadlines(readers: list[Caller]) -> Deadlines:
    """Return the running deadlines that any of ``readers`` sees, keyed by rule and resource URL."""
    found = {}
    for reader in readers:
        for service in SERVICES:
            answer = await reader.request("GET", f"/v1/{service}-agenda?days=200")
            for due in answer.json()["items"] if answer.status_code == 200 else ():
                if due["binds"] and not due["waits_for"]:
                    found[due["rule"], due["url"]] = date.fromisoformat(due["due_on"])
    return found


async def start_deadlines(scenario: Scenario) -> str:
    """Start a deadline of each kind and return the path of an open ballot."""
    secretary, registrar = scenario.with_role(Role.SECRETARY), scenario.with_role(Role.REGISTRAR)
    ballot = f"/v1/{await propose(scenario, secretary, 'art_5')}"
    # Long enough for the ballot's notice period to end even after the longest holiday.
    await scenario.advance_days(26)
    await propose(scenario, scenario.unit(A), "art_8")
    await scenario.dispute(A, B)
    await scenario.report(A, B)
    asked = {"text": "请自查。", "provisions": ["art_13"], "audience": {"kind": "all"}}
    await scenario.officer(1).post("/v1/inspections", asked, expect=201)
    for identifier in IDENTIFIERS:
        body = {**application_fields(f"person-{scenario.units[0]}"), "identifier": identifier}
        application = await scenario.person().post("/v1/applications", body, expect=201)
    await registrar.post(f"{path_of(application)}/approval", headers=ANY)
    await scenario.unit(LEAVES).post(
        f"/v1/members/{scenario.units[LEAVES]}/withdrawal", headers=ANY
    )
    ended = f"/v1/members/{scenario.units[ENDS]}/dissolution"
    shown = await registrar.post(ended, {"evidence": "2026-118"}, headers=ANY)
    (ending,) = shown["details"]["announced_endings"]
    await scenario.as_("second", Role.REGISTRAR).post(f"/v1/endings/{ending['id']}/confirmation")
    draft = {
        "category": "regulation",
        "title": {"zh": "通知"},
        "body": {"zh": "请执行。"},
        "audience": {"kind": "all"},
        "acknowledgement_required": True,
    }
    made = await secretary.post("/v1/circulars", draft, expect=201)
    await secretary.post(f"{path_of(made)}/issue", headers=ANY)
    await secretary.post(
        "/v1/interpretations", rule_change("dispute.answer_term", days=20), expect=409
    )
    return ballot


async def first_year_without_holidays(office: PortalClient, today: date) -> int:
    year = today.year + 1
    while (await office.api.get(f"/v1/days-off?year={year}"))["is_known"]:
        year += 1
    return year


@pytest.mark.soak
async def test_the_holiday_form_checks_dates_before_saving(suite: Suite) -> None:
    office = PortalClient(suite, "secretary", Role.SECRETARY)

    assert "Enter at least one date" in (await office.submit("/days-off/new")).text

    slip = await office.submit("/days-off/new", {"days_off": "1月1日\n2月30日"})
    assert "Line 2 contains no date" in slip.text
    assert "2月30日" in slip.text

    preview = await office.submit("/days-off/new", {"days_off": "8月16日"})
    assert "Nothing has been saved yet" in preview.text


@pytest.mark.soak
async def test_the_holidays_page_says_whether_postponement_is_on(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        office = PortalClient(suite, "secretary", Role.SECRETARY)

        await set_rule(scenario, "holidays.CN", 0)
        assert "Postponement is off" in await office.text("/days-off")

        await set_rule(scenario, "holidays.CN", 1)
        assert "Postponement is on" in await office.text("/days-off")


async def reach_december_without_next_years_holidays(
    scenario: Scenario, office: PortalClient
) -> int:
    """Turn postponement on, advance at least to 3 December, and return the year whose holidays are missing."""
    today = date.fromisoformat((await office.api.get("/v1/days-off"))["today"])
    year = await first_year_without_holidays(office, today)
    await set_rule(scenario, "holidays.CN", 1)
    second_of_december = date(year - 1, 12, 2)
    await scenario.advance_days(max((second_of_december - today).days, 1))
    await scenario.advance_days(1)  # another run of the timer, which must not remind again
    return year


async def assert_one_reminder_is_sent(office: PortalClient, year: int) -> None:
    reminders = await wait_for_notices(office.api, "amendments.days_off.entry_due", 1, str(year))
    assert len(reminders) == 1


@pytest.mark.soak
async def test_secretary_is_reminded_from_december_until_next_years_holidays_are_recorded(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        office = PortalClient(suite, "secretary", Role.SECRETARY)
        year = await reach_december_without_next_years_holidays(scenario, office)
        task = f"Enter the public holidays for {year}"
        warning = f"schedule for {year} has not been recorded"

        await assert_one_reminder_is_sent(office, year)
        assert task in await office.text("/")
        assert warning in await office.text("/days-off")

        holidays = "1月1日\n2月1日至9日\n5月1日至5日\n10月1日至7日"
        await record_days_off(scenario, year=year, days_off=holidays)
        assert task not in await office.text("/")
        assert warning not in await office.text("/days-off")


def require_every_kind_of_deadline(running: Deadlines) -> None:
    """Check the setup: a kind of deadline that is not running would go untested."""
    assert {key.partition(".")[0] for key, _ in running} == {
        *("application", "ballot", "circular", "dispute", "ending", "inspection"),
        *("pending_act", "proposal", "violation", "withdrawal"),
    }


async def assert_one_officer_moves_no_deadline(
    secretary: Caller, pending: Any, readers: list[Caller], before: Deadlines
) -> None:
    await secretary.approve(pending, expect=403)
    assert before.items() <= (await running_deadlines(readers)).items()


async def assert_all_deadlines_move_past_the_holidays(
    readers: list[Caller], before: Deadlines
) -> Deadlines:
    """Return the moved deadlines."""

    async def all_have_moved() -> bool:
        now = await running_deadlines(readers)
        return all(now[term] > day for term, day in before.items())

    await eventually(all_have_moved)
    after = await running_deadlines(readers)
    assert set(after.values()).isdisjoint(before.values())
    return after


async def assert_the_periods_in_the_rules_are_unchanged(secretary: Caller, rulebook: Any) -> None:
    assert await secretary.get("/v1/rulebook") == rulebook


async def assert_members_are_notified_of_the_new_dates(
    scenario: Scenario, after: Deadlines
) -> None:
    new = {key: day for (key, _), day in after.items()}
    for place, kind, day in (
        (B, "cases.matter.updated", new["dispute.answer_term"]),
        (B, "cases.inspection.answer_due", new["inspection.answer_term"]),
        (B, "amendments.proposal.last_day_moved", new["proposal.support_term"]),
        (B, "amendments.proposal.extended", new["ballot.voting_term"] + DAY),
        (B, "notifications.circular.acknowledgement_due", new["circular.acknowledgement_term"]),
        (ENDS, "membership.member.ending_notified", new["ending.objection_term"] + DAY),
        (LEAVES, "membership.member.withdrawal_moved", new["withdrawal.notice_term"] + DAY),
    ):
        await wait_for_notice_text(scenario.unit(place), kind, f"{day.day} {day:%B %Y}")
    assert len(await wait_for_notices(scenario.unit(B), "amendments.days_off.", 1)) == 1


async def assert_no_deadline_moves_back(
    scenario: Scenario, readers: list[Caller], before: Deadlines, after: Deadlines, ballot: str
) -> None:
    """Check on the day after a dissolved member's original deadline to object."""
    secretary = scenario.with_role(Role.SECRETARY)
    today = date.fromisoformat((await secretary.get("/v1/days-off"))["today"])
    await scenario.advance_days(
        (deadline_for_rule(before, "ending.objection_term") - today).days + 1
    )

    assert (await scenario.public().get(f"/v1/members/{scenario.units[ENDS]}"))[
        "status"
    ] != "ceased"
    assert (await running_deadlines(readers)).items() <= after.items()
    (extension,) = (await secretary.get(ballot))["extensions"]
    assert "public holiday" in extension["reason"]


async def test_members_can_rely_on_the_new_dates_when_holidays_postpone_running_deadlines(
    suite: Suite,
) -> None:
    """A deadline moves only on approval, members are told its new date, and it never moves back.

    Ten kinds of deadline are running. Two officers declare their last days holidays, and later retract that.
    """
    async with association(suite, 12) as scenario:
        await set_rule(scenario, "holidays.CN", 1)
        await set_rule(scenario, "withdrawal.notice_term", 20)
        ballot = await start_deadlines(scenario)
        secretary, registrar = map(scenario.with_role, (Role.SECRETARY, Role.REGISTRAR))
        readers = [secretary, registrar, scenario.officer(1), scenario.unit(B)]
        before, rulebook = await running_deadlines(readers), await secretary.get("/v1/rulebook")
        require_every_kind_of_deadline(before)

        # The last day of each running deadline becomes a holiday.
        days = {"year": min(before.values()).year, "days_off": "、".join(map(str, before.values()))}
        pending = await secretary.post("/v1/days-off", days, expect=202)
        await assert_one_officer_moves_no_deadline(secretary, pending, readers, before)
        await registrar.approve(pending)

        after = await assert_all_deadlines_move_past_the_holidays(readers, before)
        await assert_the_periods_in_the_rules_are_unchanged(secretary, rulebook)
        await assert_members_are_notified_of_the_new_dates(scenario, after)

        await record_days_off(scenario, year=days["year"], days_taken_back=days["days_off"])
        await assert_no_deadline_moves_back(scenario, readers, before, after, ballot)


async def test_recording_the_same_holidays_again_needs_no_approval(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        secretary = scenario.with_role(Role.SECRETARY)
        today = date.fromisoformat((await secretary.get("/v1/days-off"))["today"])
        days = {"year": today.year + 1, "days_off": "8月17日"}
        await record_days_off(scenario, **days)

        await secretary.post("/v1/days-off", days, expect=200)


def deadline_for_rule(terms: Deadlines, key: str) -> date:
    return next(day for (one, _), day in terms.items() if one == key)


async def wait_for_notice_text(reader: Caller, kind: str, words: str) -> None:
    async def is_told() -> bool:
        return any(words in notice for notice in await wait_for_notices(reader, kind, 1))

    await eventually(is_told)
