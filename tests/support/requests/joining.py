"""Factories of valid requests for joining on paper and for inviting members by e-mail."""

from datetime import datetime

from deploy.demo.caller import if_match, path_of
from shared.kernel.time_limits import civil_day
from tests.support.postgres import ZONE
from tests.support.requests.member import get, post
from tests.support.requests.world import Request, Who, World


async def submit_paper(world: World) -> Request:
    made = await world.application("approval")
    return post(f"{path_of(made)}/paper-submission", Who.APPLICANT, {"document_id": None})


async def return_paper(world: World) -> Request:
    sent = (await world.send(await submit_paper(world))).json()
    json = {"reasons": "未加盖公章。"}
    return post(f"{path_of(sent)}/paper-return", Who.REGISTRAR, json, headers=if_match(sent))


async def record_paper(world: World) -> Request:
    made = await world.application("approval")
    json = {
        "signed_on": str(civil_day(datetime.fromisoformat(made["created_at"]), ZONE)),
        "clerk": {"name": "李敏", "scopes": ["circulars"]},
    }
    return post(f"{path_of(made)}/paper-signature", Who.REGISTRAR, json, headers=if_match(made))


async def list_member_access(_: World) -> Request:
    return get("/v1/member-access", Who.REGISTRAR)


async def read_member_access_summary(_: World) -> Request:
    return get("/v1/member-access/summary", Who.REGISTRAR)


async def report_sign_in(_: World) -> Request:
    return post("/v1/me/sign-in", Who.FULL)


async def invite_contacts(_: World) -> Request:
    return post("/v1/member-access/invitations", Who.REGISTRAR, {})


EMAIL_SIGN_IN_OPERATIONS = {
    ("membership", "invite_contacts"),
    ("notifications", "send_test_email"),
    ("notifications", "resend_email"),
}
"""These succeed only with a mail server, or with sign-in by e-mail. `World` has neither."""

JOINING_REQUESTS = (
    submit_paper,
    return_paper,
    record_paper,
    list_member_access,
    read_member_access_summary,
    report_sign_in,
    invite_contacts,
)
