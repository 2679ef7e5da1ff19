"""Builds an association with a history, through the API."""

from collections.abc import Mapping
from functools import partial

from deploy.demo.example import ASSOCIATION
from shared.service.background import ALL_PARTS
from tests.bench.growth import ballots, matters, members, notices
from tests.bench.growth.installation import running
from tests.bench.growth.office import GrowthClients
from tests.support.notifications.webhook_receiver import echo_challenge, running_receiver

CALENDAR_SECRET = "a" * 43


async def build(
    urls: Mapping[str, str], member_count: int, scale: int, *, has_history: bool = True
) -> list[str]:
    """Fill the empty databases at ``urls``, and return the paths of the sample records.

    Without ``has_history``, only members and circulars are added.
    """
    async with (
        running(urls, ALL_PARTS) as installation,
        running_receiver(echo_challenge) as systems,
    ):
        office = GrowthClients(installation, scale)
        history = (
            _name_the_association,
            members.come_and_go,
            partial(notices.connect_systems, url_of=systems.url),
            ballots.amend,
            members.appoint_representatives,
            members.apply,
            members.keep_the_register,
            matters.file_disputes,
            matters.file_reports,
            matters.open_cases,
            matters.inspect,
            ballots.propose,
            notices.petition,
            members.ask_to_invite_all,
            _subscribe_to_calendar,
        )
        await members.import_members(office, member_count)
        await office.pause_emails()
        for step in (*(history if has_history else ()), notices.send_circulars):
            await step(office)
        await members.revoke_mandates(office)
        await office.settle()
        await office.vacuum()
    return office.samples


async def _name_the_association(office: GrowthClients) -> None:
    await office.secretary.put("/v1/association", ASSOCIATION)


async def _subscribe_to_calendar(office: GrowthClients) -> None:
    for service in ("membership", "cases", "amendments", "notifications"):
        path = f"/v1/{service}-agenda/calendar"
        await office.member(0).request("PUT", path, {"secret": CALENDAR_SECRET}, expect=204)
        office.sample(f"{path}/{CALENDAR_SECRET}")
    office.sample(f"/calendar/{CALENDAR_SECRET}")
