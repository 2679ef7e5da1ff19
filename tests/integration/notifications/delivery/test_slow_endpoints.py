"""A slow endpoint does not delay the others."""

import pytest

from services.notifications.delivery.usecases import deliverer
from tests.support.eventually import eventually
from tests.support.notifications.circulars import to_members
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.webhook_delivery import delivering, members_with_endpoints
from tests.support.notifications.webhook_receiver import Received, Receiver, Reply, running_receiver

HANGS = Reply(after=None)
LATE = Reply(after=14)
BROKEN = Reply(500)
HEALTHY = Reply()

HANG_SECONDS = 60
"""The deadline of hanging requests. Healthy endpoints must get their webhooks sooner."""

SLOTS = 100
"""The number of delivery slots in the negative control. The hanging endpoints outnumber them and occupy them all."""

NEVER = 3600.0


class MixedReceivers:
    """Receivers that return 204, except for the paths in ``bad``, which always get the reply configured there."""

    def __init__(self) -> None:
        self.bad: dict[str, Reply] = {}

    def __call__(self, request: Received) -> Reply:
        return self.bad.get(request.path, HEALTHY)

    def make_unhealthy(self, units: list[str], share: int, *replies: Reply) -> set[str]:
        """In every group of ``share`` units, assign the bad ``replies`` to the first ones. Returns the healthy
        units.
        """
        bad = {
            unit: replies[place % share]
            for place, unit in enumerate(units)
            if place % share < len(replies)
        }
        self.bad |= bad
        return set(units) - bad.keys()

    def did_all_hang_on(self, receiver: Receiver) -> bool:
        """True if requests went to receivers that never answer, and all these requests are still open."""
        asked = {r.path for r in receiver.received if self.bad.get(r.path) is HANGS}
        return bool(asked) and all(receiver.open[unit] == 1 for unit in asked)


async def issue_and_wait(
    office: NotificationsOffice,
    receiver: Receiver,
    units: list[str],
    healthy: set[str],
    *,
    within: float = 60,
) -> None:
    """Issue a circular to the units and wait until the healthy ones have it."""
    for chunk in range(0, len(units), 500):
        await office.issue(audience=to_members(*units[chunk : chunk + 500]))

    async def have_it() -> bool:
        return healthy <= {request.path for request in receiver.received}

    await eventually(have_it, within=within)


@pytest.mark.parametrize(
    ("share", "bad"),
    [
        pytest.param(20, [HANGS, LATE, BROKEN], id="5 % hanging, 5 % late, 5 % failing"),
        pytest.param(5, [HANGS], id="20 % hanging"),
    ],
)
@pytest.mark.parametrize("count", [1_000, pytest.param(10_000, marks=pytest.mark.soak)])
@pytest.mark.slow
async def test_hanging_endpoints_do_not_delay_healthy_ones(
    office: NotificationsOffice, count: int, share: int, bad: list[Reply]
) -> None:
    systems = MixedReceivers()
    async with (
        running_receiver(systems) as receiver,
        delivering(office, deadline_seconds=HANG_SECONDS),
    ):
        units = list(await members_with_endpoints(office, count, receiver))
        healthy = systems.make_unhealthy(units, share, *bad)
        await issue_and_wait(office, receiver, units, healthy, within=HANG_SECONDS - 5)
        assert systems.did_all_hang_on(receiver)
        assert max(receiver.most_open.values()) == 1


@pytest.mark.soak
@pytest.mark.slow
async def test_without_a_slow_lane_hanging_endpoints_delay_healthy_ones(
    office: NotificationsOffice,
) -> None:
    """Negative control: hanging requests occupy all slots until their deadline."""
    systems = MixedReceivers()
    one_lane = {"fast_slots": SLOTS, "slow_slots": 0, "deadline_seconds": 5}
    async with running_receiver(systems) as receiver, delivering(office, **one_lane):
        units = list(await members_with_endpoints(office, 1_000, receiver))
        await issue_and_wait(office, receiver, units, systems.make_unhealthy(units, 5, HANGS))
        assert not systems.did_all_hang_on(receiver)


@pytest.mark.slow
async def test_a_slot_freed_by_a_hanging_endpoint_is_reused_immediately(
    office: NotificationsOffice, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The deliverer does not poll in this test, so the freed slot must wake it."""
    monkeypatch.setattr(deliverer, "IDLE_DELAY_SECONDS", NEVER)
    systems = MixedReceivers()
    options = {"fast_slots": 1, "deadline_seconds": HANG_SECONDS}
    async with running_receiver(systems) as receiver, delivering(office, **options):
        silent = list(await members_with_endpoints(office, 5, receiver))
        systems.make_unhealthy(silent, 1, HANGS)
        await office.issue(audience=to_members(*silent))

        async def are_all_asked() -> bool:
            return set(silent) <= {request.path for request in receiver.received}

        await eventually(are_all_asked)
        assert systems.did_all_hang_on(receiver)
