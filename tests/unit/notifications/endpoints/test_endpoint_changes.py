"""Editing, stopping, recovering and reviving an endpoint, and what each change records."""

from collections.abc import Callable
from dataclasses import replace

import pytest

from services.notifications.endpoints.domain.endpoint import (
    SECRET_OVERLAP,
    DisabledReason,
    Endpoint,
    EndpointSecret,
    most_recently_retired,
    rotate_secrets,
)
from services.notifications.endpoints.domain.lifecycle import EndpointStatus
from shared.kernel.lifecycle import NotAllowedNow
from tests.unit.notifications.examples import HOUR, NOW

URL = "https://hooks.unit.example/"
NEW_URL = "https://new.unit.example/"
ADDRESS = "mailto:office@unit.example"
LATER = NOW + HOUR


def unverified(url: str = URL) -> Endpoint:
    return Endpoint.register(
        endpoint_id="whe_1",
        member_id="mem_1",
        url=url,
        description="OA",
        event_types=("cases.*",),
        challenge="first",
        now=NOW,
    )


def active(url: str = URL) -> Endpoint:
    endpoint = unverified(url)
    endpoint.verify("first", NOW)
    return endpoint


def moved() -> Endpoint:
    endpoint = active()
    endpoint.move(NEW_URL, "second", NOW)
    return endpoint


def disabled(url: str = URL) -> Endpoint:
    endpoint = active(url)
    endpoint.disable(DisabledReason.GONE, url, NOW)
    return endpoint


def retired() -> Endpoint:
    endpoint = active()
    endpoint.retire(NOW)
    return endpoint


@pytest.mark.parametrize(
    ("build", "status"),
    [(active, "active"), (unverified, "retired"), (moved, "retired"), (disabled, "retired")],
)
def test_endpoint_is_revived_only_if_it_was_active_when_it_was_retired(
    build: Callable[[], Endpoint], status: str
) -> None:
    endpoint = build()
    endpoint.retire(NOW)

    endpoint.revive(LATER)

    assert endpoint.status == status


def test_reviving_an_active_endpoint_changes_nothing() -> None:
    endpoint = active()
    endpoint.revive(LATER)
    assert endpoint == active()


def test_only_the_endpoints_retired_with_the_latest_membership_are_selected() -> None:
    webhook = replace(retired(), updated_at=LATER)
    older_webhook = replace(webhook, created_at=NOW - HOUR)
    older_address = replace(older_webhook, url=ADDRESS)
    endpoints = [webhook, older_webhook, older_address, retired(), active()]

    assert most_recently_retired(endpoints, since=NOW) == [webhook, older_address]
    assert most_recently_retired([active()], since=NOW) == []


def test_new_endpoint_records_its_owner_and_time() -> None:
    endpoint = unverified()
    assert (endpoint.id, endpoint.member_id) == ("whe_1", "mem_1")
    assert endpoint.created_at == endpoint.updated_at == NOW


@pytest.mark.parametrize(
    ("build", "change"),
    [
        (unverified, lambda endpoint: endpoint.verify("first", LATER)),
        (unverified, lambda endpoint: endpoint.fail_check("first", LATER)),
        (active, lambda endpoint: endpoint.change(LATER, description="", event_types=())),
        (active, lambda endpoint: endpoint.move(NEW_URL, "second", LATER)),
        (active, lambda endpoint: endpoint.rotate_secret(LATER)),
        (active, lambda endpoint: endpoint.recover("msg_1", LATER)),
        (active, lambda endpoint: endpoint.stop(LATER)),
        (active, lambda endpoint: endpoint.retire(LATER)),
        (retired, lambda endpoint: endpoint.revive(LATER)),
    ],
)
def test_each_change_records_its_time_and_a_new_version(
    build: Callable[[], Endpoint], change: Callable[[Endpoint], object]
) -> None:
    endpoint = build()

    change(endpoint)

    assert endpoint.updated_at == LATER
    assert endpoint.version == build().version + 1


def test_editing_clears_an_empty_field_and_keeps_an_omitted_one() -> None:
    endpoint = active()
    endpoint.change(NOW, description="", event_types=None)
    assert (endpoint.description, endpoint.event_types) == ("", ("cases.*",))

    endpoint = active()
    endpoint.change(NOW, description=None, event_types=())
    assert (endpoint.description, endpoint.event_types) == ("OA", ())


def test_endpoint_counts_as_stopped_only_if_its_owner_disabled_it() -> None:
    endpoint = active()

    endpoint.stop(NOW)

    assert endpoint.is_stopped
    assert not disabled().is_stopped


def test_only_the_current_ownership_check_can_fail() -> None:
    assert not moved().fail_check("first", NOW)
    assert moved().fail_check("second", NOW)


def test_overlapping_recoveries_start_at_the_earliest_message() -> None:
    endpoint = active()
    for message_id in ("msg_2", "msg_1", "msg_3"):
        endpoint.recover(message_id, NOW)
    assert endpoint.recovering_after == "msg_1"


def test_endpoint_that_was_never_verified_cannot_recover_messages() -> None:
    with pytest.raises(NotAllowedNow):
        unverified().recover("msg_1", NOW)


def test_contact_address_cannot_be_stopped_or_deleted() -> None:
    with pytest.raises(NotAllowedNow):
        active(ADDRESS).stop(NOW)

    with pytest.raises(NotAllowedNow) as refused:
        disabled(ADDRESS).check_may_be_deleted()
    assert refused.value.facts == {"state": "disabled", "allowed_actions": ["enabling"]}


def test_contact_address_is_enabled_without_an_ownership_check() -> None:
    address = disabled(ADDRESS)

    address.enable("second", LATER)

    assert address.status is EndpointStatus.ACTIVE
    assert address.verified_at == LATER


def test_rotation_drops_a_secret_from_the_moment_that_it_expires() -> None:
    secrets = [EndpointSecret(b"current"), EndpointSecret(b"expired", until=NOW)]

    rotated = rotate_secrets(secrets, b"new", NOW, compromised=False)

    assert rotated == [
        EndpointSecret(b"new"),
        EndpointSecret(b"current", until=NOW + SECRET_OVERLAP),
    ]
