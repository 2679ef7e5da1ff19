"""Retries with an idempotency key: the server performs a POST once, even if the first response was lost."""

import asyncio
import json
import random
import socket
import sys
from collections import Counter
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import httpx
import pytest
from sqlalchemy import text

from deploy.demo.caller import Caller, if_match, path_of
from deploy.issuer import DevelopmentIssuer
from shared.http.writes import idempotency
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.postgres import TestPostgres
from tests.support.requests.world import (
    Who,
    World,
    a_circular,
    a_mandate,
    fresh_services,
    running_world,
)
from tests.support.sockets import LiveServer, RawResponse, as_bytes, listening, read_response
from tests.support.suite import ISSUER

pytestmark = pytest.mark.asyncio(loop_scope="session")

CLIENTS = 300
CONCURRENT = 50
REPLAYED = "idempotency-replayed"


def key_header(key: str) -> dict[str, str]:
    return {"Idempotency-Key": key}


def circular_titled(title: str) -> dict[str, Any]:
    return a_circular(title={"zh": title})


async def draft_ids(world: World, title: str) -> list[str]:
    """Return the ids of the draft circulars with this title."""
    async with world.database("notifications").begin() as tx:
        statement = text("SELECT id FROM circulars WHERE content #>> '{title,zh}' = :title")
        return [row.id for row in await tx.rows(statement, title=title)]


async def test_fifty_concurrent_requests_with_one_key_create_one_draft_and_get_its_response(
    world: World,
) -> None:
    """A check for an existing key followed by an insert would create fifty drafts."""
    secretary, body = world.as_(Who.SECRETARY), circular_titled("五十次")

    answers = await asyncio.gather(
        *(
            secretary.request(
                "POST", "/v1/circulars", body, expect=201, headers=key_header("fifty")
            )
            for _ in range(50)
        )
    )

    assert len(await draft_ids(world, "五十次")) == 1
    assert len({answer.content for answer in answers}) == 1
    assert sum(answer.headers.get(REPLAYED) == "true" for answer in answers) == 49
    for name in ("etag", "location", "content-type"):
        assert len({answer.headers[name] for answer in answers}) == 1


@pytest.mark.slow
async def test_fifty_concurrent_requests_without_a_key_create_fifty_drafts(world: World) -> None:
    """Control test: shows that it is the key that prevents duplicates in the previous test."""
    secretary, body = world.as_(Who.SECRETARY), circular_titled("五十份")
    await asyncio.gather(*(secretary.post("/v1/circulars", body, expect=201) for _ in range(50)))
    assert len(await draft_ids(world, "五十份")) == 50


async def test_fifty_concurrent_applications_with_one_key_get_the_same_response(
    world: World,
) -> None:
    applicant, body = world.as_(Who.APPLICANT), world.an_application()
    answers = await asyncio.gather(
        *(
            applicant.request(
                "POST", "/v1/applications", body, expect=201, headers=key_header("apply")
            )
            for _ in range(50)
        )
    )
    assert len({answer.content for answer in answers}) == 1


async def test_key_cannot_be_reused_for_another_body(world: World) -> None:
    secretary = world.as_(Who.SECRETARY)
    await secretary.post(
        "/v1/circulars", circular_titled("甲"), expect=201, headers=key_header("body")
    )
    answer = await secretary.request(
        "POST", "/v1/circulars", circular_titled("乙"), headers=key_header("body")
    )
    assert (answer.status_code, answer.json()["code"]) == (422, "key_used_differently")
    assert await draft_ids(world, "乙") == []


async def test_replay_has_the_body_and_headers_of_the_first_response(world: World) -> None:
    applicant, body, key = world.as_(Who.APPLICANT), world.an_application(), key_header("replay")
    first = await applicant.request("POST", "/v1/applications", body, headers=key, expect=201)

    repeated = await applicant.request("POST", "/v1/applications", body, headers=key, expect=201)

    assert repeated.content == first.content
    assert repeated.headers["Idempotency-Replayed"] == "true"
    for header in ("location", "etag"):
        assert repeated.headers[header] == first.headers[header]


