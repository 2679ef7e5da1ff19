"""A lack of file descriptors on this machine does not count as a failure of the receiver."""

import os
import resource
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from services.notifications.delivery.outbound.descriptors import (
    RESERVED_DESCRIPTORS,
    UNLIMITED_DESCRIPTORS,
    cap_delivery_slots,
    raise_descriptor_limit,
)
from services.notifications.delivery.outbound.resolver import Resolver
from services.notifications.delivery.outbound.sender import WebhookHttpClient
from services.notifications.notices.domain.attempt import AttemptOutcome, AttemptResponse
from tests.integration.notifications.delivery.outbound.targets import LOOPBACK, post
from tests.support.notifications.hostile_receivers import running_receivers


@contextmanager
def limited(soft: int) -> Iterator[None]:
    """Allow only descriptors below ``soft``."""
    before, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_NOFILE, (before, hard))


def next_descriptor() -> int:
    """Return the number of the next file descriptor to be opened."""
    number = os.dup(0)
    os.close(number)
    return number


async def test_an_attempt_without_a_free_descriptor_is_interrupted() -> None:
    """An interrupted attempt does not count as a failure of the delivery."""
    async with running_receivers() as zoo:
        sender = WebhookHttpClient(Resolver(allowed=LOOPBACK), overload_delay_seconds=0)
        with limited(next_descriptor()):
            answer = await post(sender, zoo.url("ok"))
        assert answer == AttemptResponse(AttemptOutcome.INTERRUPTED)
        assert zoo.connections == 0
        assert (await post(sender, zoo.url("ok"))).outcome is AttemptOutcome.DELIVERED


def test_the_descriptor_limit_is_raised_to_the_hard_limit() -> None:
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    expected = UNLIMITED_DESCRIPTORS if hard == resource.RLIM_INFINITY else hard
    with limited(200):
        assert raise_descriptor_limit() == expected
        assert resource.getrlimit(resource.RLIMIT_NOFILE) == (expected, hard)


@pytest.mark.parametrize(
    ("limit", "places"),
    [(1_000_000, (200, 2_000)), (1_024, (192, 576)), (512, (64, 192)), (256, (1, 1)), (64, (1, 1))],
)
def test_delivery_slots_are_limited_by_the_available_descriptors(
    limit: int, places: tuple[int, int]
) -> None:
    """The fast lane keeps a share, so that slow receivers cannot take all descriptors."""
    assert cap_delivery_slots(200, 2_000, limit) == places
    assert sum(places) <= max(2, limit - RESERVED_DESCRIPTORS)
