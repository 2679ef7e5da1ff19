"""Builds the data of the membership service."""

import re
from random import Random

from deploy.demo.caller import path_of
from deploy.demo.member_list import invented_identifier, invented_member_list
from shared.kernel.actor import Role
from tests.bench.growth.office import GUEST, GrowthClients, Record, do, each
from tests.support.eventually import eventually
from tests.support.requests.member import CSV, INVITATION
from tests.support.requests.mistake import REFUSAL
from tests.support.requests.world import a_mandate, application_fields

EVIDENCE = {"evidence": "来函"}


async def wait_for_officers(office: GrowthClients) -> None:
    async def has_officers() -> bool:
        return (await office.registrar.request("GET", "/v1/officers/self")).is_success

    await eventually(has_officers)
    await office.settle()


def member_list(count: int) -> bytes:
    """Return a list in which a tenth of the members have no e-mail address."""
    return re.sub(rb"liaison\d{3}5@[^,]+", b"", invented_member_list(count))


async def import_members(office: GrowthClients, count: int) -> None:
    """Import the members. Each gets a legal representative.

    The first import has one member, so that the first bulletin lists all the others.
    """
    await wait_for_officers(office)
    header, first, *others = member_list(count).splitlines(keepends=True)
    await import_list(office, header + first, "with_extras=true")
    office.sample(await import_list(office, b"".join([header, *others]), "with_extras=true"))
    office.units = [member["id"] for member in await office.public.list_all("/v1/members")]
    own = office.units[0]
    office.sample(*(f"/{kind}/{own}" for kind in ("members", "votes", "clearances")))
    office.sample(f"/members/{own}/changes/1", "/log/1", "/log/1/tile/0/000.p/1")
    for service in ("membership", "amendments", "notifications"):
        office.sample(f"/operations/{service}/acts/{own}")
    await office.vacuum()
    await office.settle()


async def import_list(office: GrowthClients, file: bytes, query: str) -> Record:
    job = await office.registrar.post(f"/v1/imports?{query}", content=file, headers=CSV, expect=202)

    async def finished() -> Record:
        found = await office.registrar.get(path_of(job))
        return found["finished_at"] and found

    return await eventually(finished, within=600)


async def _apply(office: GrowthClients, sub: str) -> Record:
    body = {"identifier": invented_identifier(Random(sub)), **application_fields(sub)}
    return await office.person(sub).post("/v1/applications", body, expect=201)


async def come_and_go(office: GrowthClients) -> None:
    """Have members join and leave, for one month per unit of the scale. Each month ends with a bulletin."""
    for month in range(office.scale):
        for number in range(3):
            sub = f"dev:joining-{month}-{number}"
            application = await _apply(office, sub)
            await do(office.registrar, application, "approval")
            await do(office.person(sub), application, "instrument")
        await office.member(-1).post(f"/v1/members/{office.units[-1]}/withdrawal", {})
        left = office.units.pop()
        await office.advance(31)
    office.sample("/bulletins/1", f"/members/{left}")


async def appoint_representatives(office: GrowthClients) -> None:
    """Have a tenth of the members sign in, appoint and invite a colleague, and download a certificate."""

    async def act(index: int) -> list[Record]:
        member, path = office.member(index), f"/v1/members/{office.units[index]}"
        if index:  # the first member stays among those that can be invited
            await member.request("POST", "/v1/me/sign-in", expect=204)
        mandate = a_mandate(f"colleague@unit{index}.example")
        return [
            await member.post(f"{path}/representatives", mandate, expect=201),
            await member.post(f"{path}/invitations", INVITATION, expect=201),
            await member.post(f"{path}/certificates", expect=201),
        ]

    own, *_ = await each(range(0, len(office.units), 10), act)
    office.sample(*own, f"/verify/{own[-1]['id']}", f"/certificates/{own[-1]['id']}")


async def apply(office: GrowthClients) -> None:
    """Submit applications, and leave them in each state. The guest has one of each."""
    steps = (None, ("approval",), ("returning", {"missing": ["营业执照"]}), ("refusal", REFUSAL))

    async def submit(number: int) -> Record:
        sub = f"dev:applicant-{number}"
        body = {"identifier": invented_identifier(Random(sub)), **application_fields(GUEST)}
        if number < len(steps):
            application = await office.person(GUEST).post("/v1/applications", body, expect=201)
        else:
            application = await _apply(office, sub)
        if step := steps[number % len(steps)]:
            await do(office.registrar, application, *step)
        return application

    own = (await office.repeat(8, submit))[: len(steps)]
    path = f"{path_of(own[0])}/documents"
    file = await office.person(GUEST).post(f"{path}?title=a.pdf", content=b"%PDF-1.7", expect=201)
    office.sample(*own, f"{path}/{file['id']}")


async def keep_the_register(office: GrowthClients) -> None:
    """Enter what registrars enter: terminations, corrections, claim codes, deletion requests and checked lists."""
    registrar = office.officer(Role.REGISTRAR, 2)
    for number in range(office.scale):
        dissolved, corrected = ({"url": f"/v1/members/{office.units.pop()}"} for _ in range(2))
        await do(registrar, dissolved, "dissolution", EVIDENCE)
        await do(registrar, corrected, "correction", {"member_since": "2002-01-01", **EVIDENCE})
        code = await do(registrar, corrected, "claim-code", {"reasons": "法定代表人变更。"}, 201)
        person = {"person_email": f"person@unit{number}.example"}
        deletion = await registrar.post("/v1/deletion-requests", person, expect=201)
        checked = await import_list(
            office, invented_member_list(5, number), "dry_run=true&ask=true"
        )
    (ending,) = (await registrar.get("/v1/endings?limit=1"))["items"]
    officer = await office.officer(Role.CASE_OFFICER).get("/v1/officers/self")
    office.sample(corrected, ending, deletion, checked, officer, f"/workloads/{officer['id']}")
    office.sample(f"/claim-codes/{code['batch_id']}")


async def ask_to_invite_all(office: GrowthClients) -> None:
    """Leave a request to invite all members by e-mail waiting for approval."""
    inviting = office.officer(Role.REGISTRAR, 2)
    office.sample(await inviting.post("/v1/member-access/invitations", {}, expect=202))


async def revoke_mandates(office: GrowthClients) -> None:
    """Revoke the representatives of the last tenth of the members, so that an inspection asks them by post."""

    async def revoke(index: int) -> None:
        path = f"/v1/members/{office.units[index]}/representatives"
        for mandate in (await office.registrar.get(path))["items"]:
            for number in (1, 2):
                await do(office.officer(Role.REGISTRAR, number), mandate, "revocation", EVIDENCE)

    await each(range(len(office.units) * 9 // 10, len(office.units)), revoke)