async def test_key_cannot_be_reused_for_a_changed_application(world: World) -> None:
    applicant, body, key = world.as_(Who.APPLICANT), world.an_application(), key_header("changed")
    await applicant.post("/v1/applications", body, headers=key, expect=201)

    changed = body | {"accepts_rules": False}
    problem = await applicant.post("/v1/applications", changed, headers=key, expect=422)

    assert problem["code"] == "key_used_differently"


async def test_same_key_is_independent_for_each_user(world: World) -> None:
    body, key = circular_titled("同键"), key_header("shared")

    for name in ("li", "wu"):
        secretary = world.caller(f"{name}.secretary", Role.SECRETARY)
        answer = await secretary.request("POST", "/v1/circulars", body, expect=201, headers=key)
        assert REPLAYED not in answer.headers

    ids = await draft_ids(world, "同键")
    assert len(ids) == 2


async def test_same_key_is_independent_for_each_member_of_one_person(world: World) -> None:
    units = [await world.create_member_with_representatives() for _ in range(2)]
    for unit in units:
        await world.mandate(unit, "zhou", "entrusted", "all")
    await world.wait_for_rosters()

    for unit in units:
        answer = await world.caller("zhou", member=unit).request(
            "POST", "/v1/documents", content=b"%PDF-1.7", expect=201, headers=key_header("members")
        )
        assert REPLAYED not in answer.headers


@pytest.mark.slow
async def test_same_key_is_independent_for_each_representative_of_one_member(world: World) -> None:
    unit, key = await world.create_member(Who.FULL), key_header("representatives")
    await world.mandate(unit, "zhou", "entrusted", "all")
    path = f"/v1/members/{unit}/representatives"
    await world.as_(Who.FULL, unit).post(path, a_mandate("qian"), expect=201, headers=key)

    answer = await world.caller("zhou", member=unit).request(
        "POST", path, a_mandate("sun"), expect=201, headers=key
    )

    assert REPLAYED not in answer.headers


async def test_same_key_is_independent_for_each_path(world: World) -> None:
    secretary, body, key = world.as_(Who.SECRETARY), circular_titled("异路"), key_header("paths")
    first = await secretary.post("/v1/circulars", body, expect=201, headers=key)
    second = await secretary.post("/v1/circulars", body, expect=201)

    for draft in (first, second):
        path, headers = f"{path_of(draft)}/discarding", key | if_match(draft)
        answer = await secretary.request("POST", path, expect=200, headers=headers)
        assert REPLAYED not in answer.headers


async def test_subject_containing_a_member_id_does_not_share_its_idempotency_keys(
    world: World,
) -> None:
    """Idempotent responses are stored by caller and key, so two different callers must never collide."""
    key = key_header("one")

    answers = [
        await caller.request("POST", "/v1/applications", world.an_application(), headers=key)
        for caller in (world.caller("li", member=world.own), world.caller(f"li {world.own}"))
    ]

    assert [answer.status_code for answer in answers] == [201, 201]


@pytest.mark.parametrize("key", ["k" * 10_240, "k" * 256, "", "two words"])
async def test_malformed_key_is_rejected(world: World, key: str) -> None:
    answer = await world.as_(Who.SECRETARY).request(
        "POST", "/v1/circulars", circular_titled("坏键"), headers=key_header(key)
    )
    assert (answer.status_code, answer.json()["code"]) == (400, "key_malformed")
    assert await draft_ids(world, "坏键") == []


async def test_error_response_is_not_stored_under_the_key(world: World) -> None:
    made, legal = await world.application(), world.as_(Who.LEGAL)
    sign = f"{path_of(made)}/instrument"
    refused = await legal.request("POST", sign, headers=key_header("sign"))
    assert refused.status_code == 409
    approval = f"{path_of(made)}/approval"
    await world.as_(Who.REGISTRAR).post(approval, headers=if_match(made))
    signed = await legal.request("POST", sign, headers=key_header("sign"))
    assert (signed.status_code, REPLAYED in signed.headers) == (200, False)


