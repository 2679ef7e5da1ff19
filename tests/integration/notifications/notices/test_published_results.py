"""The notice of a published case result tells members to sign in, and names the company in no channel."""

import json
from dataclasses import dataclass
from email.message import EmailMessage
from typing import Any

import pytest
import pytest_asyncio

from services.notifications.endpoints.domain.target import WECOM
from services.notifications.notices.store.notices import read_notice
from services.notifications.optional.group_robots.domain import build_robot_request, parts_for_group
from shared.contracts.cases import ResultPublished
from tests.support.notifications.contact_emails import delivering_mail, set_contact_address
from tests.support.notifications.endpoint_owners import Owners, webhook_body
from tests.support.notifications.mailbox import Mailbox
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.webhook_delivery import service
from tests.support.suite import SUITE

__all__ = ["service"]

SIGN_IN = "成员单位须登录后查阅", "Members must sign in to read it"
REPLACES = "本通报取代此前印发的版本", "This notice replaces the earlier edition"
RESULT = f"{SUITE.public_url}/v1/case-results/14"


@dataclass
class Edition:
    """The notice of one edition of a result, as each channel shows it to a member."""

    number: int
    webhook: dict[str, Any]
    event_feed: dict[str, Any]
    inbox: dict[str, Any]
    email: EmailMessage
    stored: str
    group_post: str

    @property
    def email_parts(self) -> list[str]:
        return [part.get_content() for part in self.email.iter_parts()]

    @property
    def texts(self) -> list[str]:
        """The channels that people read."""
        return [self.stored, str(self.inbox), self.group_post, *self.email_parts]


async def read_edition(owners: Owners, box: Mailbox, unit: str, number: int) -> Edition:
    webhook = webhook_body(owners.requests()[number - 1])
    notice_id = webhook["data"]["notice_id"]
    async with owners.office.database.read() as db:
        stored = await read_notice(db, notice_id)

    return Edition(
        number=number,
        webhook=webhook,
        event_feed=await owners.of(unit).get("/v1/events"),
        inbox=await owners.of(unit).get(f"/v1/inbox/{notice_id}"),
        email=box.to("a@x.example")[number - 1],
        stored=str(stored),
        group_post=str(json.loads(build_robot_request(WECOM, parts_for_group(stored), ""))),
    )


@pytest_asyncio.fixture(loop_scope="session")
async def company(office: NotificationsOffice) -> str:
    """The member that the case is about."""
    return await office.add_member()


@pytest_asyncio.fixture(loop_scope="session")
async def editions(office: NotificationsOffice, company: str) -> list[Edition]:
    """Two editions of result 14, about a breach of Art. 13, as another member receives them."""
    async with delivering_mail(office) as (owners, box):
        unit = await set_contact_address(owners, "a@x.example")
        await owners.endpoint(unit)
        first = example_event(ResultPublished, company, number=14, provisions=["art_13"])

        received = []
        for number in (1, 2):
            await owners.announce(first.model_copy(update={"edition": number}))
            await owners.idle()
            received.append(await read_edition(owners, box, unit, number))
    return received


async def test_no_channel_names_the_company_or_its_breach(
    company: str, editions: list[Edition]
) -> None:
    """Of the breach, the event has only the provisions."""
    secrets = company, f"示例{company[-4:]}公司", "art_13", "第13条", "Art. 13"

    for edition in editions:
        for_machines = edition.email.items(), edition.webhook, edition.event_feed
        everything = " ".join((*edition.texts, *map(str, for_machines)))
        assert [secret for secret in secrets if secret in everything] == []


@pytest.mark.usefixtures("editions")
async def test_the_public_feed_omits_a_result(office: NotificationsOffice) -> None:
    feed = await office.app.public.request("GET", "/v1/feed.atom", expect=200)

    assert "V-000014" not in feed.text


async def test_the_webhook_the_event_feed_and_the_inbox_link_to_each_edition(
    editions: list[Edition],
) -> None:
    for edition in editions:
        reference = edition.webhook["data"]
        assert (reference["edition"], reference["link"]) == (edition.number, RESULT)
        assert reference in [event["body"]["data"] for event in edition.event_feed["items"]]
        assert edition.inbox["link"] == RESULT


@pytest.mark.slow
async def test_both_parts_of_the_email_link_to_the_inbox(editions: list[Edition]) -> None:
    for edition in editions:
        link = f"{SUITE.public_url}/zh/inbox/{edition.webhook['data']['notice_id']}"
        assert [link in part for part in edition.email_parts] == [True, True]


@pytest.mark.slow
async def test_every_text_tells_members_to_sign_in(editions: list[Edition]) -> None:
    for edition in editions:
        for text in edition.texts:
            assert [sentence in text for sentence in SIGN_IN] == [True, True]


@pytest.mark.slow
async def test_only_a_later_edition_says_that_it_replaces_another(editions: list[Edition]) -> None:
    first, second = editions

    for text in first.texts:
        assert [sentence in text for sentence in REPLACES] == [False, False]
    for text in second.texts:
        assert [sentence in text for sentence in REPLACES] == [True, True]
