"""Every route that takes a file also takes it as ``multipart/form-data``, as frontends send it."""

import hashlib
from dataclasses import replace

import httpx
import pytest

from deploy.demo.caller import path_of
from shared.http.route import ServiceRoute
from tests.support.requests.association import png_image
from tests.support.requests.registry import REQUESTS
from tests.support.requests.world import Request, Who, World

pytestmark = pytest.mark.asyncio(loop_scope="session")

NOT_UPLOADS = {"take_bounce", "unsubscribe"}
"""The routes whose body is neither JSON nor a file."""


def as_form(request: Request, **fields: str) -> Request:
    """Wrap the request's body in a form, with a new boundary each time."""
    files = {"file": ("证据", request.content)}
    form = httpx.Request("POST", "http://suite.test", data=fields, files=files)
    headers = {**request.headers, "Content-Type": form.headers["Content-Type"]}
    return replace(request, content=form.read(), headers=headers)


def upload_operations(world: World) -> list[tuple[str, str]]:
    uploads = [
        (service, route.name)
        for service, app in world.apps.items()
        for route in app.routes
        if isinstance(route, ServiceRoute)
        and not route.body_rule.is_json
        and route.name not in NOT_UPLOADS
    ]
    assert len(uploads) >= 8, "too few upload routes were found"
    return uploads


async def test_evidence_sent_as_a_form_is_downloaded_unchanged(world: World) -> None:
    picture = png_image()
    upload = Request("POST", "/v1/documents", Who.FULL, content=picture)
    uploaded = await world.send(as_form(upload, note="截图"))
    document = uploaded.json()
    assert document["sha256"] == hashlib.sha256(picture).hexdigest()
    assert uploaded.headers["Gongyue-Ignored"] == "note"

    filing = await REQUESTS["cases", "file_dispute"](world)
    body = {**filing.json, "documents": [{"id": document["id"], "title": "evidence.png"}]}
    await world.as_(Who.FULL).post(filing.path, body, expect=201)

    downloaded = await world.as_(Who.OTHER).request("GET", path_of(document))
    assert downloaded.content == picture


@pytest.mark.slow
async def test_every_upload_route_gets_the_same_file_from_a_form(world: World) -> None:
    """Each file is sent in a form and then as a plain body, with the same idempotency key.

    Equal responses show that the bytes were equal, because a key is replayed only for the same bytes. The seal, which
    has no key, returns its checksum.
    """
    for operation in upload_operations(world):
        plain = await REQUESTS[operation](world)
        key = {"Idempotency-Key": "form-upload"}
        first = await world.send(as_form(plain), headers=key)
        assert first.is_success, (operation, first.text)

        repeated = await world.send(plain, headers=key)
        assert repeated.json() == first.json(), operation


@pytest.mark.slow
async def test_every_upload_route_refuses_a_file_that_was_serialized_as_json(world: World) -> None:
    for operation in upload_operations(world):
        upload = await REQUESTS[operation](world)
        headers = {**upload.headers, "Content-Type": "application/json; charset=utf-8"}

        response = await world.send(replace(upload, content=b"{}", headers=headers))

        assert response.status_code == 400, operation
        assert response.json()["errors"][0]["code"] == "serialized_file"


@pytest.mark.parametrize(
    ("content", "media_type"),
    [
        (b'{"visits": 3}', "application/json"),
        (b"{}\n{}\n", "application/json"),
        (b"{}", "application/octet-stream"),
    ],
)
async def test_a_json_file_can_be_evidence(world: World, content: bytes, media_type: str) -> None:
    headers = {"Content-Type": media_type}

    uploaded = await world.as_(Who.FULL).post(
        "/v1/documents", content=content, headers=headers, expect=201
    )

    assert uploaded["sha256"] == hashlib.sha256(content).hexdigest()


async def test_dry_run_as_a_form_field_does_not_start_a_real_import(world: World) -> None:
    upload = Request("POST", "/v1/imports", Who.REGISTRAR, content=b"name")
    response = await world.send(as_form(upload, dry_run="true"))
    assert response.status_code == 422
    (error,) = response.json()["errors"]
    assert (error["parameter"], error["code"]) == ("dry_run", "parameter_in_form")


async def test_one_click_unsubscription_takes_a_form_without_a_file(world: World) -> None:
    """RFC 8058 tells mail clients to send this form."""
    request = await REQUESTS["notifications", "unsubscribe"](world)
    response = await world.http.post(request.path, files={"List-Unsubscribe": (None, "One-Click")})
    assert response.status_code == 204
