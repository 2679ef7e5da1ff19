"""Factories of valid requests for the operations on oversight reports (complaints about the association's office)."""

import base64

from services.cases.encryption import Sealer, new_code
from tests.support.requests.world import Request, Who, World

PATH = "/v1/oversight-reports"
REPORT = {"text": "秘书处人员未回避。"}


def an_encrypted_message() -> str:
    """Return a base64-encoded message that is encrypted with a random key."""
    return base64.b64encode(Sealer("", "").seal(REPORT, new_code()).sealed).decode()


async def read_oversight_keys(_: World) -> Request:
    return Request("GET", f"{PATH}/key", Who.PUBLIC)


async def file_oversight_report(_: World) -> Request:
    return Request("POST", PATH, Who.PUBLIC, REPORT)


async def read_oversight_answers(world: World) -> Request:
    filed = await world.as_(Who.PUBLIC).post(PATH, REPORT, expect=201)
    return Request("POST", f"{PATH}/follow-up", Who.PUBLIC, {"code": filed["code"]})


async def list_oversight_reports(_: World) -> Request:
    return Request("GET", PATH, Who.AUTHORITY)


async def answer_oversight_report(world: World) -> Request:
    filed = await world.as_(Who.PUBLIC).post(PATH, REPORT, expect=201)
    path = f"{PATH}/ovs_{filed['receipt']['sha256'][:32]}/answer"
    return Request("POST", path, Who.AUTHORITY, {"sealed": an_encrypted_message()})


OVERSIGHT_REQUESTS = (
    read_oversight_keys,
    file_oversight_report,
    read_oversight_answers,
    list_oversight_reports,
    answer_oversight_report,
)
