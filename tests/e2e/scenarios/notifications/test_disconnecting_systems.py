"""Disconnecting a system on its page stops its webhooks. After a removal through the API, the member is told of them."""

import asyncio
from collections.abc import AsyncIterator
from typing import Any

import httpx
import pytest
import pytest_asyncio

from deploy.demo.caller import Caller, path_of
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from shared.contracts.notifications_systems import WebhooksLeft
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.notifications.webhook_receiver import Receiver, echo_challenge, running_receiver
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_app import portal_browser
from tests.support.pages.portal_client import PortalClient, page_of, text_of
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")


class Customer:
    """A member with a vendor's system, which has registered one webhook."""

    def __init__(self, suite: Suite, scenario: Scenario, receiver: Receiver) -> None:
        self.scenario = scenario
        self.receiver = receiver
        self.id = scenario.units[0]
        self.chair = scenario.unit(0)
        self.pages = PortalClient.of_unit(suite, self.id)
        self.vendor = scenario.as_("vendor", member=self.id)

    async def connect(self) -> None:
        body = {
            "kind": "machine",
            "name": "OA",
            "subject": {"sub": "vendor"},
            "scopes": ["circulars"],
        }
        self.mandate = await self.chair.post(
            f"/v1/members/{self.id}/representatives", body, expect=201
        )
        self.form_path = f"{page_of(self.mandate)}/removal"

        async def has_access() -> bool:
            return (await self.vendor.request("GET", "/v1/inbox")).is_success

        await eventually(has_access)
        self.webhook = await self.add_webhook(self.vendor, "vendor?token=hidden")

    async def add_webhook(self, author: Caller, path: str) -> Any:
        body = {"target_url": self.receiver.url(path), "description": "Inbound"}
        webhook = await author.post("/v1/webhook-endpoints", body, expect=201)

        async def is_active() -> bool:
            return await self.status_of(webhook) == "active"

        await eventually(is_active)
        return webhook

    async def status_of(self, record: Any) -> str:
        return str((await self.chair.get(path_of(record)))["status"])

    async def warnings(self) -> list[Any]:
        """Let a minute pass, and return the notices about remaining webhooks."""
        await self.scenario.with_role(Role.OPERATOR).post("/v1/test-clock", {"seconds": 60})
        return await self.scenario.inbox(0, WebhooksLeft.type)


@pytest_asyncio.fixture(loop_scope="module")
async def customer(suite: Suite) -> AsyncIterator[Customer]:
    async with association(suite, 2) as scenario, running_receiver(echo_challenge) as receiver:
        customer = Customer(suite, scenario, receiver)
        await customer.connect()
        yield customer


async def test_the_form_preselects_only_the_systems_own_webhook(customer: Customer) -> None:
    await customer.add_webhook(customer.chair, "own")

    page = await customer.pages.get_page(customer.form_path)

    form = HtmlForm(page)
    assert form.values["stop"] == [customer.webhook["id"]]
    assert "A person set the address." in text_of(page)


async def test_a_double_click_disconnects_a_system_without_an_error(customer: Customer) -> None:
    form = await customer.pages.open_form(customer.form_path)

    double_click = await asyncio.gather(customer.pages.send(form), customer.pages.send(form))

    for sent in double_click:
        assert "ticked webhooks have been stopped" in text_of(await customer.pages.follow(sent))
    assert await customer.status_of(customer.mandate) == "ended"
    assert await customer.status_of(customer.webhook) == "disabled"
    assert await customer.warnings() == [], "no webhook remains to warn of"


async def test_a_disconnected_system_hears_nothing_of_a_later_case(customer: Customer) -> None:
    await customer.add_webhook(customer.chair, "own")
    await customer.pages.complete(customer.form_path)

    await customer.scenario.decide(await customer.scenario.case(0), None)

    async def paths_told() -> set[str]:
        received = customer.receiver.received
        return {request.path for request in received if b"cases.matter.updated" in request.body}

    assert await eventually(paths_told) == {"own"}
    assert await customer.warnings() == [], "the member's own webhook needs no warning"


