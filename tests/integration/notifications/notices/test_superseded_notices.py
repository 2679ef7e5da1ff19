"""A notice supersedes earlier notices on the same topic, but never hides or delays an alert."""

import pytest

from shared.contracts.amendments import AmendmentsActAdvanced
from shared.contracts.membership import LegalRepresentativeActed, MemberRecordChanged
from shared.db.wakeups import Topic
from shared.kernel.ids import new_id
from tests.support.notifications.endpoint_owners import DUE_NOW, path_of
from tests.support.notifications.mail_fixtures import mail_server, service
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.representatives import RECORD_EVENT, RepresentedUnit, unit

pytestmark = pytest.mark.slow

__all__ = ["mail_server", "service", "unit"]


async def emails_after_flush(unit: RepresentedUnit, name: str) -> list[str]:
    """Send all deferred e-mails, and return the bodies of all e-mails that ``name`` has received."""
    await unit.wait_until_idle()
    await unit.office.go_to_office_hours(2)
    async with unit.office.database.begin() as tx:
        for statement in DUE_NOW:
            await tx.run(statement)
        tx.wakes.add(Topic.DELIVERIES)
    await unit.mail()
    return [next(e.iter_parts()).get_content() for e in unit.box.to(f"{name}@unit.example")]


def approval_event(id: str, first_id: str, stage: str) -> AmendmentsActAdvanced:
    """Build an approval request event that is addressed to all members, as when there is no second officer."""
    return example_event(
        AmendmentsActAdvanced, act_id=id, first_id=first_id, stage=stage, role=None
    )


async def test_an_earlier_retracted_withdrawal_does_not_delay_a_withdrawal_alert(
    unit: RepresentedUnit,
) -> None:
    slip = ("withdrawal", "withdrawal_retraction")
    await unit.deliver_events(
        *(example_event(LegalRepresentativeActed, unit.id, changes=[c]) for c in slip)
    )
    await unit.deliver_events(example_event(MemberRecordChanged, unit.id, changes=["withdrawal"]))
    assert await unit.mail() == {"boss": [RECORD_EVENT]}


async def test_a_deferred_email_is_dropped_when_a_later_notice_supersedes_it(
    unit: RepresentedUnit,
) -> None:
    await unit.set_contact("office@unit.example")
    names = ("boss", "office")
    unit.box.refusals |= {f"{name}@unit.example": "451 4.7.1 Greylisted" for name in names}
    await unit.deliver_events(example_event(MemberRecordChanged, unit.id, changes=["withdrawal"]))
    assert await unit.mail() == {}
    unit.box.refusals.clear()
    await unit.deliver_events(
        example_event(MemberRecordChanged, unit.id, changes=["withdrawal_retraction"])
    )
    for name in names:
        (only,) = await emails_after_flush(unit, name)
        assert "withdrawal cancelled" in only


async def test_a_request_retracted_three_times_sends_one_email_and_hides_no_other(
    unit: RepresentedUnit,
) -> None:
    other, *ids = (new_id("pnd") for _ in range(4))
    await unit.deliver_events(approval_event(other, other, "waiting"))
    await unit.deliver_events(
        *(approval_event(id, ids[0], stage) for id in ids for stage in ("waiting", "retracted"))
    )
    announcement, last = await emails_after_flush(unit, "boss")
    assert "Advance notice: " in announcement
    assert "Request cancelled: " in last


async def test_a_late_event_of_an_earlier_request_does_not_supersede_a_newer_request(
    unit: RepresentedUnit,
) -> None:
    first, second = new_id("pnd"), new_id("pnd")
    await unit.deliver_events(
        approval_event(second, first, "waiting"), approval_event(first, first, "retracted")
    )
    assert any("Advance notice: " in text for text in await emails_after_flush(unit, "boss"))


async def test_a_deferred_email_is_still_sent_to_a_contact_that_does_not_get_the_later_notice(
    unit: RepresentedUnit,
) -> None:
    request = new_id("pnd")
    await unit.set_contact("office@unit.example")
    unit.box.refusals["office@unit.example"] = "451 4.7.1 Greylisted"
    await unit.deliver_events(approval_event(request, request, "waiting"))
    await unit.wait_until_idle()
    unit.register.end(unit.id)
    await unit.deliver_events()

    await unit.deliver_events(approval_event(request, request, "retracted"))
    await unit.wait_until_idle()
    unit.box.refusals.clear()

    emails = await emails_after_flush(unit, "office")
    assert ["Advance notice: " in text for text in emails] == [True]


async def test_a_sent_email_stays_in_the_delivery_log_when_a_later_notice_supersedes_it(
    unit: RepresentedUnit,
) -> None:
    await unit.set_contact("office@unit.example")
    await unit.deliver_events(example_event(MemberRecordChanged, unit.id, changes=["withdrawal"]))
    await unit.wait_until_idle()

    await unit.deliver_events(
        example_event(MemberRecordChanged, unit.id, changes=["withdrawal_retraction"])
    )
    await unit.wait_until_idle()

    boss = unit.office.app.as_("boss@unit.example")
    (contact,) = await boss.list_all("/v1/webhook-endpoints")
    log = await boss.list_all(f"{path_of(contact)}/deliveries")
    assert sorted(delivery["status"] for delivery in log) == ["delivered", "pending"]
