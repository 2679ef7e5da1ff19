"""A webhook or group robot gets no more than the person who set its URL may read, and neither does its log."""

from typing import Any

from deploy.demo.caller import path_of
from shared.contracts.cases import MatterUpdated
from shared.contracts.membership import MandateKind
from shared.kernel.actor import Scope, Subject
from tests.support.notifications.colleague import WANG, Colleague, wang
from tests.support.notifications.endpoint_owners import CIRCULAR
from tests.support.notifications.notice_events import example_event
from tests.support.suite import ISSUER

__all__ = ["wang"]

CASE = MatterUpdated.type


async def send_circular_and_case_notice(wang: Colleague) -> None:
    await wang.office.issue()
    await wang.owners.announce(example_event(MatterUpdated, wang.unit))
    await wang.owners.idle()


def notices_at(wang: Colleague, path: str = "hook") -> list[str]:
    return [kind for kind in wang.owners.received_types(path) if kind in (CIRCULAR, CASE)]


async def change_scopes(wang: Colleague, *scopes: Scope) -> None:
    await wang.end_mandate()
    wang.mandate = wang.office.register.appoint(wang.unit, WANG, *scopes)
    await wang.owners.publish_register_changes()


async def test_a_webhook_gets_case_notices_only_if_its_author_may_read_them(wang):
    await wang.add_webhook()
    await wang.owners.endpoint(wang.unit, "chair")

    await send_circular_and_case_notice(wang)

    assert (notices_at(wang), notices_at(wang, "chair")) == ([CIRCULAR], [CIRCULAR, CASE])


async def test_a_systems_webhook_gets_case_notices(wang):
    system = Subject(ISSUER, "erp")
    wang.office.register.appoint(wang.unit, system, Scope.CIRCULARS, kind=MandateKind.MACHINE)
    await wang.owners.publish_register_changes()
    wang.api = wang.office.app.as_(system.sub, member=wang.unit)
    await wang.add_webhook()

    await send_circular_and_case_notice(wang)

    assert notices_at(wang) == [CIRCULAR, CASE]


async def test_a_webhook_is_not_told_of_representatives_that_its_author_cannot_list(wang):
    await wang.add_webhook()
    await wang.owners.endpoint(wang.unit, "chair")

    wang.office.register.appoint(wang.unit, Subject(ISSUER, "li"), Scope.VOTE)
    await wang.owners.publish_register_changes()
    await wang.owners.idle()

    assert (len(wang.owners.requests()), len(wang.owners.requests("chair"))) == (0, 1)


async def test_a_webhook_gains_what_its_author_gains(wang):
    await wang.add_webhook()
    await change_scopes(wang, Scope.CIRCULARS, Scope.CASES)

    await send_circular_and_case_notice(wang)

    assert notices_at(wang) == [CIRCULAR, CASE]


async def test_a_webhook_loses_what_its_author_loses(wang):
    await change_scopes(wang, Scope.ALL)
    await wang.add_webhook()
    await change_scopes(wang, Scope.CIRCULARS)

    await send_circular_and_case_notice(wang)

    assert notices_at(wang) == [CIRCULAR]


async def test_a_kept_webhook_has_the_last_permissions_of_its_author(wang):
    await wang.leave(await wang.add_webhook())

    await send_circular_and_case_notice(wang)

    assert notices_at(wang) == [CIRCULAR]


async def test_erasing_the_author_opens_nothing(wang):
    await wang.leave(await wang.add_webhook())
    await wang.erase(wang.mandate)

    await send_circular_and_case_notice(wang)

    assert notices_at(wang) == [CIRCULAR]


async def test_erasing_the_author_closes_nothing(wang):
    await change_scopes(wang, Scope.ALL)
    await wang.leave(await wang.add_webhook())
    await wang.erase(wang.mandate)

    await send_circular_and_case_notice(wang)

    assert notices_at(wang) == [CIRCULAR, CASE]


async def test_a_recovery_resends_only_what_the_author_may_read(wang):
    await send_circular_and_case_notice(wang)
    webhook = await wang.add_webhook()

    await wang.owners.recover(wang.unit, webhook, "2020-01-01T00:00:00Z")

    assert notices_at(wang) == [CIRCULAR]


async def test_waiting_case_notices_do_not_follow_a_url_that_a_colleague_sets(wang):
    webhook = await wang.owners.endpoint(wang.unit, "chair")
    await wang.owners.idle()
    await wang.office.execute("UPDATE webhook_queues SET held_until = '2200-01-01', due_at = NULL")
    await send_circular_and_case_notice(wang)

    moved = {"target_url": wang.owners.receiver.url("hook")}
    await wang.api.request("PATCH", path_of(webhook), moved, expect=200)
    await wang.owners.until(wang.unit, webhook, status="active")
    await wang.owners.idle()

    assert notices_at(wang) == [CIRCULAR]


async def delivered_case_notice(wang: Colleague) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return the webhook of the representative with all scopes, and its delivery of a notice about a case."""
    webhook = await wang.owners.endpoint(wang.unit, "chair")
    await send_circular_and_case_notice(wang)
    log = await wang.owners.log(wang.unit, webhook)
    return webhook, next(delivery for delivery in log if delivery["type"] == CASE)


async def test_the_log_of_anothers_webhook_omits_case_notices(wang):
    webhook, _ = await delivered_case_notice(wang)

    log = await wang.api.list_all(f"{path_of(webhook)}/deliveries")

    assert {delivery["type"] for delivery in log} & {CIRCULAR, CASE} == {CIRCULAR}


async def test_a_colleague_can_neither_open_nor_resend_a_delivered_case_notice(wang):
    _, delivery = await delivered_case_notice(wang)

    opened = await wang.api.request("GET", path_of(delivery))
    resent = await wang.api.request("POST", f"{path_of(delivery)}/redelivery")

    assert (opened.status_code, resent.status_code) == (404, 404)
