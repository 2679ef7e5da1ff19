"""Webhook endpoints: status, ownership checks, event filters, limits and secrets."""

import random
from collections.abc import Callable
from copy import deepcopy
from datetime import timedelta

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.notifications.endpoints.domain.endpoint import (
    MAX_CHECKS_PER_HOUR,
    MAX_ENDPOINTS_PER_MEMBER,
    MAX_PREVIOUS_SECRETS,
    SECRET_OVERLAP,
    Check,
    DisabledReason,
    Endpoint,
    EndpointSecret,
    check_endpoint_limit,
    check_verification_rate,
    filters_matching,
    rotate_secrets,
    validate_filters,
)
from services.notifications.endpoints.domain.lifecycle import EndpointStatus
from services.notifications.endpoints.domain.target import ROBOTS
from services.notifications.endpoints.errors import (
    ChecksTooOften,
    EventTypeUnknown,
    GroupCodeWrong,
    TooManyEndpoints,
)
from shared.kernel.lifecycle import NotAllowedNow
from tests.unit.notifications.examples import HOUR, NOW

URL = "https://hooks.unit.example/"
MINUTE = timedelta(minutes=1)
ENDED = "membership.member.ended.v1"
SUBSCRIBABLE = {ENDED, "notifications.circular.issued.v1"}


def registered(*event_types: str) -> Endpoint:
    return Endpoint.register("whe_1", "mem_1", URL, "", event_types, "first", NOW)


def active() -> Endpoint:
    endpoint = registered()
    endpoint.verify("first", NOW)
    return endpoint


def disabled() -> Endpoint:
    endpoint = active()
    endpoint.disable(DisabledReason.GONE, URL, NOW)
    return endpoint


def retired() -> Endpoint:
    endpoint = active()
    endpoint.retire(NOW)
    return endpoint


STATES: dict[EndpointStatus, Callable[[], Endpoint]] = {
    EndpointStatus.UNVERIFIED: registered,
    EndpointStatus.ACTIVE: active,
    EndpointStatus.DISABLED: disabled,
    EndpointStatus.RETIRED: retired,
}


def test_new_endpoint_has_a_running_ownership_check() -> None:
    endpoint = registered()
    assert (endpoint.status, endpoint.ownership_check, endpoint.verified_at) == (
        EndpointStatus.UNVERIFIED,
        Check.RUNNING,
        None,
    )


def test_returned_challenge_activates_the_endpoint() -> None:
    endpoint = registered()
    endpoint.verify("first", NOW + HOUR)
    assert (endpoint.status, endpoint.ownership_check, endpoint.challenge) == (
        EndpointStatus.ACTIVE,
        None,
        None,
    )
    assert (endpoint.verified_at, endpoint.version) == (NOW + HOUR, 2)


@pytest.mark.parametrize("robot", ROBOTS)
def test_only_the_latest_confirmation_code_activates_a_chat_bot(robot: str) -> None:
    endpoint = Endpoint.register("whe_1", "mem_1", robot, "", (), "first", NOW)
    endpoint.verify("first", NOW)
    assert endpoint.status is EndpointStatus.UNVERIFIED, "that it was posted proves nothing"
    endpoint.enable("second", NOW)
    with pytest.raises(GroupCodeWrong):
        endpoint.confirm("first", NOW)
    endpoint.confirm("second", NOW + HOUR)
    assert (endpoint.status, endpoint.verified_at) == (EndpointStatus.ACTIVE, NOW + HOUR)
    for act in (lambda: endpoint.confirm("second", NOW), lambda: endpoint.move(URL, "x", NOW)):
        with pytest.raises(NotAllowedNow):
            act()


def test_ordinary_webhook_endpoint_cannot_be_confirmed_with_a_code() -> None:
    with pytest.raises(NotAllowedNow):
        registered().confirm("first", NOW)


def test_outdated_challenge_is_ignored() -> None:
    endpoint = registered()
    endpoint.enable("second", NOW)
    before = deepcopy(endpoint)
    endpoint.verify("first", NOW)
    endpoint.fail_check("first", NOW)
    assert endpoint == before
    endpoint.verify("second", NOW)
    assert endpoint.status is EndpointStatus.ACTIVE


def test_enabling_after_a_failed_check_starts_another() -> None:
    endpoint = registered()
    endpoint.fail_check("first", NOW)
    assert (endpoint.status, endpoint.ownership_check) == (EndpointStatus.UNVERIFIED, Check.FAILED)
    endpoint.enable("second", NOW)
    assert (endpoint.challenge, endpoint.ownership_check) == ("second", Check.RUNNING)


