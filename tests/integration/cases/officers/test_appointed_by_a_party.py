"""A party cannot exclude an officer for good by appointing them, and its own people never get an officer's view."""

from datetime import timedelta

import pytest

from deploy.demo.association import NO_CONFLICT
from shared.contracts.base import envelope
from shared.contracts.membership_officers import MandatesDisclaimed
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from tests.support.cases.representatives import appoint_representative
from tests.support.cases.violation_case import STATEMENT, C, Case
from tests.support.messaging.event_pipeline import consume_events
from tests.support.staff import set_officer
from tests.support.suite import ISSUER


async def remove(office, mandate):
    office.register.now = await office.scalar("SELECT procedure_now()")
    office.register.remove(office.units[C], mandate)
    await office.sync_roster()


async def disclaim(office, sub):
    now = await office.scalar("SELECT procedure_now()")
    event = MandatesDisclaimed(
        disclaimer_id=new_id("dcl"),
        subject_issuer=ISSUER,
        subject_sub=sub,
        name=sub,
        member_id=office.units[C],
        legal_name_zh="示例",
        legal_name_en="Example",
        disclaimed_at=now,
    )
    sent = envelope(event, id=new_id("evt"), sequence=1, time=now)
    await consume_events(office.database, office.service.handlers, [sent])


async def can_read(office, sub, case):
    return (await office.app.as_(sub, member="none").request("GET", case.path)).is_success


@pytest.mark.parametrize("is_known", [True, False], ids=["own sign-in", "identity provider"])
async def test_a_mandate_blocks_an_assignment_only_until_it_ends_or_is_disclaimed(office, is_known):
    for number in (1, 2) if is_known else ():
        await set_officer(office, f"officer {number}", Role.CASE_OFFICER)
    case = await Case.open(office)
    await appoint_representative(office, "officer 1", is_removed=True)
    assert (await office.officer(1).get(case.path))["lacks_officer"] is None
    await case.assign(1, "investigator")

    first = await appoint_representative(office, "officer 2")
    assert (await case.assign(2, "investigator", 403))["code"] == "represents_unit"
    await disclaim(office, "officer 2")
    await remove(office, first)
    await appoint_representative(office, "officer 2")
    (conflict,) = (await case.assign(2, "investigator"))["conflicts"]
    assert conflict["is_disclaimed"]


async def test_an_ended_mandate_does_not_exclude_a_mediator(office):
    body = {**STATEMENT, "parties": [office.units[C]]}
    path = f"/v1/disputes/{(await office.unit(0).post('/v1/disputes', body, 201))['id']}"
    for place in (0, C):
        await office.unit(place).post(f"{path}/mediation-consent")
    await appoint_representative(office, "mediator", is_removed=True)
    await office.app.as_("mediator", Role.MEDIATOR).post(f"{path}/assignment", NO_CONFLICT)


async def test_a_mandate_from_before_taking_office_excludes_for_good(office):
    mandate = await appoint_representative(office, "officer 1")
    await set_officer(office, "officer 1", Role.CASE_OFFICER)
    await set_officer(office, "officer 1", Role.CASE_OFFICER, Role.MEDIATOR)
    case = await Case.open(office)
    await remove(office, mandate)
    await disclaim(office, "officer 1")
    await case.assign(1, "investigator", 403)


async def test_a_change_of_roles_is_not_a_new_appointment_but_a_return_is(office):
    for number in (1, 2):
        await set_officer(office, f"officer {number}", Role.MEDIATOR)
        await appoint_representative(office, f"officer {number}")
        await disclaim(office, f"officer {number}")
    await set_officer(office, "officer 2")
    for number in (1, 2):
        await set_officer(office, f"officer {number}", Role.CASE_OFFICER)
    case = await Case.open(office)
    await case.assign(2, "investigator", 403)
    await case.assign(1, "investigator")


async def test_an_external_person_keeps_the_case_unless_they_act_for_the_party(office):
    case = await Case.open(office)
    await case.serve()
    await set_officer(office, "lawyer", case=case.id)
    mandate = await appoint_representative(office, "lawyer")
    assert await can_read(office, "lawyer", case)
    await case.do(office.app.as_("lawyer", member=office.units[C]), "response")
    await remove(office, mandate)
    assert not await can_read(office, "lawyer", case)


async def test_a_mandate_that_was_given_earlier_but_starts_later_hides_the_case(office):
    case = await Case.open(office)
    await appoint_representative(office, "lawyer")
    await office.execute(
        "UPDATE roster_mandates SET valid_from = valid_from + :later WHERE subject LIKE '% lawyer'",
        later=timedelta(days=9),
    )
    await set_officer(office, "lawyer", case=case.id)
    assert not await can_read(office, "lawyer", case)


@pytest.mark.slow
async def test_an_officer_can_approve_a_request_about_a_member_after_disclaiming_it(office):
    case = await Case.open(office)
    await case.decide("circular")
    number = (await case.publish())["number"]
    path, reasons = f"/v1/case-results/{number}/blocking", {"reasons": "含有个人信息。"}
    pending = await office.officer(5).post(path, reasons, expect=202)
    await appoint_representative(office, "officer 4")
    await office.officer(4).approve(pending, 403)
    await disclaim(office, "officer 4")
    await office.officer(4).approve(pending)
