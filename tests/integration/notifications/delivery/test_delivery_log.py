"""The webhook delivery log: requests, attempts, responses and access control."""

from datetime import timedelta
from typing import Any

import pytest
from sqlalchemy import text

from services.notifications.delivery.store.delivery_log import delete_old_deliveries
from tests.support.notifications.endpoint_owners import (
    CIRCULAR,
    VERIFICATION,
    Owners,
    answering,
    owners_of,
    path_of,
)
from tests.support.notifications.office import NotificationsOffice, settings_of
from tests.support.notifications.webhook_receiver import Reply, echo_challenge
from tests.support.suite import status_and_code

pytestmark = pytest.mark.slow

SEAL = "UPDATE webhook_attempts SET excerpt = :sealed WHERE delivery_id = :id"


async def attempts_of(owners: Owners, unit: str, entry: dict[str, Any]) -> list[dict[str, Any]]:
    whole = await owners.of(unit).get(path_of(entry))
    return list(whole["attempts"])


async def set_answer(office: NotificationsOffice, delivery_id: str, answer: bytes) -> None:
    """Store ``answer`` as the response body of a delivery's attempts, as if the receiver had a public address."""
    sealed = settings_of(office).keyring.encrypt(answer, delivery_id)
    async with office.database.begin() as tx:
        await tx.run(text(SEAL), sealed=sealed, id=delivery_id)


async def delivery_after_a_503(owners: Owners, unit: str) -> dict[str, Any]:
    endpoint = await owners.endpoint(unit)
    owners.receiver.behave = answering(503)
    await owners.office.issue()
    await owners.idle()
    entry, _check = await owners.log(unit, endpoint)
    return dict(entry)