async def test_removed_representative_gets_no_replay(world: World) -> None:
    unit = await world.create_member_with_representatives()
    mandate = await world.mandate(unit, "zhou", "entrusted", "all")
    representative = world.caller("zhou", member=unit)
    path = f"/v1/members/{unit}/representatives"

    async def appoint() -> httpx.Response:
        return await representative.request(
            "POST", path, a_mandate("qian"), headers=key_header("appoint")
        )

    assert (await appoint()).status_code == 201
    assert (await appoint()).headers[REPLAYED] == "true"
    await world.as_(Who.FULL, unit).post(f"{mandate}/removal")
    assert (await appoint()).status_code == 403


async def test_removed_representative_gets_no_replay_from_a_service_with_a_roster(
    world: World,
) -> None:
    mandate = await world.mandate(world.own, "sun", "entrusted", "circulars")
    await world.wait_for_rosters()
    path = f"{await world.notice()}/acknowledgement"
    representative = world.caller("sun", member=world.own)

    for replayed in (None, "true"):
        answer = await representative.request(
            "POST", path, expect=200, headers=key_header("acknowledge")
        )
        assert answer.headers.get(REPLAYED) == replayed

    await world.as_(Who.FULL).post(f"{mandate}/removal")
    await world.wait_for_rosters()

    answer = await representative.request("POST", path, headers=key_header("acknowledge"))
    assert answer.status_code == 404, "the stored 200 must not be replayed"


async def stored_row_without_body(world: World, key: str) -> Any:
    """Return all columns of an idempotency key's row as one text, or None if the row has a response body."""
    async with world.database("membership").begin() as tx:
        statement = text("SELECT t::text FROM idempotency_keys t WHERE key = :key AND body = ''")
        return await tx.value(statement, key=key)


async def test_response_with_a_secret_is_not_stored(world: World) -> None:
    registrar = world.as_(Who.REGISTRAR)
    path = f"/v1/members/{await world.imported_member()}/claim-code"

    answers = [
        await registrar.request("POST", path, expect=201, headers=key_header("secret"))
        for _ in range(2)
    ]

    assert all(answer.headers["cache-control"] == "no-store" for answer in answers)
    assert not any(REPLAYED in answer.headers for answer in answers)
    first, second = (answer.json()["code"] for answer in answers)
    assert first != second

    stored = await stored_row_without_body(world, "secret")
    assert not any(code in stored for code in (first, second))


