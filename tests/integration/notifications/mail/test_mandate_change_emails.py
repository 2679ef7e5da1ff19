"""The e-mails about a mandate that was added, edited or cancelled, and about a rejected name."""

from datetime import timedelta

import pytest

from shared.contracts.base import Envelope
from shared.contracts.catalog import published_examples
from shared.contracts.membership import LegalRepresentativeActed, MemberRecordChanged
from shared.contracts.membership_deletions import DataDeleted
from shared.kernel.actor import Scope
from shared.kernel.time_limits import end_of
from tests.support.notifications.mail_fixtures import mail_server, service, subject_for
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.representatives import RepresentedUnit, unit

__all__ = ["mail_server", "service", "unit"]

VOTER = "voter@unit.example"


async def texts_to(unit: RepresentedUnit, address: str) -> list[str]:
    """Wait for the next day's e-mails, and return the text of each that ``address`` has got."""
    await unit.office.go_to_office_hours(2)
    await unit.mail()
    return [email.get_body(("plain",)).get_content() for email in unit.box.to(address)]


@pytest.mark.parametrize("event", [MemberRecordChanged, LegalRepresentativeActed])
async def test_the_email_about_an_appointment_names_the_person_and_the_last_day(unit, event):
    async with unit.office.database.begin() as tx:
        last_day = tx.today + timedelta(days=9)
        end = end_of(last_day, tx.zone)
    details = {"representative_id": unit.mandates["voter"], "name": "王芳", "valid_until": end}

    await unit.deliver_events(
        example_event(event, unit.id, changes=["representative_appointed"], **details)
    )

    (text,) = await texts_to(unit, "boss@unit.example")
    assert (
        f"新增授权代表（王芳，有效期至{last_day.year}年{last_day.month}月{last_day.day}日）" in text
    )


async def test_the_email_about_a_rejected_name_says_that_it_was_rejected(unit):
    rejection = {"changes": ["names"], "rejected_name": "中国互联网管理总局"}

    await unit.deliver_events(example_event(MemberRecordChanged, unit.id, **rejection))

    (text,) = await texts_to(unit, "boss@unit.example")
    assert "“中国互联网管理总局”未获认可" in text


async def test_deleting_a_representatives_name_erases_it_from_the_notice(unit):
    for person, name in (("voter", "王芳"), ("clerk", "李敏")):
        details = {"representative_id": unit.mandates[person], "name": name}
        await unit.deliver_events(
            example_event(
                MemberRecordChanged, unit.id, changes=["representative_removed"], **details
            )
        )

    example = Envelope.model_validate(published_examples()[DataDeleted.type])
    deleted = {**example.data, "representative_ids": [unit.mandates["voter"]]}
    await unit.deliver_events(DataDeleted.model_validate(deleted))

    bodies = await unit.office.scalar("SELECT string_agg(body ->> 'zh', ' ') FROM notices")
    assert ("王芳" in bodies, "李敏" in bodies) == (False, True)


async def test_a_person_whose_extension_is_cancelled_is_not_told_that_she_is_out(unit):
    extension = unit.register.appoint(unit.id, subject_for(VOTER), Scope.VOTE)
    await unit.deliver_events()

    unit.register.remove(unit.id, extension)
    await unit.deliver_events()

    assert not any("对您的授权已经终止" in text for text in await texts_to(unit, VOTER))


async def test_a_person_is_told_once_that_all_her_mandates_have_ended(unit):
    extension = unit.register.appoint(unit.id, subject_for(VOTER), Scope.VOTE)
    unit.register.appoint(unit.register.accede(), subject_for(VOTER), Scope.VOTE)
    await unit.deliver_events()

    unit.register.remove(unit.id, extension)
    unit.register.remove(unit.id, unit.mandates["voter"])
    await unit.deliver_events()

    assert sum("对您的授权已经终止" in text for text in await texts_to(unit, VOTER)) == 1
