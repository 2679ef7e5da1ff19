"""A member's colleague with only the scope ``circulars``, who sets up webhooks."""

from collections.abc import AsyncIterator
from typing import Any

import pytest_asyncio

from services.notifications.delivery.usecases import endpoints
from shared.contracts.membership_deletions import DataDeleted
from shared.contracts.membership_systems import PersonLeft
from shared.contracts.notifications_systems import WebhooksLeft, WebhooksStopped
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Scope, Subject
from shared.kernel.ids import new_id
from tests.support.notifications.endpoint_owners import Owners, owners_of
from tests.support.notifications.office import NotificationsOffice, settings_of
from tests.support.suite import ISSUER, SUITE

WANG = Subject(ISSUER, "wang")


class Colleague:
    """Wang, who may read a member's circulars, and so manage its webhooks."""

    def __init__(self, owners: Owners, unit: str) -> None:
        self.owners, self.office, self.unit = owners, owners.office, unit
        self.api = self.office.app.as_(WANG.sub, member=unit)

    async def appoint(self) -> None:
        self.mandate = self.office.register.appoint(self.unit, WANG, Scope.CIRCULARS)
        await self.owners.publish_register_changes()

    async def add_webhook(self, path: str = "hook") -> dict[str, Any]:
        body = {"target_url": self.owners.receiver.url(path)}
        webhook = await self.api.post("/v1/webhook-endpoints", body, expect=201)
        return await self.owners.until(self.unit, webhook, status="active")

    async def end_mandate(self) -> None:
        self.office.register.now = await self.office.scalar("SELECT procedure_now()")
        self.office.register.remove(self.unit, self.mandate)
        await self.owners.publish_register_changes()

    def departure(self, *kept: dict[str, Any]) -> PersonLeft:
        return PersonLeft(
            representative_id=self.mandate,
            member_id=self.unit,
            name="王芳",
            keep_webhooks=[webhook["id"] for webhook in kept],
        )

    async def leave(self, *kept: dict[str, Any]) -> None:
        await self.end_mandate()
        await self.owners.announce(self.departure(*kept))

    async def seen(self, webhook: dict[str, Any], field: str = "status") -> Any:
        """Return a field of the webhook, as the representative with all scopes sees it."""
        return (await self.owners.get_endpoint(self.unit, webhook))[field]

    async def reported(self, event: type[WebhooksLeft | WebhooksStopped]) -> list[list[str]]:
        """Return the ids of the webhooks in each published event of this type."""
        query = (
            "SELECT json_agg(CAST(body AS json) -> 'data') FROM outgoing_events WHERE type = :type"
        )
        reports = await self.office.scalar(query, type=event.type) or []
        return [[webhook["endpoint_id"] for webhook in report["webhooks"]] for report in reports]

    async def erase(self, mandate: str) -> None:
        deleted = DataDeleted(
            deletion_id=new_id("del"),
            application_ids=[],
            representative_ids=[mandate],
            former_contacts=[],
            last_contacts=[],
        )
        await self.owners.announce(deleted)

    async def register_in(self, tx: Transaction, url: str) -> None:
        settings = settings_of(self.office)
        await endpoints.register_endpoint(
            tx,
            Actor(WANG, member_id=self.unit),
            settings.keyring,
            settings.target_rules(SUITE),
            target_url=url,
            description="",
            event_types=[],
        )


@pytest_asyncio.fixture(loop_scope="session")
async def wang(office: NotificationsOffice) -> AsyncIterator[Colleague]:
    async with owners_of(office) as owners:
        wang = Colleague(owners, await office.add_member())
        await wang.appoint()
        yield wang
