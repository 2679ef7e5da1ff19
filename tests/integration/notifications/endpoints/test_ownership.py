"""An endpoint gets no webhooks until its receiver has confirmed an ownership check."""

import asyncio
from collections.abc import Callable
from datetime import timedelta

import pytest

from tests.support.notifications.endpoint_owners import (
    CIRCULAR,
    VERIFICATION,
    Owners,
    confirming_as_json,
    owners_of,
    path_of,
    webhook_body,
)
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.webhook_receiver import Received, Receiver, Reply, echo_challenge
from tests.support.suite import status_and_code

HOUR = timedelta(hours=1)
CHANGED = "membership.member.particulars_changed.v1"
CHECKED = "SELECT count(*) FROM webhook_messages WHERE type LIKE '%verification%'"


def silent(_: Received) -> Reply:
    """A receiver that accepts every request but does not return the challenge."""
    return Reply(204)


def echoing(request: Received) -> Reply:
    """A receiver that returns every request body unchanged, as debugging services do."""
    return Reply(200, request.body)


@pytest.mark.parametrize("behave", [echo_challenge, confirming_as_json])
@pytest.mark.slow
async def test_returning_the_challenge_activates_the_endpoint(
    office: NotificationsOffice, behave: Callable[[Received], Reply]
) -> None:
    unit = await office.add_member()
    async with owners_of(office, behave) as owners:
        made = await owners.register(unit)
        assert (made["status"], made["ownership_check"]) == ("unverified", "running")
        seen = await owners.until(unit, made, status="active")
        assert (seen["ownership_check"], seen["version"]) == (None, 2)
        assert seen["verified_at"] is not None
        (check,) = owners.checks()
        assert webhook_body(check)["data"]["url"] == made["url"]
        assert [entry["status"] for entry in await owners.log(unit, made)] == ["delivered"]


@pytest.mark.parametrize("behave", [silent, echoing])
@pytest.mark.slow
async def test_an_unconfirmed_check_fails_after_three_attempts(
    office: NotificationsOffice, behave: Callable[[Received], Reply]
) -> None:
    """The URL may belong to a third party, which must not get further requests."""
    unit = await office.add_member()
    async with owners_of(office, behave) as owners:
        endpoint = await owners.register(unit)

        for _ in range(4):
            await owners.idle()
            await owners.make_due()

        failed = await owners.until(unit, endpoint, ownership_check="failed")
        assert failed["status"] == "unverified"
        assert len(owners.checks()) == 3
        assert len({check.webhook_id for check in owners.checks()}) == 1, "retries of one check"
        (entry,) = await owners.log(unit, endpoint)
        assert (entry["status"], entry["tried"], entry["last_outcome"]) == (
            "failed",
            3,
            "unconfirmed",
        )


@pytest.mark.slow
async def test_an_endpoint_never_gets_messages_from_before_its_verification(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office, silent) as owners:
        endpoint = await owners.register(unit)

        await office.issue()
        await owners.idle()
        await owners.make_due()
        assert owners.received_types() == []

        owners.receiver.behave = echo_challenge
        await owners.make_due()
        await owners.until(unit, endpoint, status="active")
        await owners.idle()
        assert owners.received_types() == [], "messages from before the verification are not sent"

        await office.issue()
        await owners.idle()
        assert owners.received_types() == [CIRCULAR]


@pytest.mark.slow
async def test_enabling_repeats_a_failed_check_with_a_new_challenge(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office, silent) as owners:
        endpoint = await owners.register(unit)
        for _ in range(3):
            await owners.idle()
            await owners.make_due()
        await owners.until(unit, endpoint, ownership_check="failed")

        owners.receiver.behave = echo_challenge
        enabled = await owners.of(unit).post(f"{path_of(endpoint)}/enabling")

        assert (enabled["status"], enabled["ownership_check"]) == ("unverified", "running")
        await owners.until(unit, endpoint, status="active")
        challenges = {webhook_body(check)["data"]["challenge"] for check in owners.checks()}
        assert len(challenges) == 2


@pytest.mark.slow
async def test_pending_deliveries_go_unchanged_to_a_new_url_only_after_its_check(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit, "old")
        owners.receiver.behave = lambda request: Reply(500) if request.path == "old" else Reply(204)
        await office.issue()
        await owners.idle()

        change = {"target_url": owners.receiver.url("new")}
        moved = (
            await owners.of(unit).request("PATCH", path_of(endpoint), change, expect=200)
        ).json()
        assert (moved["status"], moved["verified_at"]) == ("unverified", None)
        await owners.make_due()
        assert owners.received_types("new") == []

        owners.receiver.behave = echo_challenge
        await owners.make_due()
        await owners.until(unit, endpoint, status="active")
        await owners.make_due()

        assert owners.received_types("old") == [CIRCULAR]
        assert owners.received_types("new") == [CIRCULAR]
        (old,), (new,) = owners.requests("old"), owners.requests("new")
        assert (old.webhook_id, old.body) == (new.webhook_id, new.body)