async def test_the_log_shows_a_refused_delivery_as_waiting_for_a_retry(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        entry = await delivery_after_a_503(owners, unit)

    assert (entry["status"], entry["tried"], entry["last_status_code"]) == ("pending", 1, 503)
    assert entry["next_attempt_at"] is not None


async def delivery_accepted_at_the_fourth_attempt(office: NotificationsOffice) -> dict[str, Any]:
    """The receiver responds with 503, then with 301, then closes the connection, and then accepts."""
    unit = await office.add_member()
    async with owners_of(office) as owners:
        entry = await delivery_after_a_503(owners, unit)
        for behave in (answering(301), lambda _: Reply(cut=True), echo_challenge):
            owners.receiver.behave = behave
            await owners.make_due()

    return dict(await owners.of(unit).get(path_of(entry)))


async def test_the_log_lists_the_attempts_in_order_with_their_outcomes(
    office: NotificationsOffice,
) -> None:
    delivery = await delivery_accepted_at_the_fourth_attempt(office)

    assert [
        (attempt["number"], attempt["outcome"], attempt["status_code"])
        for attempt in delivery["attempts"]
    ] == [
        (1, "refused", 503),
        (2, "redirected", 301),
        (3, "unreachable", None),
        (4, "delivered", 204),
    ]
    started = [attempt["started_at"] for attempt in delivery["attempts"]]
    assert started == sorted(started)


async def test_the_log_shows_a_delivery_as_settled_once_a_retry_succeeds(
    office: NotificationsOffice,
) -> None:
    delivery = await delivery_accepted_at_the_fourth_attempt(office)

    assert (delivery["status"], delivery["tried"], delivery["last_outcome"]) == (
        "delivered",
        4,
        "delivered",
    )
    assert delivery["next_attempt_at"] is None
    assert delivery["updated_at"] == delivery["settled_at"]


async def test_the_log_shows_the_request_without_its_signature(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        await office.issue()
        await owners.idle()
        (sent,) = owners.requests()
        (entry, _) = await owners.log(unit, made)
        whole = await owners.of(unit).get(path_of(entry))
        assert whole["request"] == {
            "webhook_id": sent.webhook_id,
            "body": sent.body.decode(),
        }
        assert sent.headers["webhook-signature"] not in str(whole)


async def test_the_log_shows_the_url_that_each_attempt_used(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit, "old")
        owners.receiver.behave = answering(500)
        await office.issue()
        await owners.idle()

        owners.receiver.behave = echo_challenge
        change = {"target_url": owners.receiver.url("new")}
        await owners.of(unit).request("PATCH", path_of(endpoint), change, expect=200)
        await owners.until(unit, endpoint, status="active")
        await owners.make_due()

        (_, entry, _) = await owners.log(unit, endpoint)
        assert [attempt["target_url"] for attempt in await attempts_of(owners, unit, entry)] == [
            endpoint["target_url"],
            change["target_url"],
        ]


async def clean_up(office: NotificationsOffice, retention: timedelta) -> int:
    """Return the number of deliveries and messages that a cleanup with this retention period deletes."""
    async with office.database.begin() as tx:
        return await delete_old_deliveries(tx, retention)


async def assert_only_one_message_and_its_attempt_are_stored(office: NotificationsOffice) -> None:
    assert await office.scalar("SELECT count(*) FROM webhook_messages") == 1
    assert await office.scalar("SELECT count(*) FROM webhook_attempts") == 1


async def endpoint_with_two_finished_deliveries_and_a_pending_one(
    owners: Owners, unit: str
) -> dict[str, Any]:
    """The ownership check and the first circular are delivered. The second circular is pending."""
    endpoint = await owners.endpoint(unit)
    for status in (204, 500):
        owners.receiver.behave = answering(status)
        await owners.office.issue()
        await owners.idle()
    return endpoint


async def test_cleanup_deletes_only_finished_deliveries_past_their_retention_period(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await endpoint_with_two_finished_deliveries_and_a_pending_one(owners, unit)

    assert await office.run_timer("delete_old_deliveries") == 0, "no delivery is old yet"
    assert len(await owners.log(unit, endpoint)) == 3
    assert await clean_up(office, retention=timedelta(days=1)) == 0

    deleted = await clean_up(office, retention=timedelta(0))
    assert deleted == 4, "two finished deliveries and their two messages"
    assert await clean_up(office, retention=timedelta(0)) == 0

    (remaining,) = await owners.log(unit, endpoint)
    assert (remaining["status"], remaining["tried"]) == ("pending", 1)
    await assert_only_one_message_and_its_attempt_are_stored(office)
    assert len(await office.inbox(unit)) == 2, "the cleanup deletes no notice"


async def endpoint_with_a_pending_test_event(owners: Owners, unit: str) -> dict[str, Any]:
    """Return an endpoint that has accepted its ownership check and two circulars, and then refused a test event."""
    endpoint = await owners.endpoint(unit)
    for _ in range(2):
        await owners.office.issue()
    await owners.idle()

    owners.receiver.behave = answering(500)
    await owners.test_event(unit, endpoint)
    await owners.idle()
    return endpoint


async def test_the_log_is_paged_latest_first(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await endpoint_with_a_pending_test_event(owners, unit)
        log = await owners.log(unit, endpoint)

        path = f"{path_of(endpoint)}/deliveries?limit=3"
        first = await owners.of(unit).get(path)
        last = await owners.of(unit).get(f"{path}&cursor={first['next_cursor']}")

        assert [(entry["type"], entry["test"], entry["status"]) for entry in log] == [
            (CIRCULAR, True, "pending"),
            (CIRCULAR, False, "delivered"),
            (CIRCULAR, False, "delivered"),
            (VERIFICATION, False, "delivered"),
        ]
        assert [*first["items"], *last["items"]] == log
        assert last["next_cursor"] is None


async def test_the_log_can_be_filtered_by_status(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await endpoint_with_a_pending_test_event(owners, unit)
        log = await owners.log(unit, endpoint)

        assert await owners.log(unit, endpoint, "?status=pending") == log[:1]
        assert await owners.log(unit, endpoint, "?status=delivered") == log[1:]
        assert await owners.log(unit, endpoint, "?status=failed") == []


async def test_only_the_owner_sees_a_response_and_invisible_characters_are_escaped(
    office: NotificationsOffice,
) -> None:
    unit, other = await office.add_member(), await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        (entry,) = await owners.log(unit, made)
        await set_answer(office, entry["id"], "维护中\x1b[2J\u202e".encode())
        (attempt,) = await attempts_of(owners, unit, entry)
        assert attempt["response_excerpt"] == "维护中\\x1b[2J\\u202e"
        listed = await owners.of(unit).request("GET", f"{path_of(made)}/deliveries")
        assert "维护中" not in listed.text
        hidden = await owners.of(other).request("GET", path_of(entry))
        assert status_and_code(hidden) == (404, "not_found")


async def test_a_response_body_from_a_private_network_is_hidden(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        owners.receiver.behave = lambda _: Reply(500, b"the inside of a private network")
        await office.issue()
        await owners.idle()
        (entry, _) = await owners.log(unit, made)
        (attempt,) = await attempts_of(owners, unit, entry)
        assert (attempt["status_code"], attempt["response_excerpt"]) == (500, None)


@pytest.mark.parametrize("broken", ["excerpt || '\\x00'", "'\\x00'"])
async def test_a_response_body_that_cannot_be_decrypted_is_omitted(
    office: NotificationsOffice, broken: str
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        (entry,) = await owners.log(unit, made)
        await set_answer(office, entry["id"], b"once escape_invisible")
        async with office.database.begin() as tx:
            await tx.run(text(f"UPDATE webhook_attempts SET excerpt = {broken}"))
        (attempt,) = await attempts_of(owners, unit, entry)
        assert (attempt["outcome"], attempt["response_excerpt"]) == ("delivered", None)
