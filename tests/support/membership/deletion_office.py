"""Test harness for processing requests to delete personal data."""

from collections.abc import Awaitable, Callable
from random import Random
from typing import Any

from deploy.demo.caller import Caller
from deploy.demo.member_list import invented_identifier
from deploy.trial.suite import SERVICES
from services.cases.overview.usecases.upkeep import list_units_in_cases
from services.membership.personal_data.usecases import delete_as_promised
from services.notifications.overview.usecases import list_petitioners
from shared.db.database import Database
from shared.db.transaction import Transaction
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.notifications.endpoints import release_waiting_mail
from tests.support.notifications.mailbox import Mailbox
from tests.support.pages.portal_client import PortalClient
from tests.support.postgres import ZONE, TestPostgres
from tests.support.requests.world import application_fields

RNG = Random(51)


class DeletionOffice:
    """Two registrars who process deletion requests, with access to the service databases and the sent e-mail."""

    def __init__(self, suite: Suite, postgres: TestPostgres, mails: Mailbox) -> None:
        self.suite, self.postgres, self.mails = suite, postgres, mails
        self.urls = {name: postgres.server.url(name, name) for name in SERVICES}
        self.first = PortalClient(suite, "li@association.example", Role.REGISTRAR, Role.SECRETARY)
        self.second = PortalClient(suite, "wang@association.example", Role.REGISTRAR)

    async def apply(self, by: str, legal: str, **particulars: str) -> dict[str, Any]:
        body = {"identifier": invented_identifier(RNG), **application_fields(legal)}
        body["particulars"] |= particulars
        applicant, key = PortalClient(self.suite, by).api, {"Idempotency-Key": body["identifier"]}
        return dict(await applicant.post("/v1/applications", body, 201, headers=key))

    async def admit(self, chief: str, **particulars: str) -> tuple[Caller, str]:
        """Admit a new member whose legal representative is ``chief``. Return that person's API client and the member's
        path.
        """
        application = await self.apply(chief, chief, **particulars)
        await self.first.api.act(application, "approval")
        signed = await PortalClient(self.suite, chief).api.act(application, "instrument")
        await self.suite.advance(1)
        member = signed["member_id"]
        return PortalClient(self.suite, chief, member=member).api, f"/v1/members/{member}"

    async def delete(self, page: str) -> set[tuple[str, str | None]]:
        """Carry out the deletion request at ``page``: the first registrar submits it and the second approves it.

        Return a ``(location, reason for retention)`` pair for each data location listed in the response.
        """
        sent = await self.first.submit(f"{page}/deletion")
        approval_page = sent.headers["location"].removeprefix("/en")
        question = await self.second.text(approval_page)
        assert "deleted permanently" in question
        assert "Requester’s" in question
        shown = await self.first.html(page)
        assert approval_page in shown
        assert "Delete and answer" not in shown
        assert (await self.first.api.get(f"/v1{page}"))["status"] == "submitted"
        await self.second.api.approve(await self.second.api.get(f"/v1{approval_page}"))
        assert "Organization concerned" in await self.second.text(approval_page)
        await self.suite.advance(3)
        answer = await self.first.api.get(f"/v1{page}")
        return {(one["place"], one["kept_because"]) for one in answer["places"]}

    async def run(self, service: str, act: Callable[[Transaction], Awaitable[Any]]) -> Any:
        """Run ``act`` in a transaction on the service's database, in place of a timer that runs on real time."""
        database = Database(self.urls[service], zone=ZONE)
        try:
            async with database.begin() as tx:
                return await act(tx)
        finally:
            await database.close()

    async def run_hourly_jobs(self) -> None:
        await self.run("cases", list_units_in_cases)
        await self.run("notifications", list_petitioners)
        await self.suite.advance(1)
        await self.run("membership", delete_as_promised)
        await self.suite.advance(1)

    async def wait_for_email(self, address: str, words: str) -> None:
        """Wait for an e-mail with ``words`` in its subject, also outside office hours."""

        async def has_arrived() -> bool:
            await release_waiting_mail(self.postgres)
            return any(words in str(email["Subject"]) for email in self.mails.to(address))

        await eventually(has_arrived)