async def test_retry_gets_409_while_the_first_request_is_running(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(idempotency, "WAIT_MILLISECONDS", 50)
    secretary, body = world.as_(Who.SECRETARY), circular_titled("稍候")

    async with world.database("notifications").begin() as tx:
        await tx.run(text("LOCK TABLE circulars IN SHARE MODE"))  # blocks the first request
        both = [
            asyncio.create_task(
                secretary.request("POST", "/v1/circulars", body, headers=key_header("slow"))
            )
            for _ in range(2)
        ]
        done, running = await asyncio.wait(both, return_when=asyncio.FIRST_COMPLETED)

    (second,), (first,) = done, running
    answer = second.result()
    assert (answer.status_code, answer.json()["code"]) == (409, "still_running")
    assert answer.headers["retry-after"] == "1"
    assert (await first).status_code == 201


async def ids_and_titles_of_drafts(world: World, starting_with: str) -> Sequence[Any]:
    async with world.database("notifications").begin() as tx:
        statement = text(
            "SELECT * FROM (SELECT id, content #>> '{title,zh}' AS title FROM circulars) AS c"
            " WHERE title LIKE :pattern"
        )
        return await tx.rows(statement, pattern=f"{starting_with}%")


def assert_disconnects_are_not_logged_as_errors(caplog: pytest.LogCaptureFixture) -> None:
    assert "ClientDisconnect" not in caplog.text, "a disconnected client was logged as an error"


async def create_drafts_over_unreliable_connections(world: World) -> dict[str, RawResponse]:
    """Each client retries until it gets a response. Half of the attempts disconnect. Return the responses by title."""
    rng, answers = random.Random(25), dict[str, RawResponse]()
    turn = asyncio.Semaphore(CONCURRENT)

    async def retry_until_answered(server: LiveServer, title: str) -> None:
        request = as_bytes(
            "POST",
            "/v1/circulars",
            {
                "Authorization": f"Bearer {world.bearer(Who.SECRETARY)}",
                "Content-Type": "application/json",
                "Idempotency-Key": f"cut-{title[2:]}",
            },
            json.dumps(circular_titled(title)).encode(),
        )
        while title not in answers:
            async with turn:
                await attempt(server, title, request)

    async def attempt(server: LiveServer, title: str, request: bytes) -> None:
        reader, writer = await server.connect()
        if rng.random() < 0.5:
            await cut(writer, request)
            return
        writer.write(request)
        answer = await read_response(reader)
        if answer is not None and answer.status == 201:
            answers[title] = answer
        writer.close()

    async def cut(writer: asyncio.StreamWriter, request: bytes) -> None:
        is_whole = rng.random() < 0.7
        writer.write(request if is_whole else request[: rng.randrange(len(request))])
        await asyncio.sleep(rng.uniform(0, 0.05))
        writer.transport.abort()

    titles = [f"断线{number}" for number in range(CLIENTS)]
    async with listening(world.host) as server:
        await asyncio.gather(*(retry_until_answered(server, title) for title in titles))
    return answers


@pytest.mark.slow
async def test_clients_that_disconnect_and_retry_create_one_draft_each_and_no_logged_error(
    world: World, caplog: pytest.LogCaptureFixture
) -> None:
    answers = await create_drafts_over_unreliable_connections(world)

    made = await ids_and_titles_of_drafts(world, starting_with="断线")
    answered = {(json.loads(answer.body)["id"], title) for title, answer in answers.items()}
    assert Counter(map(tuple, made)) == Counter(answered)
    assert len(answered) == CLIENTS
    assert sum(REPLAYED in answer.headers for answer in answers.values()) > CLIENTS / 10, (
        "too few responses were lost to prove anything"
    )
    assert_disconnects_are_not_logged_as_errors(caplog)


@pytest.mark.slow
async def test_retry_after_a_crash_between_commit_and_response_gets_the_stored_response(
    postgres: TestPostgres, tmp_path: Path
) -> None:
    """With ``--mortal``, the process kills itself before it responds. Only one application may exist afterwards."""
    services = await asyncio.to_thread(fresh_services, postgres)
    issuer = DevelopmentIssuer(tmp_path / "keys.json", issuer=ISSUER, environment="development")
    (url,) = (
        service.settings.database_url.get_secret_value()
        for service in services
        if service.name == "membership"
    )
    options = ["--database", url, "--keys", str(tmp_path / "keys.json")]
    async with running_world(services, parts=[], issuer=issuer) as world:
        body = world.an_application()

        async with membership_process(*options, "--mortal") as http:
            with pytest.raises(httpx.TransportError):
                await Caller(http, world.bearer(Who.APPLICANT)).post(
                    "/v1/applications", body, headers=key_header("killed")
                )

        async with membership_process(*options) as http:
            answer = await Caller(http, world.bearer(Who.APPLICANT)).request(
                "POST", "/v1/applications", body, expect=201, headers=key_header("killed")
            )

        assert answer.headers[REPLAYED] == "true"
        async with world.database("membership").begin() as tx:
            rows = await tx.rows(text("SELECT id FROM applications"))
        assert [row.id for row in rows] == [answer.json()["id"]]


@asynccontextmanager
async def membership_process(*options: str) -> AsyncIterator[httpx.AsyncClient]:
    """Run membership in a separate process until the block ends or the process kills itself."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    worker = await asyncio.create_subprocess_exec(
        sys.executable, "-m", "tests.integration.http.mortal", "--port", str(port), *options
    )
    async with httpx.AsyncClient(base_url=f"http://127.0.0.1:{port}", trust_env=False) as http:

        async def is_up() -> bool:
            try:
                return (await http.get("/livez")).status_code == 200
            except httpx.TransportError:
                return False

        try:
            await eventually(is_up)
            yield http
        finally:
            if worker.returncode is None:
                worker.kill()
            await worker.wait()
