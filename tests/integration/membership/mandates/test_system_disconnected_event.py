"""Every end of a system's access is published, and nothing else is."""

from deploy.demo.caller import path_of
from shared.contracts.membership_systems import SystemDisconnected
from shared.kernel.actor import Role
from tests.support.membership.office import DAY, MembershipOffice


async def test_only_removal_approved_revocation_and_expiry_disconnect_a_system(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    chair = office.chair(unit)

    async def appoint(name: str, **fields: str) -> str:
        body = {"kind": "machine", "name": name, "subject": {"sub": name}, "scopes": ["circulars"]}
        return path_of(await chair.post(f"{unit.path}/representatives", body | fields, expect=201))

    async def disconnected() -> list[str]:
        return [event.data["name"] for event in await office.published_events(SystemDisconnected)]

    person = await appoint("person", kind="entrusted")
    reader = await appoint("reader")
    removed = await appoint("removed")
    revoked = await appoint("revoked")
    await appoint("expired", valid_until=(await office.now() + 3 * DAY).isoformat())

    # None of these disconnects a system: a person's removal, wider read access, an unapproved revocation.
    await chair.post(f"{person}/removal")
    await chair.post(f"{reader}/reading", {"reads_all": True})
    await office.registrar.post(f"{revoked}/revocation", {"evidence": "来函"})
    await office.advance(2 * DAY)
    assert await disconnected() == []

    await chair.post(f"{removed}/removal")
    await office.app.as_("second", Role.REGISTRAR).post(
        f"{revoked}/revocation", {"evidence": "来函"}
    )
    await office.advance(2 * DAY)
    assert sorted(await disconnected()) == ["expired", "removed", "revoked"]