def test_new_url_needs_an_ownership_check() -> None:
    for state in (registered, active, disabled):
        endpoint = state()
        endpoint.move("https://elsewhere.example/", "second", NOW)
        assert (endpoint.status, endpoint.challenge, endpoint.verified_at) == (
            EndpointStatus.UNVERIFIED,
            "second",
            None,
        )


def test_verified_endpoint_stays_entitled_to_events_while_it_moves() -> None:
    """The member therefore misses no event that occurs during the check of the new URL."""
    endpoint = active()

    endpoint.move("https://elsewhere.example/", "second", NOW + HOUR)
    assert (endpoint.is_entitled, endpoint.entitled_since) == (True, NOW)

    endpoint.verify("second", NOW + 2 * HOUR)
    assert (endpoint.verified_at, endpoint.entitled_since) == (NOW + 2 * HOUR, NOW)


def test_disabled_endpoint_is_entitled_to_events_only_from_when_it_is_enabled_again() -> None:
    endpoint = active()

    endpoint.disable(DisabledReason.GONE, endpoint.url, NOW + 3 * HOUR)
    assert not endpoint.is_entitled

    endpoint.enable("third", NOW + 4 * HOUR)
    assert (endpoint.is_entitled, endpoint.entitled_since) == (True, NOW + 4 * HOUR)


def test_retired_endpoint_is_not_entitled_to_events() -> None:
    endpoint = disabled()
    endpoint.enable("second", NOW + HOUR)
    assert endpoint.is_entitled

    endpoint.retire(NOW + 5 * HOUR)

    assert not endpoint.is_entitled


def test_endpoint_that_was_never_verified_is_not_entitled_to_events() -> None:
    assert not registered().is_entitled

    for never_verified in (registered(), registered()):
        never_verified.disable(DisabledReason.GONE, never_verified.url, NOW)
        never_verified.enable("second", NOW)
        assert not never_verified.is_entitled


def test_410_disables_the_endpoint_until_it_is_enabled() -> None:
    endpoint = disabled()
    assert (endpoint.status, endpoint.disabled_reason, endpoint.verified_at) == (
        EndpointStatus.DISABLED,
        DisabledReason.GONE,
        None,
    )
    endpoint.verify("first", NOW)
    assert endpoint.status is EndpointStatus.DISABLED
    endpoint.enable("second", NOW)
    assert (endpoint.status, endpoint.disabled_reason) == (EndpointStatus.UNVERIFIED, None)


def test_410_from_a_former_url_is_ignored() -> None:
    endpoint = active()
    endpoint.move(f"{URL}new", "second", NOW)
    once = deepcopy(endpoint)
    assert not endpoint.disable(DisabledReason.GONE, URL, NOW)
    assert endpoint == once
    assert endpoint.disable(DisabledReason.GONE, f"{URL}new", NOW)
    assert endpoint.disabled_reason is DisabledReason.GONE


@pytest.mark.parametrize("state", STATES.values(), ids=STATES)
def test_retired_endpoint_never_changes_again(
    state: Callable[[], Endpoint],
) -> None:
    endpoint = state()
    endpoint.retire(NOW)
    retired = deepcopy(endpoint)

    endpoint.retire(NOW)
    endpoint.disable(DisabledReason.GONE, URL, NOW)
    endpoint.verify("first", NOW)

    assert endpoint == retired


@pytest.mark.parametrize("state", STATES.values(), ids=STATES)
def test_retiring_an_endpoint_clears_its_earlier_state(state: Callable[[], Endpoint]) -> None:
    endpoint = state()

    endpoint.retire(NOW)

    assert endpoint.status == EndpointStatus.RETIRED
    assert endpoint.allowed_actions == []
    assert endpoint.challenge is None
    assert endpoint.ownership_check is None
    assert endpoint.disabled_reason is None


@pytest.mark.parametrize("status", STATES, ids=str)
def test_action_that_is_not_allowed_is_refused_and_changes_nothing(status: EndpointStatus) -> None:
    acts: dict[str, Callable[[Endpoint], None]] = {
        "change": lambda e: e.change(NOW, description="x", event_types=None),
        "secret-rotation": lambda e: e.rotate_secret(NOW),
        "test-event": lambda e: e.check_may_be_tested(ENDED, SUBSCRIBABLE),
        "enabling": lambda e: e.enable("another", NOW),
    }

    for name, act in acts.items():
        endpoint = STATES[status]()
        before = deepcopy(endpoint)
        if name in endpoint.allowed_actions:
            act(endpoint)
        else:
            with pytest.raises(NotAllowedNow):
                act(endpoint)
            assert endpoint == before


