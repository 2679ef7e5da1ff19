"""Builds the data of the notifications service."""

from collections.abc import Callable
from functools import partial
from typing import Any

from deploy.demo.caller import path_of
from deploy.demo.meeting import INVITATION, REPLIES
from shared.kernel.actor import Role
from tests.bench.growth.office import GrowthClients, Record, do, each
from tests.support.eventually import eventually
from tests.support.requests.mistake import WHY
from tests.support.requests.world import a_circular

CIRCULARS = 10
WORDING = "amendments.proposal.extended.v1"

_COPY_RESPONSES = """
    CREATE TEMPORARY TABLE earlier AS
    SELECT id, questions IS NOT NULL AS has_slip FROM notices
    WHERE about_id LIKE 'cir%' AND audience = 'all' AND id <> '{notice}';
    INSERT INTO notice_readings (notice_id, member_id, read_at, read_by, acknowledged_at, acknowledged_by)
    SELECT e.id, member_id, read_at, read_by, acknowledged_at, acknowledged_by
    FROM earlier AS e, notice_readings WHERE notice_id = '{notice}';
    INSERT INTO replies (notice_id, member_id, reply)
    SELECT e.id, member_id, reply FROM earlier AS e, replies WHERE e.has_slip AND notice_id = '{notice}'
"""


async def connect_systems(office: GrowthClients, url_of: Callable[[str], str]) -> None:
    """Register the webhook endpoints of a few members, including the first."""

    async def connect(index: int) -> Record:
        member, body = office.member(index), {"target_url": url_of(office.units[index])}
        endpoint = await member.post("/v1/webhook-endpoints", body, expect=201)

        async def is_active() -> bool:
            return (await member.get(path_of(endpoint)))["status"] == "active"

        await eventually(is_active)
        return endpoint

    own, *_ = await office.repeat(2, connect)
    delivery = (await office.member(0).get(f"{path_of(own)}/deliveries"))["items"][0]
    office.sample(own, delivery, f"/receivers/{own['id']}")


async def send_circulars(office: GrowthClients) -> None:
    """Send circulars, most of them to all members, and leave drafts.

    Two thirds of the members reply to the last circular through the API. SQL copies their replies and acknowledgements
    to the other circulars. The last ten are e-mailed.
    """
    secretary = office.secretary

    async def draft(body: Any) -> Record:
        return await secretary.post("/v1/circulars", body, expect=201)

    async def send(number: int) -> Record:
        few = {"kind": "members", "members": [office.units[office.other(number)]]}
        acknowledged = a_circular(acknowledgement_required=True)
        kinds = (acknowledged, a_circular(), acknowledged, INVITATION, a_circular(audience=few))
        return await do(secretary, await draft(kinds[number % len(kinds)]), "issue")

    await each(range(CIRCULARS * (office.scale - 1)), send)
    await office.resume_emails()
    first, mistaken, *_ = await each(range(CIRCULARS), send)
    unsent, *_ = await office.repeat(1, lambda _: draft(a_circular()))
    file = await secretary.post(
        f"{path_of(unsent)}/documents?title=a.pdf", content=b"%PDF-1.7", expect=201
    )
    last = await do(secretary, await draft(INVITATION), "issue")
    notice, plain = [
        (await secretary.get(f"/v1/notices?about_id={one['id']}"))["items"][0]["id"]
        for one in (last, first)
    ]
    replying = [index for index in range(len(office.units)) if index % 3]
    await each(replying, partial(_reply, office, notice))
    upload = await office.member(0).post(
        f"/v1/inbox/{notice}/reply/files?title=a.pdf", content=b"%PDF-1.7", expect=201
    )
    office.sample(f"/inbox/reply-files/{upload['id']}")
    await office.sql("notifications", _COPY_RESPONSES.format(notice=notice))
    office.sample(f"/wordings/{WORDING}")
    office.sample(last, first, unsent, f"{path_of(unsent)}/documents/{file['id']}")
    office.sample(*(f"/{kind}/{id}" for id in (notice, plain) for kind in ("notices", "inbox")))
    office.sample(f"/notices/{notice}/replies/{office.units[replying[-1]]}")
    office.sample(await do(office.officer(Role.SECRETARY, 2), mistaken, "blocking", WHY, 202))


async def _reply(office: GrowthClients, notice: str, index: int) -> None:
    """Send a member's reply to the invitation. Every other one has a file."""
    member = office.member(index)
    path = f"/v1/inbox/{notice}/reply"

    first, *others = REPLIES[index % len(REPLIES)]
    if index % 2:
        file = await member.post(f"{path}/files?title=a.pdf", content=b"%PDF-1.7", expect=201)
        first = {**first, "盖章件": file["id"]}
    await member.put(path, {"answers": [first, *others]})


async def petition(office: GrowthClients) -> None:
    """Submit petitions, and answer every other one."""

    async def submit(number: int) -> Record:
        member = office.member(0 if number < 2 else office.other(number))
        body = {"title": "统一接口", "text": "请反映。"}
        made = await member.post("/v1/petitions", body, expect=201)
        if number % 2:
            answer = {"petitions": [made["id"]], "text": "已公布统一接口。"}
            await office.secretary.post("/v1/petitions/answer", answer)
        return made

    office.sample(*(await office.repeat(8, submit))[:2])
