"""Signing secrets can be replaced without rejected webhooks, and are stored only encrypted."""

import asyncio
import base64
from datetime import datetime, timedelta
from itertools import pairwise
from typing import Any

import httpx
import pytest
from sqlalchemy import text

from deploy.demo.caller import Caller
from services.notifications.delivery.store.deliveries import RunReport, lease_runs
from services.notifications.delivery.store.messages import expand_messages
from services.notifications.delivery.usecases.deliverer import MAX_ENDPOINT_AGE_SECONDS
from services.notifications.delivery.usecases.deliveries import evaluate_attempt, record_reports
from services.notifications.notices.domain.attempt import AttemptResponse
from tests.support.eventually import eventually
from tests.support.notifications.endpoint_owners import Owners, owners_of, path_of
from tests.support.notifications.office import NotificationsOffice, settings_of
from tests.support.notifications.webhook_receiver import Received, Reply
from tests.support.notifications.webhook_secrets import (
    rotate_secret,
    tables_with_plaintext,
    verifies,
)
from tests.support.suite import status_and_code

ROTATIONS = 5
DELIVERIES_A_MINUTE = 500
BETWEEN_ROTATIONS = 8
LATE_SECONDS = 0.25
"""The time that a request may need to reach its receiver on a busy machine."""

END_OVERLAPS = "UPDATE webhook_secrets SET until = clock_timestamp() WHERE until IS NOT NULL"


async def next_requests(owners: Owners, unit: str, made: dict[str, Any]) -> list[Received]:
    """Send four more messages and return their requests."""
    seen = len(owners.requests())
    for _ in range(4):
        await owners.test_event(unit, made)
    await owners.idle()
    requests = owners.requests()[seen:]
    assert len(requests) == 4
    return requests


async def issue_and_await_requests(owners: Owners, office: NotificationsOffice, count: int) -> None:
    """Send ``count`` more notices, and wait for as many requests."""
    enough = len(owners.requests()) + count
    for _ in range(count):
        await office.issue()

    async def has_come() -> bool:
        return len(owners.requests()) >= enough

    await eventually(has_come)


async def end_overlaps(office: NotificationsOffice) -> None:
    """Expire the replaced secrets now, instead of one day after the rotation."""
    async with office.database.begin() as tx:
        await tx.run(text(END_OVERLAPS))


@pytest.mark.slow
async def test_after_a_rotation_both_secrets_sign_until_the_overlap_ends(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit)
        old = endpoint["secret"]

        for _ in range(ROTATIONS):
            rotated = await rotate_secret(owners, unit, endpoint)
            new = rotated["secret"]
            for request in await next_requests(owners, unit, endpoint):
                assert verifies(old, request)
                assert verifies(new, request)
            old = new

        await end_overlaps(office)
        for request in await next_requests(owners, unit, endpoint):
            assert verifies(new, request)
            # Only the new secret signs.
            assert len(request.headers["webhook-signature"].split(" ")) == 1


@pytest.mark.slow
async def test_rotations_during_deliveries_leave_no_webhook_unverifiable(
    office: NotificationsOffice,
) -> None:
    """A receiver may switch to a new secret as late as the next rotation."""
    unit = await office.add_member()
    clock = asyncio.get_running_loop()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit)
        owners.receiver.behave = lambda _: Reply(after=60 / DELIVERIES_A_MINUTE)
        for _ in range(2 * BETWEEN_ROTATIONS):
            await office.issue()

        changes = [(clock.time(), endpoint["secret"])]
        for _ in range(ROTATIONS):
            await issue_and_await_requests(owners, office, BETWEEN_ROTATIONS)
            secret = (await rotate_secret(owners, unit, endpoint))["secret"]
            changes.append((clock.time(), secret))
        await issue_and_await_requests(owners, office, BETWEEN_ROTATIONS)

        ends = [at for at, _ in changes[1:]] + [clock.time()]
        for ((_, old), (at, new)), end in zip(pairwise(changes), ends[1:], strict=True):
            meanwhile = [request for request in owners.requests() if at < request.at <= end]
            assert len(meanwhile) >= BETWEEN_ROTATIONS
            assert all(verifies(old, request) for request in meanwhile)
            # The new secret signs as soon as the deliverer has reloaded the endpoint.
            assert all(
                verifies(new, request)
                for request in meanwhile
                if request.at > at + MAX_ENDPOINT_AGE_SECONDS + LATE_SECONDS
            )


