"""The registrars are notified once of each contact address that does not exist."""

from datetime import timedelta
from typing import Any

import pytest
from sqlalchemy import Interval, bindparam, text

from services.notifications.delivery.usecases.endpoints import enable_address
from services.notifications.mail.domain.missing_contact import RETURN_TIME
from services.notifications.mail.usecases.missing_contacts import tell_of_missing_contacts
from shared.contracts.notifications import ContactUnreachable
from shared.kernel.actor import Role
from shared.kernel.terms import civil_day
from tests.integration.notifications.conftest import Office
from tests.integration.notifications.delivery.owners import Owners
from tests.integration.notifications.mail.test_contact_emails import (
    DISABLE,
    at,
    mail_refused,
    mailing,
)

pytestmark = pytest.mark.slow

NOT_FOUND = "550 Mailbox not found or access denied"
"""The reply of qq.com for an unknown recipient."""

DEAD, ALIVE = "dead@provider.example", "alive@provider.example"
TOLD = "SELECT json_agg(CAST(body AS json) -> 'data' ORDER BY position) FROM outgoing_events WHERE type = :type"
TIME_PASSES = (
    "UPDATE missing_contacts SET since = since - :span, latest_at = latest_at - :span, told_at = told_at - :span",
    "UPDATE webhook_attempts SET started_at = started_at - :span",
)
DAY = timedelta(days=1)
RETURNED = """\
MIME-Version: 1.0
Content-Type: multipart/report; report-type=delivery-status; boundary=x

--x
Content-Type: message/delivery-status

Reporting-MTA: dns; mail.test

Original-Recipient: rfc822;{address}
Final-Recipient: rfc822; forwarded@elsewhere.example
Action: failed
Status: 5.0.0
Diagnostic-Code: smtp; {answer}

--x--
"""


async def told(office: Office) -> list[dict[str, Any]]:
    """Run the timer twice, and return the data of all ``ContactUnreachable`` events."""
    for _ in range(2):
        async with office.database.begin() as tx:
            await tell_of_missing_contacts(tx)
    found = await office.scalar(TOLD, type=ContactUnreachable.type)
    return list(found or [])


async def let_pass(office: Office, span: timedelta) -> None:
    """Move the timestamps of delivery attempts and failures into the past, because machine time cannot be advanced."""
    async with office.database.begin() as tx:
        for statement in TIME_PASSES:
            await tx.run(text(statement).bindparams(bindparam("span", type_=Interval)), span=span)


async def tomorrow(owners: Owners, comes_back: str | None = None) -> None:
    """Skip a day, issue a circular, and skip the period in which e-mail can bounce.

    If ``comes_back`` is given, the e-mail to that address bounces.
    """
    await let_pass(owners.office, DAY)
    await owners.office.issue()
    await owners.idle()
    if comes_back is not None:
        await come_back(owners.office, comes_back)
    await let_pass(owners.office, RETURN_TIME)


async def come_back(office: Office, address: str, answer: str = NOT_FOUND) -> None:
    """Post a bounce report for ``address``, with ``answer`` as the remote server's SMTP reply."""
    report = RETURNED.format(address=address, answer=answer)
    operator = office.app.as_("operator", Role.OPERATOR)
    await operator.ask("POST", "/v1/receivers/bounces", content=report.encode(), expect=204)


async def test_registrars_hear_of_an_address_with_the_code_for_it_at_once(office: Office) -> None:
    async with mailing(office) as (owners, box):
        box.refusals[DEAD] = "550 5.1.1 No such mailbox"
        unit = await at(owners, DEAD)
        await office.issue()
        await owners.idle()
        (event,) = await told(office)
        async with office.database.begin() as tx:
            assert event["since"] == str(civil_day(tx.now, tx.zone) - timedelta(days=1))
        assert (event["member_id"], event["email"]) == (unit, DEAD)
        assert event["legal_name_zh"] == f"示例{unit[-4:]}公司"

        (address,) = (await owners.of(unit).get("/v1/webhook-endpoints"))["items"]
        async with office.database.begin() as tx:
            await enable_address(tx, address["id"])
        await office.issue()
        await owners.idle()
        assert len(await told(office)) == 2, "it was enabled, but is dead still"


async def test_registrars_hear_of_an_address_that_is_not_found_on_two_days(
    office: Office,
) -> None:
    async with mailing(office) as (owners, box):
        box.refusals[DEAD] = NOT_FOUND
        unit, _ = await at(owners, DEAD), await at(owners, ALIVE)
        await tomorrow(owners)
        assert await told(office) == [], "on one day"
        assert await mail_refused(office) == 1
        await tomorrow(owners)
        assert [event["email"] for event in await told(office)] == [DEAD]
        assert await mail_refused(office) == 0
        (address,) = (await owners.of(unit).get("/v1/webhook-endpoints"))["items"]
        assert address["status"] == "active"
        for _ in range(2):
            await tomorrow(owners)
        assert len(await told(office)) == 1, "once for each address"

        box.refusals.clear()
        await owners.make_due()
        assert len(box.to(DEAD)) == 4
        box.refusals[DEAD] = NOT_FOUND
        await tomorrow(owners)
        assert len(await told(office)) == 1
        await tomorrow(owners)
        assert len(await told(office)) == 2, "e-mail had arrived meanwhile"


async def test_a_provider_that_refuses_everybody_is_a_matter_for_the_operator(
    office: Office,
) -> None:
    async with mailing(office) as (owners, box):
        for address in (DEAD, ALIVE):
            await at(owners, address)
            box.refusals[address] = NOT_FOUND
        for _ in range(2):
            await tomorrow(owners)
        assert await told(office) == []
        assert await mail_refused(office) == 2


async def test_registrars_hear_of_an_address_whose_email_comes_back_on_two_days(
    office: Office,
) -> None:
    """The association's mail server first accepts every e-mail. Two members share the address."""
    async with mailing(office) as (owners, box):
        units = {await at(owners, DEAD) for _ in range(2)}
        for day in range(4):
            await tomorrow(owners, comes_back=DEAD)
            assert {event["member_id"] for event in await told(office)} == (units if day else set())
        assert (len(await told(office)), len(box.to(DEAD))) == (2, 8)


async def test_a_corrected_address_is_another_one(office: Office) -> None:
    async with mailing(office) as (owners, box):
        box.refusals = dict.fromkeys((DEAD, "new@unit.example"), "550 5.1.1 No such mailbox")
        unit = await at(owners, DEAD)
        for address in (DEAD, "new@unit.example"):
            await at(owners, address, unit)
            await office.issue()
            await owners.idle()
            assert (await told(office))[-1]["email"] == address
        assert len(await told(office)) == 2


async def test_registrars_hear_of_addresses_that_were_disabled_before_the_upgrade(
    office: Office,
) -> None:
    """Addresses that the first release disabled without recording a reason are not reported."""
    async with mailing(office) as (owners, _):
        await at(owners, DEAD)
        await office.scalar(DISABLE)
        assert await told(office) == []
        await office.scalar("UPDATE webhook_queues SET refusal = '550 5.1.1 x' RETURNING 1")
        assert [event["email"] for event in await told(office)] == [DEAD]
