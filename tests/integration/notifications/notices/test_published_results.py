"""The notice of a published case result tells members to sign in, and names the company in no channel."""

import json
from typing import Any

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


async def assert_the_webhook_and_the_event_feed_link_to_the_edition(
    owners: Owners, unit: str, edition: int
) -> tuple[dict[str, Any], dict[str, Any]]:
    """Returns the webhook and the unit's event feed."""
    webhook = webhook_body(owners.requests()[edition - 1])
    assert (webhook["data"]["edition"], webhook["data"]["link"]) == (edition, RESULT)

    events = await owners.of(unit).get("/v1/events")
    assert webhook["data"] in [event["body"]["data"] for event in events["items"]]
    return webhook, events


async def assert_the_inbox_links_to_the_result(
    owners: Owners, unit: str, id: str
) -> dict[str, Any]:
    """Returns the notice as the inbox shows it."""
    shown: dict[str, Any] = await owners.of(unit).get(f"/v1/inbox/{id}")
    assert shown["link"] == RESULT
    return shown


def assert_both_parts_of_the_email_link_to_the_inbox(parts: list[str], id: str) -> None:
    assert [f"{SUITE.public_url}/zh/inbox/{id}" in part for part in parts] == [True, True]


def assert_tells_members_to_sign_in(text: str) -> None:
    assert [sentence in text for sentence in SIGN_IN] == [True, True]


def assert_only_a_later_edition_says_that_it_replaces_another(text: str, edition: int) -> None:
    assert [sentence in text for sentence in REPLACES] == [edition > 1] * 2


def assert_names_neither_the_company_nor_its_breach(everything: str, company: str) -> None:
    """Of the breach, the event has only the provisions."""
    secrets = company, f"示例{company[-4:]}公司", "art_13", "第13条", "Art. 13"
    assert [secret for secret in secrets if secret in everything] == []


async def assert_the_public_feed_omits_the_result(office: NotificationsOffice) -> None:
    feed = await office.app.public.request("GET", "/v1/feed.atom", expect=200)
    assert "V-000014" not in feed.text


async def assert_every_channel_points_to_the_edition(
    owners: Owners, box: Mailbox, unit: str, edition: int
) -> str:
    """Returns the content of all channels as one text."""
    webhook, events = await assert_the_webhook_and_the_event_feed_link_to_the_edition(
        owners, unit, edition
    )
    id = webhook["data"]["notice_id"]
    shown = await assert_the_inbox_links_to_the_result(owners, unit, id)
    email = box.to("a@x.example")[edition - 1]
    parts = [part.get_content() for part in email.iter_parts()]
    assert_both_parts_of_the_email_link_to_the_inbox(parts, id)

    async with owners.office.database.read() as db:
        stored = await read_notice(db, id)
    post = json.loads(build_robot_request(WECOM, parts_for_group(stored), ""))
    texts = *map(str, (stored, shown, post)), *parts
    for text in texts:
        assert_tells_members_to_sign_in(text)
        assert_only_a_later_edition_says_that_it_replaces_another(text, edition)

    return " ".join((*texts, str(email.items()), str(webhook), str(events)))


async def test_members_are_pointed_to_each_edition_of_a_result_and_no_channel_reveals_it(
    office: NotificationsOffice,
) -> None:
    async with delivering_mail(office) as (owners, box):
        company, unit = await office.add_member(), await set_contact_address(owners, "a@x.example")
        await owners.endpoint(unit)
        first = example_event(ResultPublished, company, number=14, provisions=["art_13"])

        for edition in (1, 2):
            await owners.announce(first.model_copy(update={"edition": edition}))
            await owners.idle()
            everything = await assert_every_channel_points_to_the_edition(
                owners, box, unit, edition
            )
            assert_names_neither_the_company_nor_its_breach(everything, company)

    await assert_the_public_feed_omits_the_result(office)
