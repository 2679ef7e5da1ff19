"""Factories of valid requests for the operations on the association's name, emblem (``seal``) and mailbox."""

import io

import segno

from deploy.demo.example import ASSOCIATION
from tests.support.requests.world import Request, Who, World


def png_image(shade: int = 155) -> bytes:
    """Return a valid PNG image. Each ``shade`` of red produces a different file."""
    file = io.BytesIO()
    segno.make_qr("seal").save(file, kind="png", scale=4, dark=(shade, 0, 0))
    return file.getvalue()


async def read_association(_: World) -> Request:
    return Request("GET", "/v1/association", Who.PUBLIC)


async def name_association(_: World) -> Request:
    return Request("PUT", "/v1/association", Who.SECRETARY, ASSOCIATION)


async def set_seal(_: World) -> Request:
    file = {"Content-Type": "application/octet-stream"}
    return Request("PUT", "/v1/association/seal", Who.SECRETARY, content=png_image(), headers=file)


async def remove_seal(_: World) -> Request:
    return Request("DELETE", "/v1/association/seal", Who.SECRETARY)


async def read_seal(world: World) -> Request:
    url = (await world.send(await set_seal(world))).json()["seal_url"]
    return Request("GET", url[url.index("/v1/") :], Who.PUBLIC)


async def read_mailbox(_: World) -> Request:
    return Request("GET", "/v1/mailbox", Who.PUBLIC)


async def read_invitation_email(_: World) -> Request:
    return Request("GET", "/v1/mailbox/invitation?name_zh=示例公司", Who.REGISTRAR)


async def report_mailbox(_: World) -> Request:
    return Request("POST", "/v1/mailbox/reports", Who.OPERATOR, {"fault": None})


ASSOCIATION_REQUESTS = (
    read_association,
    name_association,
    set_seal,
    remove_seal,
    read_seal,
    read_mailbox,
    read_invitation_email,
    report_mailbox,
)
