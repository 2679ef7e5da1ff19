"""A notice supersedes earlier notices on the same topic, but never hides or delays an alert."""

import pytest

from shared.contracts.amendments import AmendmentsActAdvanced
from shared.contracts.membership import LegalRepresentativeActed, MemberRecordChanged
from shared.db.wakeups import Topic
from shared.kernel.ids import new_id
from tests.integration.notifications.delivery.owners import DUE_NOW
from tests.integration.notifications.mail.test_representative_emails import (
    RECORD,
    Unit,
    box,
    service,
    unit,
)
from tests.support.announcements import announced

pytestmark = pytest.mark.slow

__all__ = ["box", "service", "unit"]


async def later(unit: Unit, name: str) -> list[str]:
    """Send all deferred e-mails, and return the bodies of all e-mails that ``name`` has received."""
    await unit.waits()
    await unit.office.go_to_office_hours(2)
    async with unit.office.database.begin() as tx:
        for statement in DUE_NOW:
            await tx.run(statement)
        tx.wakes.add(Topic.DELIVERIES)
    await unit.mail()
    return [next(e.iter_parts()).get_content() for e in unit.box.to(f"{name}@unit.example")]


def act(id: str, first_id: str, stage: str) -> AmendmentsActAdvanced:
    """Build an approval request event that is addressed to all members, as when there is no second officer."""
    return announced(AmendmentsActAdvanced, act_id=id, first_id=first_id, stage=stage, role=None)


async def test_the_alarm_does_not_wait_behind_a_slip_of_the_legal_representative(
    unit: Unit,
) -> None:
    slip = ("withdrawal", "withdrawal_retraction")
    await unit.hears(*(announced(LegalRepresentativeActed, unit.id, changes=[c]) for c in slip))
    await unit.hears(announced(MemberRecordChanged, unit.id, changes=["withdrawal"]))
    assert await unit.mail() == {"boss": [RECORD]}


async def test_an_email_that_was_put_off_does_not_come_after_the_last_word(unit: Unit) -> None:
    await unit.has_contact("office@unit.example")
    names = ("boss", "office")
    unit.box.refusals |= {f"{name}@unit.example": "451 4.7.1 Greylisted" for name in names}
    await unit.hears(announced(MemberRecordChanged, unit.id, changes=["withdrawal"]))
    assert await unit.mail() == {}
    unit.box.refusals.clear()
    await unit.hears(announced(MemberRecordChanged, unit.id, changes=["withdrawal_retraction"]))
    for name in names:
        (only,) = await later(unit, name)
        assert "the withdrawal was taken back" in only


async def test_an_act_that_is_taken_back_three_times_is_one_email_and_hides_no_other(
    unit: Unit,
) -> None:
    other, *ids = (new_id("pnd") for _ in range(4))
    await unit.hears(act(other, other, "waiting"))
    await unit.hears(*(act(id, ids[0], stage) for id in ids for stage in ("waiting", "retracted")))
    announcement, last = await later(unit, "boss")
    assert "Announced: " in announcement
    assert "Taken back: " in last


async def test_late_news_of_an_earlier_act_does_not_replace_that_of_the_next(unit: Unit) -> None:
    first, second = new_id("pnd"), new_id("pnd")
    await unit.hears(act(second, first, "waiting"), act(first, first, "retracted"))
    assert any("Announced: " in text for text in await later(unit, "boss"))
