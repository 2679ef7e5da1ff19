"""Factories of valid requests for the operations on reply slips, the forms with which members answer a circular."""

from typing import Any

from tests.support.requests.member import get, post
from tests.support.requests.world import Request, Who, World

REPLY = {"answers": [{"是否参加": "参加"}]}
FILE: dict[str, Any] = {
    "content": b"%PDF-1.7",
    "headers": {"Content-Type": "application/octet-stream"},
}


async def _notice_with_reply_slip(world: World) -> str:
    """Issue a circular with a reply form to the member ``world.own``, and return the id of its notice."""
    audience = {"kind": "members", "members": [world.own]}
    slip = "是否参加：参加/不参加\n盖章件：文件"
    circular = await world.circular("issue", audience=audience, reply_slip=slip)
    found = await world.as_(Who.SECRETARY).get(f"/v1/notices?about_id={circular['id']}")
    return str(found["items"][0]["id"])


async def reply_to_notice(world: World) -> Request:
    return Request(
        "PUT", f"/v1/inbox/{await _notice_with_reply_slip(world)}/reply", Who.FULL, REPLY
    )


async def add_reply_file(world: World) -> Request:
    return post(
        f"/v1/inbox/{await _notice_with_reply_slip(world)}/reply/files?title=a.pdf",
        Who.FULL,
        **FILE,
    )


async def download_reply_file(world: World) -> Request:
    file = (await world.send(await add_reply_file(world))).json()
    return get(f"/v1/inbox/reply-files/{file['id']}", Who.FULL)


async def enter_reply(world: World) -> Request:
    path = f"/v1/notices/{await _notice_with_reply_slip(world)}/replies/{world.own}"
    return Request("PUT", path, Who.SECRETARY, REPLY)


async def enter_reply_file(world: World) -> Request:
    path = (
        f"/v1/notices/{await _notice_with_reply_slip(world)}/replies/{world.own}/files?title=a.pdf"
    )
    return post(path, Who.SECRETARY, **FILE)


async def list_replies(world: World) -> Request:
    entered = await enter_reply(world)
    await world.send(entered)
    return get(entered.path.rpartition("/")[0], Who.SECRETARY)


async def read_reply_totals(world: World) -> Request:
    replies = await list_replies(world)
    return get(replies.path.replace("/replies", "/reply-totals"), Who.SECRETARY)


async def download_reply_files(world: World) -> Request:
    upload = await enter_reply_file(world)
    file = (await world.send(upload)).json()
    path = upload.path.rpartition("/")[0]
    answers = [{"是否参加": "参加", "盖章件": file["id"]}]
    await world.send(Request("PUT", path, Who.SECRETARY, {"answers": answers}))
    return get(f"{path.partition('/replies')[0]}/reply-files", Who.SECRETARY)


async def forward_replies(world: World) -> Request:
    replies = await world.as_(Who.SECRETARY).get((await list_replies(world)).path)
    today = (await world.as_(Who.SECRETARY).get("/v1/register"))["as_of"]
    sending = {"department": "通信管理局", "sent_on": today, "receipt": "收文118号"}
    return post(f"/v1/circulars/{replies['about_id']}/forwarding", Who.SECRETARY, sending)


async def mark_forwarding_in_error(world: World) -> Request:
    forwarding = await forward_replies(world)
    await world.send(forwarding)
    return post(f"{forwarding.path}-in-error", Who.SECRETARY, {"number": 1, "reason": "日期有误。"})


async def send_test_email(world: World) -> Request:
    return post(f"/v1/circulars/{(await world.circular())['id']}/test-email", Who.SECRETARY)


async def resend_email(world: World) -> Request:
    notice_id = await _notice_with_reply_slip(world)
    return post(f"/v1/notices/{notice_id}/addressees/{world.own}/email", Who.SECRETARY)


REPLY_REQUESTS = (
    send_test_email,
    resend_email,
    forward_replies,
    mark_forwarding_in_error,
    reply_to_notice,
    add_reply_file,
    download_reply_file,
    enter_reply,
    enter_reply_file,
    list_replies,
    read_reply_totals,
    download_reply_files,
)
