"""The authors of webhooks: who sees them, what stops when their last mandate ends, and their personal data."""

import asyncio

import pytest

from deploy.demo.caller import path_of
from services.notifications.delivery.usecases.former_authors import stop_webhooks_of_former_author
from services.notifications.notices.errors import RosterBehind
from services.notifications.overview.store import find_personal
from shared.contracts.membership import MandateKind
from shared.contracts.notifications_systems import WebhooksLeft, WebhooksStopped
from shared.kernel.actor import Scope, Subject
from shared.kernel.errors import Forbidden
from shared.kernel.personal import PlaceKind
from tests.support.notifications.colleague import WANG, Colleague, wang
from tests.support.notifications.endpoint_owners import CIRCULAR, Owners
from tests.support.suite import ISSUER

__all__ = ["wang"]

ROBOT = "https://qyapi.weixin.qq.com/cgi-bin/webhook/send?key=693a91f6-7a0c-4bc4-97a0-0ec2sifa5aaa"


async def test_only_the_webhook_of_the_person_who_left_stops_and_is_reported(wang):
    own = await wang.add_webhook()
    await wang.owners.endpoint(wang.unit, "chair")

    await wang.leave()
    await wang.office.issue()
    await wang.owners.idle()

    assert CIRCULAR not in wang.owners.received_types()
    assert CIRCULAR in wang.owners.received_types("chair")
    assert await wang.seen(own, "disabled_reason") == "author_left"
    assert await wang.reported(WebhooksStopped) == [[own["id"]]]


async def test_the_member_can_enable_a_stopped_webhook_and_fetch_what_it_missed(wang):
    webhook = await wang.add_webhook()
    await wang.leave()
    await wang.office.issue()
    await wang.owners.idle()
    ended_at = await wang.office.scalar(
        "SELECT CAST(body AS json) #>> '{data,ended_at}' FROM outgoing_events WHERE type = :type",
        type=WebhooksStopped.type,
    )

    await wang.owners.of(wang.unit).post(f"{path_of(webhook)}/enabling")
    await wang.owners.until(wang.unit, webhook, status="active")
    await wang.owners.recover(wang.unit, webhook, ended_at)

    assert CIRCULAR in wang.owners.received_types()


async def test_a_kept_webhook_goes_on_and_is_reported_as_kept(wang):
    kept, other = await wang.add_webhook("kept"), await wang.add_webhook("other")

    await wang.leave(kept)

    assert [await wang.seen(kept), await wang.seen(other)] == ["active", "disabled"]
    assert await wang.reported(WebhooksLeft) == [[kept["id"]]]


async def test_a_webhook_that_was_disabled_before_says_that_its_author_has_left(wang):
    webhook = await wang.add_webhook()
    await wang.api.post(f"{path_of(webhook)}/disabling")

    await wang.leave()

    assert await wang.seen(webhook, "disabled_reason") == "author_left"


async def test_a_group_robot_stops_too(office):
    wang = Colleague(Owners(office, receiver=None), await office.add_member())  # nothing is sent
    await wang.appoint()
    robot = await wang.api.post("/v1/webhook-endpoints", {"target_url": ROBOT}, expect=201)

    await wang.leave()

    assert await wang.seen(robot) == "disabled"


async def test_the_person_who_set_the_url_last_is_its_author(wang):
    moved_by_wang = await wang.owners.endpoint(wang.unit, "chair")
    moved_by_chair = await wang.add_webhook()
    change = {"target_url": wang.owners.receiver.url("moved")}
    await wang.api.request("PATCH", path_of(moved_by_wang), change, expect=200)
    await wang.owners.of(wang.unit).request("PATCH", path_of(moved_by_chair), change, expect=200)

    await wang.leave()

    assert await wang.reported(WebhooksStopped) == [[moved_by_wang["id"]]]


async def test_a_webhook_without_an_author_goes_on(wang):
    webhook = await wang.add_webhook()
    await wang.office.execute("UPDATE webhook_endpoints SET author = NULL")

    await wang.leave()

    assert await wang.seen(webhook) == "active"
    assert await wang.reported(WebhooksStopped) == []


async def test_a_mandate_from_another_member_neither_saves_nor_loses_a_webhook(wang):
    elsewhere = Colleague(wang.owners, wang.office.register.accede())
    wang.office.register.appoint(elsewhere.unit, Subject(ISSUER, f"rep of {elsewhere.unit}"))
    await elsewhere.appoint()
    here, there = await wang.add_webhook("here"), await elsewhere.add_webhook("there")

    await wang.leave()

    assert [await wang.seen(here), await elsewhere.seen(there)] == ["disabled", "active"]


