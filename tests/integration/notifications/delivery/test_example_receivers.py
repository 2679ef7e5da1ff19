"""The example receivers on the documentation page, for Python and Node, get real webhooks."""

import httpx
import pytest

from shared.http.docs import site
from tests.support.eventually import eventually
from tests.support.notifications.endpoint_owners import owners_of
from tests.support.notifications.example_receivers import example_command, running_example
from tests.support.notifications.office import NotificationsOffice
from tests.support.ports import free_port

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("name", site.RECEIVERS)
async def test_an_example_receiver_gets_webhooks_and_rejects_forged_ones(
    office: NotificationsOffice, name: str
) -> None:
    command, port = example_command(name), free_port()
    unit = await office.add_member()
    async with owners_of(office) as owners:
        target = {"target_url": f"http://127.0.0.1:{port}/"}
        # The real secret is not known until the endpoint exists, so the ownership check runs with a placeholder.
        async with running_example(command, port, "whsec_" + "A" * 44):
            endpoint = await owners.of(unit).post("/v1/webhook-endpoints", target, expect=201)
            await owners.until(unit, endpoint, status="active")

        async with running_example(command, port, endpoint["secret"]) as lines:
            await owners.test_event(unit, endpoint)
            (line,) = await eventually(lambda: _copy(lines))
            # The example prints the type and the URL of each webhook that it accepts.
            assert line.startswith("notifications.circular.issued.v1 http")

            async with httpx.AsyncClient(verify=False) as http:
                forged = {"type": "notifications.circular.issued.v1", "data": {"url": "x"}}
                headers = {"webhook-id": "1", "webhook-timestamp": "1", "webhook-signature": "v1,"}
                response = await http.post(target["target_url"], json=forged, headers=headers)
            assert response.status_code == 401


async def _copy(lines: list[str]) -> list[str]:
    return [*lines]
