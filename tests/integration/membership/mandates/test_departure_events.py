"""The end of a person's or system's last mandate is published, so that their webhooks stop. Nothing else is."""

import pytest

from deploy.demo.caller import path_of
from shared.contracts.membership_systems import PersonLeft, SystemDisconnected
from shared.kernel.actor import Role
from tests.support.membership.office import DAY, MembershipOffice
from tests.support.membership.representatives import appoint, edit, end_in, hand_over, removal_of

WEBHOOK = f"whe_{'1' * 32}"
EVIDENCE = {"evidence": "来函"}

each_kind = pytest.mark.parametrize(
    ("kind", "event"), [("entrusted", PersonLeft), ("machine", SystemDisconnected)]
)


async def departures(office: MembershipOffice, event=PersonLeft) -> list[tuple[str, list[str]]]:
    """Return the mandate and the kept webhooks of each published event."""
    return [
        (published.data["representative_id"], published.data.get("keep_webhooks", []))
        for published in await office.published_events(event)
    ]


@each_kind
@pytest.mark.parametrize(("body", "kept"), [(None, []), ({"keep_webhooks": [WEBHOOK]}, [WEBHOOK])])
async def test_a_removal_keeps_only_the_webhooks_that_it_names(office, kind, event, body, kept):
    unit = await office.member()
    mandate = await appoint(office, unit, "holder", kind=kind)

    await office.chair(unit).post(removal_of(mandate), body)

    assert await departures(office, event) == [(mandate["id"], kept)]


@each_kind
async def test_a_revocation_is_a_departure_once_it_is_approved(office, kind, event):
    mandate = await appoint(office, await office.member(), "holder", kind=kind)
    path = f"{path_of(mandate)}/revocation"
    await office.registrar.post(path, EVIDENCE)
    assert await departures(office, event) == []

    await office.app.as_("second", Role.REGISTRAR).post(path, EVIDENCE)

    assert await departures(office, event) == [(mandate["id"], [])]


@each_kind
async def test_an_expiry_is_a_departure_but_its_warning_is_not(office, kind, event):
    unit = await office.member()
    mandate = await appoint(office, unit, "holder", kind=kind, valid_until=await end_in(office, 3))
    await office.advance(3 * DAY)
    assert await departures(office, event) == []

    await office.advance(DAY)

    assert await departures(office, event) == [(mandate["id"], [])]


async def test_nobody_keeps_their_own_webhooks(office):
    unit = await office.member()
    mandate = await appoint(office, unit, "wang", "all")

    problem = await office.app.as_("wang").post(
        removal_of(mandate), {"keep_webhooks": [WEBHOOK]}, expect=403
    )

    assert problem["code"] == "own_webhooks_kept"


async def test_kept_webhooks_do_not_stop_on_the_last_day_of_the_removed_mandate(office):
    unit = await office.member()
    mandate = await appoint(office, unit, "wang", valid_until=await end_in(office, 3))
    await office.chair(unit).post(removal_of(mandate), {"keep_webhooks": [WEBHOOK]})

    await office.advance(5 * DAY)

    assert await departures(office) == [(mandate["id"], [WEBHOOK])]


@pytest.mark.parametrize(("extended_from", "has_left"), [(3, False), (10, True)])
async def test_an_expiry_is_no_departure_only_if_another_mandate_follows_at_once(
    office, extended_from, has_left
):
    unit = await office.member()
    await appoint(office, unit, "wang", "all", valid_until=await end_in(office, 3))
    await appoint(office, unit, "wang", "vote", valid_from=await end_in(office, extended_from))

    await office.advance(5 * DAY)

    assert bool(await departures(office)) is has_left


async def test_cancelling_a_mandate_that_has_not_begun_is_no_departure(office):
    unit = await office.member()
    later = await appoint(office, unit, "wang", valid_from=await end_in(office, 3))

    await office.chair(unit).post(removal_of(later))

    assert await departures(office) == []


async def test_an_edit_is_no_departure(office):
    unit = await office.member()
    person = await appoint(office, unit, "wang")
    system = await appoint(office, unit, "vendor", kind="machine")

    await edit(office.chair(unit), person, "vote")
    await office.chair(unit).post(f"{path_of(system)}/reading", {"reads_all": True})

    assert await departures(office) + await departures(office, SystemDisconnected) == []


async def test_a_handover_is_no_departure(office):
    await hand_over(office, await office.member(), "successor")

    assert await departures(office) == []