async def test_removal_through_the_api_stops_nothing_and_names_the_webhooks(
    customer: Customer,
) -> None:
    own = await customer.add_webhook(customer.chair, "own")
    mandate = await customer.chair.post(f"{path_of(customer.mandate)}/reading", {"reads_all": True})
    assert await customer.warnings() == []

    await customer.chair.post(f"{path_of(mandate)}/removal")

    (notice,) = await eventually(customer.warnings)
    text = await customer.pages.text(page_of(notice))
    assert f"Inbound: {customer.receiver.url('vendor')}" in text
    assert "hidden" not in text
    assert own["target_url"] not in text
    assert await customer.status_of(customer.webhook) == "active"


async def test_urls_that_the_system_sets_while_the_form_is_open_are_stopped(
    customer: Customer,
) -> None:
    moved = await customer.add_webhook(customer.chair, "own")
    form = await customer.pages.open_form(customer.form_path)
    added = await customer.add_webhook(customer.vendor, "added")
    change = {"target_url": customer.receiver.url("moved")}
    (await customer.vendor.request("PATCH", path_of(moved), change)).raise_for_status()

    await customer.pages.follow(await customer.pages.send(form))

    assert await customer.status_of(added) == "disabled"
    assert await customer.status_of(moved) == "disabled"


async def test_an_unticked_webhook_stays_active(customer: Customer) -> None:
    ticked = await customer.add_webhook(customer.vendor, "ticked")

    await customer.pages.complete(customer.form_path, {"stop": [ticked["id"]]})

    assert await customer.status_of(customer.webhook) == "active"


async def test_deleting_a_ticked_webhook_while_the_form_is_open_does_not_prevent_the_removal(
    customer: Customer,
) -> None:
    form = await customer.pages.open_form(customer.form_path)
    (await customer.vendor.request("DELETE", path_of(customer.webhook))).raise_for_status()

    await customer.pages.follow(await customer.pages.send(form))

    assert await customer.status_of(customer.mandate) == "ended"


@pytest.mark.soak
async def test_a_refused_removal_stops_nothing(customer: Customer) -> None:
    form = await customer.pages.open_form(customer.form_path)
    await customer.chair.post(f"{path_of(customer.mandate)}/reading", {"reads_all": True})

    assert "No webhook was stopped." in text_of(await customer.pages.send(form))
    assert await customer.status_of(customer.webhook) == "active"


@pytest.mark.soak
async def test_the_form_works_while_the_visitor_acts_for_another_member(
    suite: Suite, customer: Customer
) -> None:
    account = f"dev:{customer.id}"
    other = customer.scenario.units[1]
    body = {"kind": "entrusted", "name": "李敏", "subject": {"sub": account}, "scopes": ["all"]}
    await customer.scenario.unit(1).post(f"/v1/members/{other}/representatives", body, expect=201)

    await PortalClient(suite, account, member=other).complete(customer.form_path)

    assert await customer.status_of(customer.webhook) == "disabled"


async def disconnect_during_an_outage(
    suite: Suite, customer: Customer, failing_path: str
) -> httpx.Response:
    """Submit the form while the portal's requests to ``failing_path`` fail."""

    async def network(request: httpx.Request) -> httpx.Response:
        if failing_path in request.url.path:
            raise httpx.ConnectError("unavailable")
        return await suite.http.send(request)

    cookies = {
        ACCESS_TOKEN_COOKIE: suite.issuer.token(sub=f"dev:{customer.id}"),
        ACTING_FOR_COOKIE: customer.id,
    }
    async with portal_browser(network, cookies, api_url=suite.http.base_url) as browser:
        form = HtmlForm(await browser.get(f"/en{customer.form_path}"))
        return await browser.post(**form.request({}))


@pytest.mark.parametrize(
    ("failing_path", "warning"),
    [
        ("/webhook-endpoints", "Assume that no webhook was stopped"),
        ("/disabling", "were not stopped, and can still receive your messages: Inbound"),
    ],
    ids=["listing fails", "stopping fails"],
)
async def test_a_system_is_disconnected_with_warnings_if_its_webhooks_cannot_be_stopped(
    suite: Suite, customer: Customer, failing_path: str, warning: str
) -> None:
    result = await disconnect_during_an_outage(suite, customer, failing_path)

    assert await customer.status_of(customer.mandate) == "ended"
    assert warning in text_of(result)
    await eventually(customer.warnings)  # the member is told later which webhooks remain