async def test_a_late_event_stops_nothing_of_a_person_who_was_appointed_again(wang):
    webhook = await wang.add_webhook()
    await wang.end_mandate()
    late = wang.departure()
    await wang.appoint()

    await wang.owners.announce(late)

    assert await wang.seen(webhook) == "active"


async def test_a_reinstated_membership_revives_no_webhook_whose_author_has_left_meanwhile(wang):
    own, chairs = await wang.add_webhook(), await wang.owners.endpoint(wang.unit, "chair")
    wang.office.register.end(wang.unit)
    await wang.leave()

    wang.office.register.reinstate(wang.unit)
    await wang.owners.publish_register_changes()

    assert [await wang.seen(own), await wang.seen(chairs)] == ["retired", "active"]


async def test_the_event_waits_until_the_roster_has_the_end_of_the_mandate(wang):
    with pytest.raises(RosterBehind):
        async with wang.office.database.begin() as tx:
            await stop_webhooks_of_former_author(tx, wang.departure())


async def test_a_request_that_began_before_the_removal_cannot_add_a_webhook_after_it(wang):
    async with wang.office.database.begin() as tx:
        await wang.leave()

        with pytest.raises(Forbidden):
            await wang.register_in(tx, wang.owners.receiver.url("late"))
        await tx.rollback()


async def test_a_webhook_whose_request_has_yet_to_commit_stops_too(wang):
    async with wang.office.database.begin() as tx:
        await wang.register_in(tx, wang.owners.receiver.url("late"))
        leaving = asyncio.create_task(wang.leave())
        await wang.office.wait_until_blocked()
    await leaving

    (webhook,) = await wang.owners.of(wang.unit).list_all("/v1/webhook-endpoints")
    assert webhook["status"] == "disabled"


async def test_only_a_representative_with_all_scopes_sees_which_person_set_a_url(wang):
    webhook = await wang.add_webhook()
    vendor = Subject(ISSUER, "vendor")
    wang.office.register.appoint(wang.unit, vendor, Scope.CIRCULARS, kind=MandateKind.MACHINE)
    await wang.owners.publish_register_changes()
    system = wang.office.app.as_(vendor.sub)

    shown = [await system.get(path_of(webhook)), *await system.list_all("/v1/webhook-endpoints")]

    assert [(one["url_set_by"], one["url_set_by_person"]) for one in shown] == [
        ("person", None)
    ] * 2
    assert (await wang.seen(webhook, "url_set_by_person"))["sub"] == WANG.sub


async def test_a_persons_data_has_the_webhooks_that_they_set(wang):
    webhook = await wang.add_webhook()
    await wang.owners.endpoint(wang.unit, "chair")

    async with wang.office.database.read() as db:
        findings = await find_personal(db, WANG, None)

    paths = [finding.path for finding in findings if finding.kind is PlaceKind.WEBHOOK]
    assert paths == [f"webhook-endpoints/{webhook['id']}"]


async def test_deleting_a_former_representatives_data_erases_them_as_an_author(wang):
    own, chairs = await wang.add_webhook(), await wang.owners.endpoint(wang.unit, "chair")
    await wang.leave()

    await wang.erase(wang.mandate)

    assert await wang.seen(own, "url_set_by_person") is None
    assert await wang.seen(chairs, "url_set_by_person") is not None


async def test_deleting_an_earlier_mandates_data_does_not_let_a_webhook_outlive_the_next(wang):
    webhook, earlier = await wang.add_webhook(), wang.mandate
    await wang.end_mandate()
    await wang.appoint()

    await wang.erase(earlier)
    await wang.leave()

    assert await wang.seen(webhook) == "disabled"


async def test_deleting_a_former_representatives_data_erases_the_notice_that_names_them(wang):
    stopped = WebhooksStopped(
        **wang.departure().model_dump(exclude={"keep_webhooks"}),
        ended_at=wang.office.register.now,
        webhooks=[],
    )
    await wang.owners.announce(stopped)
    (heading,) = await wang.office.inbox(wang.unit)
    chair = wang.owners.of(wang.unit)
    assert "王芳" in str(await chair.get(path_of(heading)))

    await wang.erase(wang.mandate)

    assert "王芳" not in str(await chair.get(path_of(heading)))
