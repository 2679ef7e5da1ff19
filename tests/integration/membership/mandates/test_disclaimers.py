"""Officers disclaim the mandates that a member has given them without their consent."""

from dataclasses import dataclass
from datetime import timedelta

import pytest
import pytest_asyncio

from deploy.demo.caller import Caller, if_match
from services.membership.officers.usecases import sync_officers_from_settings
from shared.contracts.membership_officers import MandatesDisclaimed
from shared.kernel.actor import Role
from tests.support.membership.office import Json, Unit
from tests.support.requests.world import a_mandate


async def appoint(office, unit, sub):
    return await office.chair(unit).post(f"{unit.path}/representatives", a_mandate(sub), 201)


async def take_office(office, sub):
    async with office.database.begin() as tx:
        named = {sub: frozenset({Role.REGISTRAR})}
        await sync_officers_from_settings(tx, named, office.service.suite.trusted_issuer)
    return office.app.as_(sub, Role.REGISTRAR)


async def disclaim(caller, unit, expect=201):
    return await caller.post("/v1/disclaimers", {"member_id": unit.member_id}, expect)


async def revoke(office, unit, mandate, *, by, expect):
    path = f"{unit.path}/representatives/{mandate['id']}/revocation"
    seen = if_match(await office.read(unit))
    return await by.post(path, {"evidence": "来函"}, expect, headers=seen)


@dataclass
class ConflictOfInterest:
    unit: Unit
    second: Caller
    unwanted_mandate: Json
    clerks_mandate: Json


@pytest_asyncio.fixture(loop_scope="session")
async def conflict(office):
    """A member has appointed the second registrar, whose approval the revocation of its clerk's mandate awaits."""
    unit, second = await office.member(), await take_office(office, "second")
    unwanted, clerk = await appoint(office, unit, "second"), await appoint(office, unit, "clerk")
    await revoke(office, unit, clerk, by=office.registrar, expect=200)
    return ConflictOfInterest(unit, second, unwanted, clerk)


async def approve_revocation(office, conflict, *, expect):
    return await revoke(
        office, conflict.unit, conflict.clerks_mandate, by=conflict.second, expect=expect
    )


async def remove_and_appoint_again(office, conflict):
    unit, unwanted = conflict.unit, conflict.unwanted_mandate
    await office.chair(unit).post(f"{unit.path}/representatives/{unwanted['id']}/removal")
    await appoint(office, unit, "second")


async def test_a_disclaimer_lifts_a_conflict_of_interest(office, conflict):
    refusal = await approve_revocation(office, conflict, expect=403)
    assert refusal["code"] == "officer_is_concerned"

    await disclaim(conflict.second, conflict.unit)

    assert (await approve_revocation(office, conflict, expect=200))["status"] == "ended"


@pytest.mark.slow
async def test_a_disclaimer_also_covers_a_later_appointment(office, conflict):
    await disclaim(conflict.second, conflict.unit)

    await remove_and_appoint_again(office, conflict)

    mandates = (await conflict.second.get("/v1/me"))["mandates"]
    assert [mandate["is_disclaimed"] for mandate in mandates] == [True]
    assert (await approve_revocation(office, conflict, expect=200))["status"] == "ended"


@pytest.mark.slow
async def test_a_disclaimer_repeated_after_a_new_appointment_is_recorded_once(office, conflict):
    disclaimer = await disclaim(conflict.second, conflict.unit)
    await remove_and_appoint_again(office, conflict)

    repeated = await disclaim(conflict.second, conflict.unit)

    assert repeated == disclaimer
    other_officer = office.app.as_("other", Role.MEDIATOR)
    assert (await other_officer.get("/v1/disclaimers"))["items"] == [disclaimer]
    assert len(await office.published_events(MandatesDisclaimed)) == 1


async def test_a_members_own_people_cannot_disclaim(office):
    unit = await office.member()
    await appoint(office, unit, "early")
    await disclaim(office.app.as_("early"), unit, 404)
    assert (await disclaim(await take_office(office, "early"), unit, 409))[
        "code"
    ] == "mandate_is_own"
    assert (await disclaim(office.registrar, unit, 409))["code"] == "no_mandate_to_disclaim"


async def test_an_officer_of_unknown_standing_can_disclaim_only_an_unused_mandate(office):
    """The roles come from an identity provider, so the time of the appointment is unknown."""
    unit = await office.member()
    for sub in ("used", "unused"):
        await appoint(office, unit, sub)
    await office.app.as_("used").request("POST", "/v1/me/sign-in", expect=204)
    await disclaim(office.app.as_("used", Role.MEDIATOR), unit, 409)
    await disclaim(office.app.as_("unused", Role.MEDIATOR), unit)


async def test_the_mandate_of_a_member_that_has_left_can_be_disclaimed(office):
    unit = await office.member()
    await appoint(office, unit, "registrar")
    await office.withdraw(unit)
    await disclaim(office.registrar, unit)


async def test_an_officer_of_unknown_standing_can_disclaim_a_removed_mandate(office):
    """Otherwise a member could appoint a mediator, file a dispute, and remove the mandate to exclude them for good."""
    unit = await office.member()
    given = await appoint(office, unit, "mediator")
    await office.chair(unit).post(f"{unit.path}/representatives/{given['id']}/removal")
    await disclaim(office.app.as_("mediator", Role.MEDIATOR), unit)


async def test_a_mandate_given_before_taking_office_is_own_even_if_it_starts_later(office):
    unit = await office.member()
    async with office.database.begin() as tx:
        mandate = a_mandate("early", valid_from=(tx.now + timedelta(days=9)).isoformat())
    await office.chair(unit).post(f"{unit.path}/representatives", mandate, 201)
    refusal = await disclaim(await take_office(office, "early"), unit, 409)
    assert refusal["code"] == "mandate_is_own"
