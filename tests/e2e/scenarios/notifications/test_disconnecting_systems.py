"""Removing a system or a colleague stops the webhooks that they set, on the pages and through the API."""

import asyncio
from collections.abc import AsyncIterator, Sequence
from datetime import datetime, timedelta
from typing import Any

import httpx
import pytest
import pytest_asyncio

from deploy.demo.caller import Caller, path_of
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from shared.contracts.notifications_systems import WebhooksLeft, WebhooksStopped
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

    async def until_stopped(self, webhook: Any) -> None:
        async def is_stopped() -> bool:
            return await self.status_of(webhook) == "disabled"

        await eventually(is_stopped)

    async def notice_text(self, event: type[WebhooksLeft | WebhooksStopped]) -> str:
        """Wait for the member's one notice of this kind, and return the text of its page."""
        (notice,) = await eventually(lambda: self.scenario.inbox(0, event.type))
        return await self.pages.text(page_of(notice))

    async def add_colleague(self, scope: str = "circulars", **fields: Any) -> tuple[Any, Any]:
        """Appoint Wang Fang, who adds a webhook. Return her mandate and the webhook."""
        body = {"kind": "entrusted", "name": "王芳", "subject": {"sub": "wang"}, "scopes": [scope]}
        path = f"/v1/members/{self.id}/representatives"
        mandate = await self.chair.post(path, body | fields, expect=201)
        wang = self.scenario.as_("wang", member=self.id)

        async def has_access() -> bool:
            return (await wang.request("GET", "/v1/inbox")).is_success

        await eventually(has_access)
        return mandate, await self.add_webhook(wang, "wang")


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
    assert "Set by another representative" in text_of(page)


async def test_a_double_click_disconnects_a_system_without_an_error(customer: Customer) -> None:
    form = await customer.pages.open_form(customer.form_path)

    double_click = await asyncio.gather(customer.pages.send(form), customer.pages.send(form))

    for sent in double_click:
        assert "The system has been disconnected." in text_of(await customer.pages.follow(sent))
    assert await customer.status_of(customer.mandate) == "ended"
    await customer.until_stopped(customer.webhook)


async def test_a_disconnected_system_hears_nothing_of_a_later_case(customer: Customer) -> None:
    await customer.add_webhook(customer.chair, "own")
    await customer.pages.complete(customer.form_path)
    await customer.until_stopped(customer.webhook)

    await customer.scenario.decide(await customer.scenario.case(0), None)

    async def paths_told() -> set[str]:
        received = customer.receiver.received
        return {request.path for request in received if b"cases.matter.updated" in request.body}

    assert await eventually(paths_told) == {"own"}


async def test_removal_through_the_api_stops_the_systems_webhook_and_names_it(
    customer: Customer,
) -> None:
    own = await customer.add_webhook(customer.chair, "own")
    mandate = await customer.chair.post(f"{path_of(customer.mandate)}/reading", {"reads_all": True})

    await customer.chair.post(f"{path_of(mandate)}/removal")

    await customer.until_stopped(customer.webhook)
    text = await customer.notice_text(WebhooksStopped)
    assert f"Inbound: {customer.receiver.url('vendor')}" in text
    assert "hidden" not in text
    assert own["target_url"] not in text


async def test_a_revoked_vendors_webhook_stops(customer: Customer) -> None:
    for name in ("first registrar", "second registrar"):
        registrar = customer.scenario.as_(name, Role.REGISTRAR)
        await registrar.post(f"{path_of(customer.mandate)}/revocation", {"evidence": "来函"})

    await customer.until_stopped(customer.webhook)


async def test_a_colleagues_webhook_stops_when_her_authorization_expires(
    customer: Customer,
) -> None:
    operator = customer.scenario.with_role(Role.OPERATOR)
    now = datetime.fromisoformat((await operator.post("/v1/test-clock", {"seconds": 1}))["now"])
    _, webhook = await customer.add_colleague(valid_until=(now + timedelta(hours=1)).isoformat())

    await operator.post("/v1/test-clock", {"seconds": 3601})

    await customer.until_stopped(webhook)
    assert await customer.status_of(customer.webhook) == "active"


async def test_the_form_for_a_colleague_stops_her_webhook_and_the_page_says_why(
    customer: Customer,
) -> None:
    mandate, webhook = await customer.add_colleague()
    assert "Set by 王芳" in await customer.pages.text("/webhook-endpoints")

    await customer.pages.complete(f"{page_of(mandate)}/removal")

    await customer.until_stopped(webhook)
    assert "person or system that set the address has ended" in await customer.pages.text(
        page_of(webhook)
    )
    assert await customer.status_of(customer.webhook) == "active"


async def test_a_ticked_webhook_of_another_author_stops_too(customer: Customer) -> None:
    own = await customer.add_webhook(customer.chair, "own")

    await customer.pages.complete(customer.form_path, {"stop": [own["id"]]})

    assert await customer.status_of(own) == "disabled"


async def test_urls_that_the_system_sets_while_the_form_is_open_are_stopped(
    customer: Customer,
) -> None:
    moved = await customer.add_webhook(customer.chair, "own")
    form = await customer.pages.open_form(customer.form_path)
    added = await customer.add_webhook(customer.vendor, "added")
    change = {"target_url": customer.receiver.url("moved")}
    (await customer.vendor.request("PATCH", path_of(moved), change)).raise_for_status()

    await customer.pages.follow(await customer.pages.send(form))

    await customer.until_stopped(added)
    await customer.until_stopped(moved)


async def test_an_unticked_webhook_stays_active(customer: Customer) -> None:
    ticked = await customer.add_webhook(customer.vendor, "ticked")

    await customer.pages.complete(customer.form_path, {"stop": [ticked["id"]]})

    await customer.until_stopped(ticked)
    assert customer.receiver.url("vendor") in await customer.notice_text(WebhooksLeft)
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

    await customer.until_stopped(customer.webhook)


async def disconnect_during_an_outage(
    suite: Suite, customer: Customer, failing_path: str, ticked: Sequence[Any]
) -> httpx.Response:
    """Open the form, and submit it while the portal's requests to ``failing_path`` fail."""
    is_down = False

    async def network(request: httpx.Request) -> httpx.Response:
        if is_down and failing_path in request.url.path:
            raise httpx.ConnectError("unavailable")
        return await suite.http.send(request)

    cookies = {
        ACCESS_TOKEN_COOKIE: suite.issuer.token(sub=f"dev:{customer.id}"),
        ACTING_FOR_COOKIE: customer.id,
    }
    async with portal_browser(network, cookies, api_url=suite.http.base_url) as browser:
        form = HtmlForm(await browser.get(f"/en{customer.form_path}"))
        is_down = True
        return await browser.post(**form.request({"stop": [one["id"] for one in ticked]}))


@pytest.mark.parametrize(
    ("failing_path", "warning"),
    [
        ("/webhook-endpoints", "Any others that you ticked can still receive your messages"),
        ("/disabling", "were not stopped, and can still receive your messages: Inbound"),
    ],
    ids=["listing fails", "stopping fails"],
)
async def test_an_outage_saves_only_the_ticked_webhooks_of_others_and_the_page_warns_of_them(
    suite: Suite, customer: Customer, failing_path: str, warning: str
) -> None:
    ticked = [customer.webhook, await customer.add_webhook(customer.chair, "own")]

    result = await disconnect_during_an_outage(suite, customer, failing_path, ticked)

    assert await customer.status_of(customer.mandate) == "ended"
    assert warning in text_of(result)
    await customer.until_stopped(customer.webhook)