@pytest.mark.slow
async def test_events_during_the_check_of_a_new_url_are_delivered_after_it(
    office: NotificationsOffice,
) -> None:
    """This applies to notices and to changes of the unit itself."""
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit, "old")
        owners.receiver.behave = silent
        change = {"target_url": owners.receiver.url("new")}
        await owners.of(unit).request("PATCH", path_of(endpoint), change, expect=200)

        await office.issue()
        office.register.change_particulars(unit)
        await owners.publish_register_changes()
        await owners.idle()
        assert owners.received_types("old") == []
        assert owners.received_types("new") == []

        owners.receiver.behave = echo_challenge
        await owners.make_due()
        await owners.until(unit, endpoint, status="active")
        await owners.idle()
        assert owners.received_types("old") == []
        assert owners.received_types("new") == [CIRCULAR, CHANGED]


@pytest.mark.slow
async def test_an_equivalent_url_is_not_checked_again(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        made = await owners.endpoint(unit)
        same = {"target_url": made["target_url"].replace("http://", "HTTP://")}
        seen = (await owners.of(unit).request("PATCH", path_of(made), same, expect=200)).json()
        assert (seen["status"], seen["version"]) == ("active", 2)


async def start_five_checks(owners: Owners, unit: str) -> str:
    """Start checks by three registrations, a change of URL and an enabling. The first endpoint is deleted.

    Returns the path of one of the two remaining endpoints.
    """
    deleted = path_of(await owners.register(unit))
    await owners.of(unit).request("DELETE", deleted, expect=204)

    path = path_of(await owners.register(unit))
    change = {"target_url": owners.receiver.url("elsewhere")}
    await owners.of(unit).request("PATCH", path, change, expect=200)
    await owners.of(unit).post(f"{path}/enabling")
    await owners.register(unit)
    return path


@pytest.fixture
def idle_owners(office: NotificationsOffice) -> Owners:
    """Owners whose checks are started but never sent, because no deliverer runs."""
    return Owners(office, Receiver(silent, "hooks.unit.example"))


async def test_a_sixth_check_within_an_hour_is_refused_even_after_a_deletion(
    office: NotificationsOffice, idle_owners: Owners
) -> None:
    unit = await office.add_member()
    path = await start_five_checks(idle_owners, unit)
    api, url = idle_owners.of(unit), idle_owners.receiver.url("x")

    for method, route, body in (
        ("POST", "/v1/webhook-endpoints", {"target_url": url}),
        ("PATCH", path, {"target_url": url}),
        ("POST", f"{path}/enabling", None),
    ):
        response = await api.request(method, route, body)
        assert status_and_code(response) == (429, "checks_too_often")
        assert 3500 < int(response.headers["retry-after"]) <= 3600

    assert await office.scalar(CHECKED) == 5, "a refused request starts no check"
    assert len((await api.get("/v1/webhook-endpoints"))["items"]) == 2, "and creates no endpoint"


async def test_the_limit_on_checks_applies_to_one_member_for_one_hour(
    office: NotificationsOffice, idle_owners: Owners
) -> None:
    unit, other = await office.add_member(), await office.add_member()
    path = await start_five_checks(idle_owners, unit)

    assert (await idle_owners.register(other))["ownership_check"] == "running"

    await office.set_clock_offset(HOUR)
    assert (await idle_owners.of(unit).post(f"{path}/enabling"))["ownership_check"] == "running"


@pytest.mark.slow
async def test_twenty_concurrent_requests_start_only_five_checks(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office, silent) as owners:
        body = {"target_url": owners.receiver.url("hook")}
        answers = await asyncio.gather(
            *(owners.of(unit).request("POST", "/v1/webhook-endpoints", body) for _ in range(20))
        )
        assert sorted(answer.status_code for answer in answers) == [201] * 5 + [429] * 15
        assert await office.scalar(CHECKED) == 5


@pytest.mark.slow
async def test_the_api_does_not_show_the_challenge(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    async with owners_of(office, silent) as owners:
        made = await owners.register(unit)
        await owners.idle()
        challenge = webhook_body(owners.checks()[0])["data"]["challenge"]
        (entry,) = await owners.log(unit, made)
        api = owners.of(unit)
        for path in (path_of(made), f"{path_of(made)}/deliveries", path_of(entry)):
            assert challenge not in (await api.request("GET", path, expect=200)).text
        shown = await api.get(path_of(entry))
        assert VERIFICATION in shown["request"]["body"]