def test_event_type_matches_itself_and_its_prefixes() -> None:
    assert filters_matching("membership.member.ended.v1") == (
        "membership.member.ended.v1",
        "membership.*",
        "membership.member.*",
        "membership.member.ended.*",
    )


@pytest.mark.parametrize(
    "unknown",
    [
        "*",
        "membership",
        "membership.",
        "member*",
        "cases.*",
        "membership.*.v1",
        "membership.member.ended.v2",
        "Membership.*",
        "notifications.endpoint.verification_requested.v1",
        "notifications.endpoint.*",
    ],
)
def test_filter_without_matching_event_type_is_refused(unknown: str) -> None:
    with pytest.raises(EventTypeUnknown) as refused:
        validate_filters(["membership.*", unknown], SUBSCRIBABLE)
    assert [error["pointer"] for error in refused.value.errors] == ["/event_types/1"]


def test_duplicate_filters_are_removed() -> None:
    assert validate_filters(["membership.*"] * 2, SUBSCRIBABLE) == ("membership.*",)


def test_ownership_check_cannot_be_sent_as_a_test_event() -> None:
    with pytest.raises(EventTypeUnknown) as refused:
        active().check_may_be_tested(
            "notifications.endpoint.verification_requested.v1", SUBSCRIBABLE
        )
    assert [error["pointer"] for error in refused.value.errors] == ["/type"]


def test_eleventh_endpoint_is_refused() -> None:
    check_endpoint_limit(MAX_ENDPOINTS_PER_MEMBER - 1)
    with pytest.raises(TooManyEndpoints) as refused:
        check_endpoint_limit(MAX_ENDPOINTS_PER_MEMBER)
    assert refused.value.facts == {"most": 10}


def test_sixth_ownership_check_within_an_hour_is_refused() -> None:
    asked = [NOW - 50 * MINUTE + n * MINUTE for n in range(MAX_CHECKS_PER_HOUR)]
    check_verification_rate(asked[1:], NOW)
    with pytest.raises(ChecksTooOften) as refused:
        check_verification_rate(asked, NOW)
    assert refused.value.retry_after == 600
    with pytest.raises(ChecksTooOften) as refused:
        check_verification_rate([NOW - 55 * MINUTE, *asked], NOW)
    assert refused.value.retry_after == 600


SOME_SECRETS = [
    EndpointSecret(b"new"),
    EndpointSecret(b"old", NOW + 5 * HOUR),
    EndpointSecret(b"older", NOW + HOUR),
]


def test_replaced_secret_stays_valid_for_a_day() -> None:
    assert rotate_secrets([EndpointSecret(b"a")], b"b", NOW, compromised=False) == [
        EndpointSecret(b"b"),
        EndpointSecret(b"a", NOW + SECRET_OVERLAP),
    ]


def test_rotation_of_a_compromised_secret_ends_all_old_secrets() -> None:
    assert rotate_secrets(SOME_SECRETS, b"b", NOW, compromised=True) == [EndpointSecret(b"b")]


def test_rotation_keeps_two_old_secrets_and_does_not_extend_them() -> None:
    assert rotate_secrets(SOME_SECRETS, b"b", NOW, compromised=False) == [
        EndpointSecret(b"b"),
        EndpointSecret(b"new", NOW + SECRET_OVERLAP),
        EndpointSecret(b"old", NOW + 5 * HOUR),
    ]


@given(st.lists(st.integers(0, 40), max_size=12), st.integers(0, 2**32))
def test_old_secrets_expire_a_day_after_their_replacement(pauses: list[int], seed: int) -> None:
    rng, now, secrets = random.Random(seed), NOW, [EndpointSecret(b"0")]
    replaced = {}
    for count, pause in enumerate(pauses, 1):
        now += pause * HOUR
        replaced[secrets[0].key] = now
        secrets = rotate_secrets(secrets, str(count).encode(), now, compromised=rng.random() < 0.2)
        current, *former = secrets
        assert current == EndpointSecret(str(count).encode())
        assert len(former) <= MAX_PREVIOUS_SECRETS
        assert all(s.until and now < s.until <= replaced[s.key] + SECRET_OVERLAP for s in former)