@pytest.mark.slow
async def test_a_replaced_secret_stops_signing_after_a_day(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        rotated = await rotate_secret(owners, unit, made)
        until = datetime.fromisoformat(rotated["former_secrets_until"])
        system_time = await office.scalar("SELECT clock_timestamp()")
        assert timedelta(hours=23) < until - system_time <= timedelta(hours=24)
        await end_overlaps(office)
        for request in await next_requests(owners, unit, made):
            assert verifies(rotated["secret"], request)
            assert not verifies(made["secret"], request)


@pytest.mark.slow
async def test_a_compromised_secret_stops_signing_at_once(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        second = await rotate_secret(owners, unit, made)
        third = await rotate_secret(owners, unit, made, compromised=True)
        assert third["former_secrets_until"] is None
        for request in await next_requests(owners, unit, made):
            assert verifies(third["secret"], request)
            assert not verifies(second["secret"], request)
            assert not verifies(made["secret"], request)


@pytest.mark.slow
async def test_at_most_two_former_secrets_still_sign(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        rotations = [await rotate_secret(owners, unit, made) for _ in range(ROTATIONS)]
        secrets = [shown["secret"] for shown in (made, *rotations)]
        for request in await next_requests(owners, unit, made):
            assert [verifies(secret, request) for secret in secrets] == [False] * 3 + [True] * 3
        assert await office.scalar("SELECT count(*) FROM webhook_secrets") == 3


def assert_retries_get_the_same_uncacheable_response(
    first: httpx.Response, retries: list[httpx.Response]
) -> None:
    """The response contains the secret."""
    for retry in retries:
        assert retry.headers["cache-control"] == "no-store"
        assert retry.json() == first.json()


async def assert_the_original_secret_still_signs(
    owners: Owners, unit: str, endpoint: dict[str, Any]
) -> None:
    """Only two former secrets sign, so four real rotations would have invalidated it."""
    for request in await next_requests(owners, unit, endpoint):
        assert verifies(endpoint["secret"], request)


async def test_a_retried_rotation_is_replayed_without_rotating_again(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit)
        path, key = f"{path_of(endpoint)}/secret-rotation", {"Idempotency-Key": "rotate"}

        first, *retries = [
            await owners.of(unit).request("POST", path, {}, expect=200, headers=key)
            for _ in range(4)
        ]

        assert_retries_get_the_same_uncacheable_response(first, retries)
        await assert_the_original_secret_still_signs(owners, unit, endpoint)


async def rotation_path(api: Caller) -> str:
    """Register an endpoint, and return the path that rotates its secret."""
    body = {"target_url": "http://hooks.unit.example/"}
    endpoint = await api.post("/v1/webhook-endpoints", body, expect=201)
    return f"{path_of(endpoint)}/secret-rotation"


async def test_a_retried_rotation_is_refused_after_another_rotation(
    office: NotificationsOffice,
) -> None:
    api = office.as_member(await office.add_member())
    path, key = await rotation_path(api), {"Idempotency-Key": "rotate"}
    await api.request("POST", path, {}, expect=200, headers=key)
    await api.post(path, {})

    late = await api.request("POST", path, {}, headers=key)

    assert status_and_code(late) == (409, "secret_replaced")


async def test_a_rotation_with_an_outdated_version_is_refused(office: NotificationsOffice) -> None:
    api = office.as_member(await office.add_member())
    path = await rotation_path(api)
    await api.post(path, {})

    stale = await api.request("POST", path, {}, headers={"If-Match": '"1-owner"'})

    assert status_and_code(stale) == (412, "outdated")


@pytest.mark.slow
async def test_a_rotation_replaces_a_secret_that_cannot_be_decrypted(
    office: NotificationsOffice,
) -> None:
    """This restores the endpoint if the deployment has lost its encryption keys."""
    unit = await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        async with office.database.begin() as tx:
            await tx.run(text("UPDATE webhook_secrets SET sealed = sealed || '\\x00'"))
        rotated = await rotate_secret(owners, unit, made)
        assert rotated["former_secrets_until"] is None
        for request in await next_requests(owners, unit, made):
            assert verifies(rotated["secret"], request)


async def corrupt_secret(office: NotificationsOffice, endpoint: dict[str, Any]) -> None:
    statement = "UPDATE webhook_secrets SET sealed = sealed || '\\x00' WHERE endpoint_id = :id"
    await office.execute(statement, id=endpoint["id"])


@pytest.mark.slow
async def test_a_secret_that_cannot_be_decrypted_does_not_delay_other_endpoints(
    office: NotificationsOffice,
) -> None:
    broken, unit = await office.add_member(), await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(broken, "broken")
        await owners.endpoint(unit)
        await corrupt_secret(office, made)

        await office.issue()

        async def has_arrived() -> bool:
            return bool(owners.received_types())

        await eventually(has_arrived, within=5)


@pytest.mark.slow
async def test_no_table_contains_a_plaintext_secret(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        rotated = await rotate_secret(owners, unit, made)
        await next_requests(owners, unit, made)
        for secret in (made["secret"], rotated["secret"]):
            assert await tables_with_plaintext(office, secret) == []


@pytest.mark.parametrize(
    ("kept", "as_text"),
    [("webhook_secrets SET sealed", False), ("webhook_endpoints SET description", True)],
)
@pytest.mark.slow
async def test_the_search_finds_plaintext_secrets(
    office: NotificationsOffice, kept: str, *, as_text: bool
) -> None:
    """Negative control: a table contains the key, or the secret as the API shows it."""
    unit = await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        shown = made["secret"]
        value = shown if as_text else base64.b64decode(shown.removeprefix("whsec_"))
        async with office.database.begin() as tx:
            await tx.run(text(f"UPDATE {kept} = :value"), value=value)
        assert await tables_with_plaintext(office, shown) == [kept.split(" ", maxsplit=1)[0]]


async def test_a_response_that_echoes_the_request_headers_is_stored_encrypted(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    api, keyring = office.as_member(unit), settings_of(office).keyring
    body = {"target_url": "http://hooks.unit.example/"}
    endpoint = await api.post("/v1/webhook-endpoints", body, expect=201)
    echoed = b"webhook-signature: v1,K5oZfzN95Z9UVu1EsfQmfVNQhnkZ2pj9o9NDN/H/pI4="

    async with office.database.begin() as tx:
        await expand_messages(tx)
        (run,) = await lease_runs(tx, keyring, limit=10, slow=False)
        attempted = evaluate_attempt(
            run.deliveries[0],
            AttemptResponse.of(500, body=echoed),
            keyring,
            started_at=run.taken_at,
            duration=timedelta(milliseconds=12),
            lot=0,
        )
        await record_reports(tx, [RunReport(run, [attempted], is_over=True)])

    (entry,) = (await api.get(f"{path_of(endpoint)}/deliveries"))["items"]
    (attempt,) = (await api.get(path_of(entry)))["attempts"]
    assert attempt["response_excerpt"] == echoed.decode(), "the owner can read the response"

    # The table has it neither as text nor as bytes, which PostgreSQL prints in hex, nor the signature alone.
    stored = await office.scalar("SELECT string_agg(t::text, '') FROM webhook_attempts t")
    for form in (echoed.decode(), echoed.hex(), echoed[20:60].hex()):
        assert form not in stored
